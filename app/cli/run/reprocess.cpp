#include "app/cli/run/reprocess.h"

#include "app/cli/commands.h"
#include "app/cli/run/run_edit.h"
#include "app/settings/add_option.h"
#include "engine/common/base/error_reason.h"
#include "engine/common/env/real/system_random.h"
#include "engine/common/env/repository.h"
#include "engine/common/model/job/job.h"
#include "engine/common/model/job/job_rules.h"
#include "engine/common/model/job/job_traits.h"
#include "engine/common/model/status/output_error.h"
#include "engine/connectors/format/csv/dialect.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/source/files/file_set_source.h"
#include "engine/job/archive/proof_range.h"
#include "engine/job/archive/replay/replay_source.h"
#include "engine/job/change/change_planner.h"
#include "engine/job/directory/data_format.h"
#include "engine/job/directory/format_detection.h"
#include "engine/job/directory/job_meaning.h"
#include "engine/job/directory/job_switch.h"
#include "engine/job/directory/repository_binding.h"
#include "engine/job/directory/sink_change.h"
#include "engine/job/directory/sink_check.h"
#include "engine/job/directory/source_binding.h"
#include "engine/job/directory/unused_directory.h"
#include "engine/job/migration/migration.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/query/pipeline/table/stored_plan.h"
#include "engine/server/backup/sink_restore.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/sql/database_tables.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/storage/history/history_reset.h"
#include "engine/storage/journal/clean_seal.h"

#include <filesystem>
#include <utility>

namespace foreshard {
namespace {

struct JobChange {
    StreamSchema stored;
    SinkDifference sinks;
    bool ofLimits = false;  // lateness or keep, and nothing else
    bool ofJob = false;

