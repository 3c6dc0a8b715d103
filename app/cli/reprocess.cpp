#include "app/cli/reprocess.h"

#include "app/cli/commands.h"
#include "engine/archive/proof_range.h"
#include "engine/control/log/single_control_log.h"
#include "engine/directory/format_detection.h"
#include "engine/directory/job_meaning.h"
#include "engine/directory/job_switch.h"
#include "engine/directory/replay_source.h"
#include "engine/directory/resink.h"
#include "engine/directory/sink_name.h"
#include "engine/directory/source_binding.h"
#include "engine/directory/source_guard.h"
#include "engine/directory/unused_directory.h"
#include "engine/env/real/system_random.h"
#include "engine/env/repository.h"
#include "engine/format/dialect.h"
#include "engine/journal/clean_seal.h"
#include "engine/migration/migration.h"
#include "engine/model/job_rules.h"
#include "engine/sink/real/targets.h"
#include "engine/sink/sink_file.h"
#include "engine/source/source_doors.h"
#include "engine/wire/codec.h"

#include <filesystem>

namespace foreshard {
namespace {

// In the resink marker: the sink's tables are those of the old job, with other columns.
constexpr char kReplaceTables[] = "replace tables\n";

struct JobChange {
    StreamSchema stored;
    SinkBinding sink;  // its stream is 0 where the directory has none
    bool ofJob = false;
    bool ofSink = false;
};

bool hasEntry(const DataDirectory& data, const std::string& name)
{
    std::error_code unknown;
    return std::filesystem::exists(data.at(name), unknown);
}

// Nothing: the directory holds no records.
Result<std::optional<JobChange>> jobChangeOf(Disk& disk, const EngineHostOptions& options)
{
    const DataDirectory data = options.control.dataDirectory;
    const DataDirectory names = DataDirectory::names();
    if (!hasEntry(data, names.schema()) || holdsNothing(disk, data))
        return std::optional<JobChange>();
    JobChange change;
    FS_TRY(change.stored, schemaOf(disk, data));
    // Whether the source is the same, the directory decides as it does for any run.
    const StreamSchema& wanted = options.edge.schema;
    StreamSchema readdressed = change.stored;
    readdressed.source = wanted.source;
    readdressed.sources.resize(wanted.sources.size());
    for (std::size_t i = 0; i < wanted.sources.size(); ++i) {
        readdressed.sources[i].name = wanted.sources[i].name;
        readdressed.sources[i].uri = wanted.sources[i].uri;
    }
    FS_TRY(change.stored, bindSource(disk, data.path(), readdressed, options.adoptSource));
    change.ofJob = !hasSameMeaning(change.stored, underStoredRules(wanted, change.stored));
    change.sink = {SinkUri{}.uri, options.sink.mode, 0};
    if (hasEntry(data, names.sinkBinding())) {
        FS_TRY(const Bytes bytes, disk.readWhole(data.sinkBinding()));
        FS_TRY(change.sink, decodeSinkBinding(bytes).during("read " + data.sinkBinding()));
    }
    change.ofSink = change.sink.mode != options.sink.mode
                    || !isSameSink(change.sink.uri, storedSinkName(options.sink.uri));
    return std::optional(std::move(change));
}

// A new sink is written only after the switch, so its usual faults are looked for before.
Status checkNewSink(Disk& disk, const JobChange& change, const SinkUri& sink)
{
    if (!change.ofSink || !isOnDisk(sink)) return {};
    std::error_code unknown;
    if (!std::filesystem::is_directory(std::filesystem::absolute(sink.target).parent_path(),
                                       unknown))
        return Error{Errc::kNotFound, "sink " + sink.target + ": its folder is missing: create it"};
    const std::uintmax_t bytes = std::filesystem::file_size(sink.target, unknown);
    if (sink.kind != SinkUri::Kind::kFile || unknown || bytes == 0) return {};
    const Result<std::uint64_t> owner = sinkStreamOf(disk, sink.target);
    if (owner.ok() && *owner != 0 && *owner == change.sink.stream) return {};
    return Error{Errc::kInvalid, "sink " + sink.target + " has other contents: they would be "
                                 "overwritten: use another --sink, or delete the file"};
}

Status checkReprocessable(Disk& disk, const JobChange& change, const EngineHostOptions& options)
{
    const auto refuse = [](const std::string& cause, const char* next = "use another --data") {
        return Error{Errc::kUnsupported, "the job cannot be reprocessed: " + cause + ": " + next};
    };
    const DataDirectory data = options.control.dataDirectory;
    const DataDirectory names = DataDirectory::names();
    FS_TRY(const SourceUri uri, parseSourceUri(change.stored.source));
    if (uri.kind == SourceKind::kKafka || uri.kind == SourceKind::kNats
        || uri.kind == SourceKind::kSynth)
        return refuse("its source is a broker or a generator", "read it again into another --data");
    if (hasEntry(data, names.members()) || hasEntry(data, names.membersElsewhere())
        || hasEntry(data, kRepositoryNote) || hasEntry(data, "roster"))
        return refuse("it has several control log members, or a checkpoint repository");
    for (std::size_t i = 0; i < std::max<std::size_t>(1, change.stored.sources.size()); ++i) {
        FS_TRY(const Dialect before, dialectOf(change.stored, i));
        FS_TRY(const Dialect now, dialectOf(options.edge.schema, i));
        if (before.encoding != now.encoding)
            return refuse("--encoding has changed, and the buffer boxes hold decoded text");
    }
    const SinkUri& sink = options.sink;
    const bool rewritable = isOnDisk(sink) || sink.uri.starts_with("postgres");
    if (sink.kind == SinkUri::Kind::kZmq
        || (sink.kind != SinkUri::Kind::kNull && !rewritable && !change.ofSink))
        return refuse("its sink cannot take back the old rows", "use another --sink");
    FS_TRY_STATUS(refuseTheSource(options.edge.schema, sink));
    return checkNewSink(disk, change, sink);
}

std::string partialNote(const Archive& archive)
{
    return "retention has deleted records, so the new state counts from offset "
           + std::to_string(archive.begin());
}

// The engine numbers outputs only where it has a sink, so the build writes to a scratch file.
Result<EngineHostOptions> buildOptions(Disk& disk, RunWords words, const StreamSchema& stored,
                                       StreamSchema schema, bool hasSink)
{
    const DataDirectory folder = buildFolderOf(words.data);
    FS_TRY(const ControlState known, SingleControlLog::read(disk, words.data));
    if (words.shards == 0)
        words.shards = static_cast<std::uint32_t>(known.assignment.shards.size());
    if (words.nodes == 0) words.nodes = known.assignment.nodes;
    const auto explicitWords = [](std::vector<std::string> all) {
        std::erase_if(all, isImplicitWord);
        return all;
    };
    for (const std::string& note : detectSourceFormats(disk, folder.path(), schema))
        say(note, Tone::kNote);
    if (hasCurrentRules(stored) && explicitWords(stored.dialect) == explicitWords(schema.dialect))
        schema = underStoredRules(schema, stored);
    RunWords build;
    build.data = folder.path();
    build.predictor = "off";
    if (hasSink) build.sink = "jsonl:" + folder.at("outputs.jsonl");
    for (const auto member :
         {&RunWords::policy, &RunWords::routing, &RunWords::balance, &RunWords::onPoison})
        build.*member = words.*member;
    build.shards = words.shards;
    build.nodes = words.nodes;
    build.segmentBytes = words.segmentBytes;
    build.operatorTimeout = words.operatorTimeout;
    build.historyBytes = 0;
    FS_TRY(EngineHostOptions options, engineOptions(build, schema));
    options.edge.idleMs = 0;
    options.noRestart = "reprocessing starts from the beginning, and the old job is unchanged";
    return options;
}

Status buildState(Disk& disk, const Archive& archive, const StreamSchema& stored,
                  EngineHostOptions options, RejectLimit& rejects)
{
    ReplayProgress progress;
    options.edge.doors->openInstead = [&](const SourceRequest& request) {
        return openReplay(disk, archive, stored, request.schema, progress);
    };
    FS_TRY(const auto host, EngineHost::start(std::move(options)));
    while (!host->waitUntilOver(std::chrono::milliseconds(20)))
        if (progress.complete && host->snapshot().source.nextOffset == progress.records)
            host->stop();
    FS_TRY_STATUS(host->outcome());
    const SourceSnapshot source = host->snapshot().source;
    if (!progress.complete || source.nextOffset != progress.records)
        return Error{Errc::kIo, "the engine stopped before the last record: try again"};
    sayOfValues(source, {"time-format="});
    if (!rejects.check(source, true).ok())
        return Error{Errc::kIo, "the new job rejects " + std::to_string(source.recordsRejected)
                                    + " rows, the first because: "
                                    + rejectReasonText(source.firstReject.reason)
                                    + ": correct its flags, or raise --max-rejects"};
    say("reprocessed the stored rows: " + std::to_string(source.recordsIn) + " applied, "
        + std::to_string(source.recordsRejected) + " rejected");
    if (progress.retried > 0)
        say("corrections by `foreshard retry` are not repeated: retry the rows that are still "
            "rejected",
            Tone::kWarning);
    return {};
}

Status rebuildAndSwitch(Disk& disk, const RunWords& words, const EngineHostOptions& options,
                        const JobChange& change, RejectLimit& rejects, const Archive& archive)
{
    const DataDirectory data = words.data;
    const DataDirectory folder = buildFolderOf(data);
    const bool hasSink = options.sink.kind != SinkUri::Kind::kNull;
    FS_TRY(EngineHostOptions build,
           buildOptions(disk, words, change.stored, options.edge.schema, hasSink));
    // With the same stream number, the sink is recognised as this directory's own.
    SinkBinding binding{storedSinkName(build.sink.uri), options.sink.mode,
                        change.sink.stream != 0 ? change.sink.stream : SystemRandom().next() | 1U};
    build.sink.mode = binding.mode;
    FS_TRY_STATUS(disk.createDirectories(folder.path()));
    if (hasSink) FS_TRY_STATUS(disk.writeWhole(folder.sinkBinding(), encodeSinkBinding(binding)));
    FS_TRY_STATUS(buildState(disk, archive, change.stored, std::move(build), rejects));
    if (hasSink) {
        binding.uri = storedSinkName(options.sink.uri);
        FS_TRY_STATUS(disk.writeWhole(folder.sinkBinding(), encodeSinkBinding(binding)));
        const bool ownTables = !change.ofSink && options.sink.kind != SinkUri::Kind::kFile;
        FS_TRY_STATUS(disk.writeWhole(folder.at(kResinkMarker), ownTables ? kReplaceTables : ""));
    }
    if (!hasSink && change.sink.stream != 0)
        say("the job has no sink now: " + change.sink.uri + " keeps the old job's outputs",
            Tone::kWarning);
    return switchToBuiltJob(disk, data);
}

Status changeJob(const RunWords& words, const EngineHostOptions& options, bool acceptPartial,
                 RejectLimit& rejects)
{
    PosixDisk disk;
    const DataDirectory data = words.data;
    if (!hasEntry(data, DataDirectory::names().schema())) return {};
    disk.keepPrivate(words.data);
    FS_TRY(const auto lock, disk.lock(data.lock()).during("use data directory " + words.data));
    FS_TRY_STATUS(removeTree(buildFolderOf(data).path()));
    FS_TRY(const std::optional<JobChange> change, jobChangeOf(disk, options));
    if (!change) return {};
    // An earlier run was interrupted after its switch.
    if (!change->ofJob && !change->ofSink && hasEntry(data, kResinkMarker)) return {};
    FS_TRY_STATUS(checkReprocessable(disk, *change, options));
    // The switch deletes the old boxes, so they must be whole.
    FS_TRY_STATUS(checkSeal(disk, data));
    FS_TRY(const Archive archive, Archive::open(disk, data));
    FS_TRY_STATUS(archive.endHolds());
    if (archive.promisedEnd() > archive.end() || archive.begin() == archive.end())
        return Error{Errc::kGap,
                     "the job cannot be reprocessed: its newest records are not in the "
                     "buffer boxes: see `foreshard verify`, or use another --data"};
    if (archive.begin() > 0 && !acceptPartial)
        return Error{Errc::kGap, "the job was not reprocessed: " + partialNote(archive)
                                     + ": confirm that with --accept-partial"};
    const Status switched = rebuildAndSwitch(disk, words, options, *change, rejects, archive);
    FS_TRY_STATUS(removeTree(buildFolderOf(data).path()));
    return switched.during("reprocess " + words.data);
}

}  // namespace

Result<std::string> describeJobChange(const EngineHostOptions& options, bool reprocess)
{
    PosixDisk disk;
    EngineHostOptions unchanging = options;
    unchanging.adoptSource = false;
    FS_TRY(const std::optional<JobChange> change, jobChangeOf(disk, unchanging));
    if (!change) return std::string("new: the data directory holds no records");
    if (!change->ofJob && !change->ofSink && !reprocess)
        return std::string("resume: the job is unchanged");
    FS_TRY_STATUS(checkReprocessable(disk, *change, options));
    FS_TRY(const Archive archive, Archive::open(disk, options.control.dataDirectory));
    return std::string(change->ofJob    ? "reprocess: the job has changed"
                       : change->ofSink ? "reprocess: the sink has changed"
                                        : "reprocess: as requested")
           + (reprocess ? "" : "; this needs --reprocess")
           + (archive.begin() > 0 ? "; " + partialNote(archive) : "");
}

Status reprocessJob(const RunWords& words, const EngineHostOptions& options, bool acceptPartial,
                    RejectLimit rejects)
{
    FS_TRY_STATUS(changeJob(words, options, acceptPartial, rejects));
    if (!hasEntry(words.data, kResinkMarker)) return {};
    FS_TRY(const Bytes marker, PosixDisk().readWhole(DataDirectory(words.data).at(kResinkMarker)));
    FS_TRY(const ResinkReport report, resink({words.data, words.sink, marker == kReplaceTables}));
    say("sink " + report.sink + " was rewritten with the outputs of the new job");
    return {};
}

}  // namespace foreshard