    bool needsReprocessing() const { return ofJob || !appliesAtOnce(sinks); }
};

bool hasEntry(const DataDirectory& data, const std::string& name)
{
    std::error_code unknown;
    return std::filesystem::exists(data.at(name), unknown);
}

Result<sql::Plan> storedPlanOf(const StreamSchema& schema)
{
    FS_TRY(const JobDescription job, describeJob(schema));
    return sql::decodePlan(job.storedPlan);
}

bool onlyFollowsCatalog(const StreamSchema& stored, const StreamSchema& wanted)
{
    const Result<sql::Plan> before = storedPlanOf(stored);
    const Result<sql::Plan> now = storedPlanOf(wanted);
    return before.ok() && now.ok() && differsOnlyByCatalog(*before, *now);
}

// The stored job with the wanted addresses. The tables of SQL jobs are matched by name.
Result<StreamSchema> readdressedJob(StreamSchema stored, const StreamSchema& wanted)
{
    const Result<sql::Plan> before = storedPlanOf(stored);
    const Result<sql::Plan> now = storedPlanOf(wanted);
    bool sharesTable = false;
    for (std::size_t i = 0; before.ok() && now.ok() && i < now->sources.size(); ++i) {
        const auto old = sql::indexOfName(before->sources, now->sources[i].name);
        if (!old) continue;
        sharesTable = true;
        if (*old == 0) stored.source = sourceText(wanted, i);
        if (!stored.sources.empty()) stored.sources[*old].uri = sourceText(wanted, i);
    }
    if (sharesTable) return stored;
    const auto name = &NamedSource::name;
    if (traitsOf(wanted).declaresTables
        && !std::ranges::equal(wanted.sources, stored.sources, {}, name, name))
        return Error{Errc::kInvalid,
                     "the query reads other tables than the stored job: only stored rows can be "
                     "reprocessed: keep the tables' names, or use another --data"};
    stored.source = wanted.source;
    stored.sources.resize(wanted.sources.size());
    for (std::size_t i = 0; i < wanted.sources.size(); ++i) {
        stored.sources[i].name = wanted.sources[i].name;
        stored.sources[i].uri = wanted.sources[i].uri;
    }
    return stored;
}

// Nothing: the directory holds no records.
Result<std::optional<JobChange>> jobChangeOf(Disk& disk, const EngineHostOptions& options)
{
    const DataDirectory data = options.control.dataDirectory;
    const DataDirectory names = DataDirectory::names();
    if (!hasEntry(data, names.schema()) || holdsNothing(disk, data)
        || holdsOnlyEmptyResults(disk, data))
        return std::optional<JobChange>();
    JobChange change;
    FS_TRY(change.stored, schemaOf(disk, data));
    // Whether the source is the same, the directory decides as it does for any run.
    const StreamSchema& wanted = options.edge.schema;
    FS_TRY(const StreamSchema readdressed, readdressedJob(change.stored, wanted));
    FS_TRY(change.stored, bindSource(disk, data.path(), readdressed, options.adoptSource));
    const StreamSchema comparable = underStoredRules(wanted, change.stored);
    change.ofLimits = differsInLimitsOnly(change.stored, comparable);
    change.ofJob = !change.ofLimits && !hasSameMeaning(change.stored, comparable);
    FS_TRY(change.sinks, compareSinks(disk, sinkSettingsOf(options)));
    return std::optional(std::move(change));
}

// With a new one for the reprocessed job.
Result<std::vector<std::uint64_t>> nextStreamNumbers(Disk& disk, const DataDirectory& data)
{
    FS_TRY(std::vector<std::uint64_t> numbers, streamNumbersOf(disk, data));
    numbers.push_back(SystemRandom().next() | 1U);
    return numbers;
}

Error notReprocessable(const std::string& cause, const char* next = "use another --data")
{
    return {Errc::kUnsupported, "the job cannot be reprocessed: " + cause + ": " + next};
}

Status checkSwitchable(const DataDirectory& data, const StreamSchema& stored)
{
    const DataDirectory names = DataDirectory::names();
    FS_TRY(const SourceUri uri, parseSourceUri(stored.source));
    if (uri.kind == SourceKind::kSynth) return notReprocessable("its source is a generator");
    if (hasEntry(data, names.members()) || hasEntry(data, names.membersElsewhere())
        || hasEntry(data, kRepositoryNote) || hasEntry(data, "roster"))
        return notReprocessable("it has several control log members, or a checkpoint repository");
    return {};
}

Status examineReprocessing(Disk& disk, const JobChange& change, const EngineHostOptions& options,
                           ChangePlan& plan)
{
    const DataDirectory data = options.control.dataDirectory;
    FS_TRY_STATUS(checkSwitchable(data, change.stored));
    for (std::size_t i = 0; i < std::max<std::size_t>(1, change.stored.sources.size()); ++i)
        FS_TRY_STATUS(checkStoredRows(change.stored, i, options.edge.schema, i));
    if (options.sink.kind == SinkUri::Kind::kZmq)
        return notReprocessable("a zmq: sink cannot be rewritten", "use another --sink");
    FS_TRY(const std::vector<std::uint64_t> numbers, nextStreamNumbers(disk, data));
    const SinkSettings settings = sinkSettingsOf(options);
    FS_TRY(const ControlState old, SingleControlLog::read(disk, data));
    plan.releasesSavepoints = !old.savepoints.empty();
    if (plan.releasesSavepoints) plan.notes.emplace_back("all savepoints are released");
    for (const SinkUri& sink : plan.sinks.filled) {
        FS_TRY(std::string deletions, previewFilling(disk, settings, sink, numbers));
        if (!deletions.empty()) plan.notes.push_back(std::move(deletions));
    }
    FS_TRY(const Archive archive, Archive::open(disk, data));
    if (archive.begin() > 0)
        plan.losses.push_back("retention has deleted records, so the new state counts from offset "
                              + std::to_string(archive.begin()));
    return {};
}

// The engine limits the outputs of a frame only where it has a sink, so the build writes to a
// scratch file.
Result<EngineHostOptions> buildOptions(Disk& disk, RunWords words, const StreamSchema& stored,
                                       StreamSchema schema, bool hasSink)
{
    const DataDirectory folder = buildFolderOf(words.data);
    FS_TRY(const ControlState known, SingleControlLog::read(disk, words.data));
    // A shard count carries over only between jobs that are sized on the same scale.
    if (words.shards == 0 && traitsOf(stored).defaultShards == traitsOf(schema).defaultShards)
        words.shards = shardsPerStage(stored, known.assignment.shards.size());
    if (words.nodes == 0) words.nodes = known.assignment.nodes;
    const auto explicitWords = [](std::vector<std::string> all) {
        std::erase_if(all, [](const std::string& word) {
            return isImplicitWord(word) || word.starts_with("max-future=");
        });
        return all;
    };
    for (const std::string& note : detectSourceFormats(disk, folder.path(), schema))
        say(note, Tone::kNote);
    if (hasCurrentRules(stored) && !traitsOf(schema).declaresTables
        && explicitWords(stored.dialect) == explicitWords(schema.dialect))
        schema = underStoredRules(schema, stored);
    RunWords build;
    build.data = folder.path();
    build.predictor = "off";
    if (hasSink && traitsOf(schema).sinkAffectsState)
        build.sinks = {"jsonl:" + folder.at("outputs.jsonl")};
    for (const auto member : std::to_array<std::string RunWords::*>(
             {&RunWords::policy, &RunWords::routing, &RunWords::balance, &RunWords::onPoison,
              &RunWords::fileOrder}))
        build.*member = words.*member;
    build.shards = words.shards;
    build.nodes = words.nodes;
    build.segmentBytes = words.segmentBytes;
    build.operatorTimeout = words.operatorTimeout;
    build.stateMemory = words.stateMemory;
    build.historyBytes = 0;
    FS_TRY(EngineHostOptions options, engineOptions(build, schema));
    options.noRestart = "reprocessing starts from the beginning, and the old job is unchanged";
    return options;
}

Status buildState(ReplayRequest replay, EngineHostOptions options, RejectLimit& rejects)
{
    const ReplayProgress& progress = replay.progress;
    replay.mergesFiles = mergesFiles(replay.wanted, *options.edge.doors);
    replay.files = options.edge.doors->files.get();
    // Event time must not follow the clock during the replay.
    replay.holdMs = TimeRules{std::exchange(options.edge.idleMs, {})}.holdMs(0);
    FS_TRY(replay.messageHeader, messageHeaderOf(replay.wanted));
    options.edge.doors->openInstead = [&replay](const SourceRequest& request) {
        replay.nowMs = request.help.wallNow();
        return openReplay(replay);
    };
    FS_TRY(const auto host, EngineHost::start(std::move(options)));
    const Offset total = std::max<Offset>(1, replay.archive.end() - replay.archive.begin());
    std::optional<Offset> noted;
    while (!host->waitUntilOver(std::chrono::milliseconds(20))) {
        const Offset percent = std::min<Offset>(100, 100 * progress.records / total);
        if (std::exchange(noted, percent) != percent) noteBuildProgress(replay.data, percent);
        if (progress.complete && host->snapshot().source.nextOffset == progress.records)
            host->stop();
    }
    FS_TRY_STATUS(host->outcome());
    const SourceSnapshot source = host->snapshot().source;
    if (!progress.complete || source.nextOffset != progress.records)
        return Error{Errc::kIo, "the engine stopped before the last record: try again"};
    sayOfValues(source, {"time-format="}, traitsOf(replay.wanted).declaresTables);
    FS_TRY_STATUS(checkReprocessedRows(source, rejects));
    FS_TRY_STATUS(checkNoSinkInError(host->snapshot().stages));
    say("reprocessed the stored rows: " + std::to_string(source.recordsIn) + " applied, "
        + std::to_string(source.recordsRejected) + " rejected");
    if (progress.retried > 0 && source.recordsRejected > 0)
        say("corrections by `foreshard retry` are not repeated: add the same flags to the job, "
            "and run with --reprocess "
            "(replaces the sinks' rows) again",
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
    build.edge.openLookup = options.edge.openLookup;
    build.edge.skipsBadChanges = options.edge.skipsBadChanges;
    ReplayProgress progress;
    ReplayRequest replay{disk, data, archive, change.stored, build.edge.schema, progress};
    replay.finishAtEnd = words.untilEnd && !words.keepOpen;
    FS_TRY_STATUS(buildState(std::move(replay), std::move(build), rejects));
    FS_TRY(const std::vector<std::uint64_t> numbers, nextStreamNumbers(disk, data));
    // Sinks are written only after the switch, when the old job is gone.
    FS_TRY_STATUS(rehearseFilling(disk, sinkSettingsOf(options), folder, numbers));
    FS_TRY_STATUS(storeStreamNumbers(disk, folder, numbers));
    for (const auto& [slot, sink] : change.sinks.omitted)
        say("sink " + sink.uri + " is detached and keeps the old job's outputs", Tone::kWarning);
    FS_TRY(const ControlState old, SingleControlLog::read(disk, data));
    for (const Savepoint& savepoint : old.savepoints)
        say("savepoint '" + savepoint.name + "' is released with the old job", Tone::kWarning);
    FS_TRY_STATUS(switchToBuiltJob(disk, data));
    if (std::error_code ignored; !std::filesystem::exists(data.history(), ignored)) return {};
    if (const Status status = forgetCheckpointHistory(data.history()); !status.ok())
        say(status.error().message, Tone::kWarning);
    return {};
}

Result<Archive> openWholeBoxes(Disk& disk, const DataDirectory& data)
{
    // The switch deletes the old boxes, so they must be whole.
    FS_TRY_STATUS(checkSeal(disk, data));
    FS_TRY(Archive archive, Archive::open(disk, data));
    FS_TRY_STATUS(archive.endHolds());
    if (archive.promisedEnd() > archive.end() || !archive.lastFrame()
        || (archive.end() > 0 && archive.begin() == archive.end()))
        return Error{Errc::kGap,
                     "the job cannot be reprocessed: its newest records are not in the "
                     "buffer boxes: see `foreshard verify`, or use another --data"};
    return archive;
}

constexpr char kLimitsNote[] =
    "the new lateness or keep applies from now on; --reprocess also applies it to earlier rows, "
    "and replaces the sinks' rows";

// A job without a plan has none.
void sayOutdatedResults(const StreamSchema& stored, const StreamSchema& compiled)
{
    const Result<sql::Plan> before = storedPlanOf(stored);
    const Result<sql::Plan> now = storedPlanOf(compiled);
    if (!before.ok() || !now.ok()) return;
    if (const std::string results = sql::outdatedResultsOf(*before, *now); !results.empty())
        say("the job resumes with its stored plan, in which " + results
                + ": --reprocess corrects that, and replaces the sinks' rows",
            Tone::kNote);
}

// A run reports the problems of an added sink when it fills that sink.
Status noteAddedSinks(Disk& disk, const SinkSettings& settings, ChangePlan& plan)
{
    FS_TRY(const auto numbers, streamNumbersOf(disk, settings.dataDirectory));
    for (const SinkUri& sink : plan.sinks.filled) {
        plan.notes.push_back("sink " + sink.uri + " is added");
        const Result<std::string> deletions = previewFilling(disk, settings, sink, numbers);
        const std::string& note = deletions.ok() ? *deletions : deletions.error().message;
        if (!note.empty()) plan.notes.push_back(note);
    }
    return {};
}

Status editStoredJob(Disk& disk, const ChangePlan& plan, const EngineHostOptions& options,
                     const ReprocessWords& asked, RejectLimit& rejects)
{
    const DataDirectory data = options.control.dataDirectory;
    if (plan.discards && !asked.reprocess)
        return Error{Errc::kInvalid,
                     data.path() + " was created with a different query: " + plan.text()}
            .withAdvice(
                "add --reprocess to confirm that, or use another --data; --from-now applies a "
                "changed filter only to new input");
    if (plan.isPartial() && !asked.acceptPartial)
        return Error{Errc::kGap, "the job was not changed: " + plan.text()}.withAdvice(
            "confirm that with --accept-partial");
    say(plan.text(), Tone::kNote);
    const Status switched = switchToEdit(disk, plan, options, rejects);
    FS_TRY_STATUS(removeTree(buildFolderOf(data).path()));
    return switched.during("change the job of " + data.path());
}

// Repeating a command that was killed must not recompute what it has kept.
bool continuesEdit(Disk& disk, const DataDirectory& data, const JobChange& change)
{
    const Result<Bytes> marker = disk.readWhole(data.at(kEditMarker));
    return !change.needsReprocessing() && marker.ok() && (marker->empty() || !isSealed(disk, data));
}

Result<ChangePlan> planForDirectory(Disk& disk, const RunWords& words,
                                    const EngineHostOptions& options, const JobChange& change,
                                    const ReprocessWords& asked)
{
    const DataDirectory data = options.control.dataDirectory;
    ChangeFacts facts{.stored = change.stored,
                      .wanted = options.edge.schema,
                      .isSameQuery = !change.ofJob,
                      .reprocessesFrom = OutputOrigin::kStoredInput,
                      .sinks = sinkSettingsOf(options).sinks};
    for (const auto& [slot, sink] : change.sinks.omitted)
        facts.omittedSinks.push_back(sink.uri);
    facts.isBound = [&change](const ChangePlan& /*plan*/, const SinkUri& sink) {
        return std::ranges::count(change.sinks.added, sink.uri, &SinkUri::uri) == 0;
    };
    facts.examine = [&](ChangePlan& plan) -> Status {
        if (plan.method == JobMethod::kReprocess)
            return examineReprocessing(disk, change, options, plan);
        if (plan.edit) {
            FS_TRY_STATUS(checkSwitchable(data, change.stored));
            return examineEdit(disk, words, options, plan);
        }
        if (change.needsReprocessing())
            return Error{Errc::kInvalid, "the job has changed", ErrorReason::kDifferentJob};
        if (asked.dryRun) FS_TRY_STATUS(noteAddedSinks(disk, sinkSettingsOf(options), plan));
        if (change.ofLimits) plan.notes.emplace_back(kLimitsNote);
        if (!change.ofLimits && !change.sinks.any()) plan.method = JobMethod::kNothing;
        return {};
    };
    ChangeRequest request{asked.dryRun ? Reprocessing::kIfNeeded : Reprocessing::kForbidden,
                          asked.fromNow};
    if (asked.reprocess && !continuesEdit(disk, data, change))
        request.reprocessing = Reprocessing::kAlsoIfUnchanged;
    return planChange(request, facts);
}

DryRunOutcome dryRunOutcomeOf(const ChangePlan& plan, const JobChange& change, bool isConfirmed)
{
    if (plan.method == JobMethod::kNothing) return {"resume", "the job is unchanged"};
    const std::string needs = plan.discards && !isConfirmed ? "; this needs --reprocess" : "";
    const char* const cause = change.ofJob                 ? "the job has changed"
                              : change.needsReprocessing() ? "the sink has changed"
                                                           : "as requested";
    DryRunOutcome outcome{
        plan.discards ? "reprocess" : "apply",
        plan.method == JobMethod::kReprocess ? plan.text(cause + needs) : plan.text() + needs,
        plan.isPartial(), plan.releasesSavepoints};
    if (!plan.edit) return outcome;
    for (const auto& [name, origin] : plan.outputs) {
        const bool isKept = origin == OutputOrigin::kKept || origin == OutputOrigin::kContinued;
        (isKept ? outcome.kept : outcome.computed).push_back(name);
    }
    outcome.removed = plan.removed;
    return outcome;
}

Status changeSinksAloud(Disk& disk, const EngineHostOptions& options)
{
    SystemRandom random;
    return changeSinks(disk, random, sinkSettingsOf(options), [](LogLevel level, auto text) {
        say(std::string(text), level == LogLevel::kWarning ? Tone::kWarning : Tone::kNote);
    });
}

// The new stages catch up before their sinks are filled, so that a table changes in one
// transaction.
Status finishEdit(Disk& disk, const EngineHostOptions& options, const ReprocessWords& asked,
                  std::shared_ptr<void> lock)
{
    const DataDirectory data = options.control.dataDirectory;
    FS_TRY(const SinkDifference sinks, compareSinks(disk, sinkSettingsOf(options)));
    if (sinks.omitted.empty() && (asked.prepare || !sinks.added.empty())) {
        lock.reset();
        FS_TRY_STATUS(applyBacklog(disk, options, data));
        FS_TRY(lock, disk.lock(data.lock()).during("use data directory " + data.path()));
    }
    FS_TRY_STATUS(changeSinksAloud(disk, options));
    if (asked.prepare || !asked.reprocess) return disk.remove(data.at(kEditMarker));
    FS_TRY_STATUS(breakSeal(disk, data));
    return disk.writeWhole(data.at(kEditMarker), "running\n");
}

}  // namespace

void addChangeOptions(CLI::App& command, ReprocessWords& words)
{
    command.add_flag("--reprocess", words.reprocess,
                     "rebuild the state from the stored rows and replace the sinks' rows; "
                     "needed after a change of key, filter, aggregates or operator");
    command.add_flag("--from-now", words.fromNow,
                     "apply changed SQL only to new input, and keep the state and the sinks' rows");
    command.add_flag("--accept-partial", words.acceptPartial,
                     "reprocess although retention has deleted the oldest rows");
    command.add_flag("--prepare", words.prepare,
                     "exit after reprocessing and after adding or detaching sinks, without "
                     "reading the source");
    command.add_flag("--dry-run", words.dryRun,
                     "only print whether the job is new, resumes, has a change that applies at "
                     "once, or needs --reprocess");
    command.add_flag("--json", words.json, "with --dry-run: print one JSON document")
        ->needs("--dry-run");
}

Result<DryRunOutcome> describeJobChange(const RunWords& words, const EngineHostOptions& options,
                                        const ReprocessWords& asked)
{
    PosixDisk disk;
    EngineHostOptions unchanging = options;
    unchanging.adoptSource = false;
    FS_TRY(const std::optional<JobChange> change, jobChangeOf(disk, unchanging));
    if (!change) return DryRunOutcome{"new", "the data directory holds no records"};
    FS_TRY(const ChangePlan plan, planForDirectory(disk, words, options, *change, asked));
    return dryRunOutcomeOf(plan, *change, asked.reprocess);
}

Status applyJobChange(const RunWords& words, EngineHostOptions options, const ReprocessWords& asked,
                      RejectLimit rejects)
{
    PosixDisk disk;
    const DataDirectory data = words.data;
    if (!hasEntry(data, DataDirectory::names().schema())) return {};
    FS_TRY_STATUS(refusePartitioned(disk, data));
    disk.keepPrivate(words.data);
    FS_TRY(auto lock, disk.lock(data.lock()).during("use data directory " + words.data));
    FS_TRY_STATUS(removeTree(buildFolderOf(data).path()));
    const Result<std::optional<JobChange>> found = jobChangeOf(disk, options);
    if (!found.ok() && (asked.reprocess || asked.fromNow)) return found.error();
    if (!found.ok() || !*found) return {};
    const JobChange& change = **found;
    if (asked.reprocess && onlyFollowsCatalog(change.stored, options.edge.schema)) {
        options.edge.skipsBadChanges = true;
        FS_TRY(rejects, RejectLimit::parse("100%"));
    }
    const Result<ChangePlan> plan = planForDirectory(disk, words, options, change, asked);
    if (!plan.ok())
        return plan.error().reason == ErrorReason::kDifferentJob ? Status{} : plan.error();
    if (plan->edit) FS_TRY_STATUS(editStoredJob(disk, *plan, options, asked, rejects));
    if (plan->edit || continuesEdit(disk, data, change)) {
        if (!plan->edit && asked.reprocess)
            say("an interrupted run has made this change: to recompute all outputs, stop this run "
                "and repeat it",
                Tone::kNote);
        return finishEdit(disk, options, asked, std::move(lock));
    }
    if (!change.needsReprocessing() && hasEntry(data, kEditMarker))
        FS_TRY_STATUS(disk.remove(data.at(kEditMarker)));
    if (plan->method == JobMethod::kReprocess) {
        FS_TRY(const Archive archive, openWholeBoxes(disk, data));
        if (plan->isPartial() && !asked.acceptPartial)
            return Error{Errc::kGap, "the job was not reprocessed: " + plan->losses.front()}
                .withAdvice("confirm that with --accept-partial");
        const Status switched = rebuildAndSwitch(disk, words, options, change, rejects, archive);
        FS_TRY_STATUS(removeTree(buildFolderOf(data).path()));
        FS_TRY_STATUS(switched.during("reprocess " + words.data));
    } else {
        if (hasEntry(data, "roster")) return {};
        if (change.ofLimits) say(kLimitsNote, Tone::kNote);
        sayOutdatedResults(change.stored, options.edge.schema);
        if (!change.sinks.any()) return {};
        FS_TRY_STATUS(checkSeal(disk, data));
        FS_TRY_STATUS(attachRepository(disk, words.data));
        FS_TRY(const std::vector<std::string> sources, sourceUrisOf(words));
        FS_TRY_STATUS(checkAddedSinks(sinkSettingsOf(options), sources));
    }
    return changeSinksAloud(disk, options);
}

}  // namespace foreshard
