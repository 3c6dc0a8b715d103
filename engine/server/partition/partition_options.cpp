#include "engine/server/partition/partition_options.h"

#include "engine/cluster/membership/format_policy.h"
#include "engine/cluster/membership/generation_change.h"
#include "engine/common/env/repository.h"
#include "engine/common/model/connectors/registry.h"
#include "engine/common/model/job/job.h"
#include "engine/common/model/job/job_traits.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/broker/feed_options.h"
#include "engine/connectors/broker/logs/open_logs.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/connectors/format/database_changes.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/repository/open_repository.h"
#include "engine/connectors/sink/partition_sink.h"
#include "engine/connectors/source/shares/partitioning.h"
#include "engine/connectors/source/shares/share.h"
#include "engine/connectors/source/source_doors.h"
#include "engine/dataflow/shuffle/partitioned_job.h"
#include "engine/job/archive/proof_range.h"
#include "engine/job/directory/data_format.h"
#include "engine/job/directory/repository_binding.h"
#include "engine/job/directory/resink.h"
#include "engine/job/directory/source_binding.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/machine/take_over.h"
#include "engine/server/partition/connectors/job_record.h"
#include "engine/server/provision/provisioner_spec.h"

#include <filesystem>

namespace foreshard {
namespace {

constexpr std::uint32_t kShardsOfAPartition = 2;
constexpr Nanos kDefaultLatencyBudget = 300ms;

Error needsOnePartition(const std::string& what, const std::string& cause,
                        const std::string& advice)
{
    return {Errc::kInvalid, "several partitions do not support " + what + ": " + cause + ": "
                                + advice + ", or use --partitions 1"};
}

Status checkConnectors(const EngineHostOptions& options, std::uint32_t partitions)
{
    if (sourceOfKind(options.edge.schema, SourceKind::kStandardInput))
        return Error{Errc::kInvalid,
                     "standard input cannot fail over to another machine: use a broker, zmq: or "
                     "files as the source"};
    if (partitions > 1 && sourceOfKind(options.edge.schema, SourceKind::kSynth))
        return needsOnePartition("a synth: source", "this input cannot be divided",
                                 "use kafka:, nats:, zmq: or files");
    if (partitions > 1 && options.sink.kind == SinkUri::Kind::kZmq)
        return needsOnePartition("a zmq: sink", "its process accepts one writer",
                                 "use a database, a broker or files");
    return checkDivisible(options.edge.schema);
}

bool skipsLostInput(const StreamSchema& schema)
{
    for (std::size_t i = 0; i == 0 || i < schema.sources.size(); ++i) {
        const Result<FeedOptions> feed = parseFeedOptions(sourceText(schema, i));
        if (feed.ok() && feed->onLoss != OnLoss::kStop) return true;
    }
    return false;
}

// Keeps the servers and the client settings as they were written.
std::string withoutTarget(const std::string& uri)
{
    const std::size_t colon = uri.find(':');
    const std::size_t query = std::min(uri.find('?'), uri.size());
    std::string replica = brokerTraitsOf(uri)->replicaScheme;
    replica += uri.substr(colon, uri.rfind('/', query) - colon);
    char separator = '?';
    for (const BytesView part :
         splitAt(BytesView(uri).substr(std::min(query + 1, uri.size())), '&')) {
        const BytesView name = part.substr(0, part.find('='));
        if (name == "settings" || (name.find('.') != BytesView::npos && !isRegistrySetting(name)))
            (replica += std::exchange(separator, '&')) += part;
    }
    return replica;
}

// Empty if every partition may get input.
std::string readingNote(const std::string& uri, const Partitioning& declared, FileTree* files,
                        std::uint32_t partitions)
{
    if (uri.starts_with(kDatabaseLogPrefix)) return {};  // a log cannot be divided
    const BrokerTraits* broker = brokerTraitsOf(uri);
    const bool byRanges = broker != nullptr && broker->dividedByRanges;
    if (byRanges ? uri.find('{') == std::string::npos : !isDivisible(uri, files))
        return "only partition 0 reads " + uri + ": to divide the reading, use "
               + (byRanges ? "a range of streams or subjects, such as orders.{0..7}"
                           : "a folder or pattern of csv, jsonl or lines files");
    if (declared.inputs == 0 || declared.inputs >= partitions) return {};
    return "only " + std::to_string(declared.inputs) + " of " + std::to_string(partitions)
           + " partitions read " + uri + ": use fewer partitions or more input partitions";
}

// How a source of a job that shuffles could avoid that; may be empty.
std::string shuffleAdvice(const StreamSchema& schema, const std::string& uri,
                          const Partitioning& declared)
{
    if (!isBrokerUri(uri)) return {};
    if (declared.field.empty())
        return "if " + uri + " is already partitioned by the key, declare that with "
               + std::string(traitsOf(schema).partitioningOption);
    if (!traitsOf(schema).recordsHaveKey) return {};
    return "partitioned-by=" + declared.field
           + " has no effect: it must name a field of the key, and all sources must be "
             "partitioned alike";
}

// Some jobs limit the outputs of a frame only where they have a sink, and get a scratch file.
Status detachSinks(EngineHostOptions& options)
{
    const bool hadSink = std::exchange(options.sink, {}).kind != SinkUri::Kind::kNull;
    options.moreSinks.clear();
    if (!hadSink || !traitsOf(options.edge.schema).sinkAffectsState) return {};
    const DataDirectory data = options.edge.dataDirectory;
    FS_TRY(options.sink, resolveSinkUri("jsonl:" + data.at("outputs.jsonl")));
    return {};
}

void limitDataFormat(EngineHostOptions& options, std::uint32_t format)
{
    options.edge.doors->dataFormat = format;
    options.sink.dataFormat = format;
    for (SinkUri& sink : options.moreSinks)
        sink.dataFormat = format;
}

}  // namespace

std::string generationFolder(const std::string& machineData, const Roster& roster)
{
    if (roster.generation == 0) return machineData;
    return DataDirectory(machineData).at("generations/" + generationName(roster.generation));
}

std::string partitionFolder(const std::string& generationData, std::uint32_t partition)
{
    return DataDirectory(generationData).at("partitions/" + std::to_string(partition));
}

std::string partitionFolder(const std::string& machineData, const Roster& roster,
                            std::uint32_t partition)
{
    return partitionFolder(generationFolder(machineData, roster), partition);
}

SinkUri sinkOfPartition(const SinkUri& sink, const Roster& roster, std::uint32_t partition)
{
    return sinkOfPartition(sink, sinkClusterOf(roster), partition, roster.plainFirstSink);
}

Result<std::string> replicaOfSource(const RunWords& words)
{
    FS_TRY(const std::vector<std::string> sources, sourceUrisOf(words));
    for (const std::string& uri : sources) {
        if (!isBrokerUri(uri)) continue;
        FS_TRY(const BrokerAddress address, parseBrokerAddress(uri));
        // SQL takes its passwords from the environment, so that no machine stores them.
        if (words.hasSql() && !address.settings.empty())
            return Error{Errc::kInvalid,
                         "--replica is required: every machine would store the source's client "
                         "settings: pass --replica with ?settings=/FILE"};
        return withoutTarget(uri);
    }
    return std::string();
}

Result<EngineHostOptions> partitionedJobOptions(RunWords words, const Roster& roster)
{
    FS_TRY_STATUS(isUndivided(roster) ? checkIsConverted(roster) : Status{});
    FS_TRY_STATUS(parseProvisioner(words.provisioner));
    words.nodes = 1;
    words.balance = "off";      // the coordinator balances
    words.durability = "none";  // the partition log repairs the local copy
    if (words.policy.empty()) words.policy = "target:5s";
    // A successor fetches from the broker what follows the checkpoints, which is slower than the
    // local replay that a promise assumes.
    if (words.policy == "promise") words.policy = "promise:1s,10%,4MB";
    words.provisioner = RunWords{}.provisioner;
    FS_TRY(EngineHostOptions options, engineOptions(words));
    FS_TRY_STATUS(checkConnectors(options, roster.partitions));
    if (roster.job != 0 && sourceOfKind(options.edge.schema, SourceKind::kPushed))
        return Error{Errc::kUnsupported, "only the deployed job accepts producers"}.withAdvice(
            "create a table without a connector, and INSERT or POST its rows");
    limitDataFormat(options, formatMeant(roster.dataFormat));
    // The cluster has one predictor, and the coordinator autoscales.
    options.predictor = false;
    options.control.autoscale = {};
    options.noRestart.clear();
    FS_TRY(PartitionedJob job, partitionJob(options.edge.schema, roster.partitions));
    options.edge.schema = std::move(job.schema);
    options.edge.feedsPredictor = !options.predictorEndpoint.empty();
    if (words.latencyBudget.empty() && hasLatencyBudget(options.edge.schema)
        && options.sink.mode != SinkMode::kImmediate)
        options.edge.latencyBudget = kDefaultLatencyBudget;
    options.edge.ratePerSecond /= roster.partitions;
    if (words.shards == 0) options.control.shards = kShardsOfAPartition;
    return options;
}

Result<EngineHostOptions> partitionOptions(const RunWords& words, const Roster& roster,
                                           std::uint32_t partition)
{
    FS_TRY(EngineHostOptions options, partitionedJobOptions(words, roster));
    options.shardsGiven = false;
    EdgeOptions& edge = options.edge;
    edge.dataDirectory = words.data;
    FS_TRY(edge.logs, openBrokerLogs(roster.replica, storageOf(roster)));
    edge.skipsLostInput = skipsLostInput(edge.schema);
    edge.partition = edge.doors->partition = {partition, roster.partitions};
    if (roster.change.step == GenerationStep::kBuilding) FS_TRY_STATUS(detachSinks(options));
    if (options.sink.kind != SinkUri::Kind::kNull)
        options.sink = sinkOfPartition(options.sink, roster, partition);
    for (SinkUri& sink : options.moreSinks)
        sink = sinkOfPartition(sink, roster, partition);
    return options;
}

Status bindPartition(PosixDisk& disk, const EngineHostOptions& options, const Roster& roster)
{
    const std::string& data = options.control.dataDirectory;
    FS_TRY_STATUS(checkDataFormat(disk, data));
    FS_TRY_STATUS(stampDataFormat(disk, data, roster.dataFormat));
    FS_TRY_STATUS(markPartitioned(disk, data));
    FS_TRY_STATUS(inheritJob(disk, data, roster));
    // The partition's JobRecord says from when another lateness or keep applies.
    const Result<StreamSchema> stored = schemaOf(disk, data);
    if (!stored.ok() || !isSameUpToLimits(*stored, options.edge.schema))
        FS_TRY_STATUS(bindSource(disk, data, options.edge.schema, options.adoptSource));
    if (disk.repository() != nullptr) return {};
    return bindRepository(disk, data, roster.checkpoints,
                          repositoryStreamOf(roster, options.edge.partition.index));
}

Result<PartitionLogOptions> partitionLogOptions(Disk& disk, const EngineHostOptions& options)
{
    FS_TRY(const auto objects, disk.repository()->list());
    FS_TRY(const auto record, readJobRecord(*disk.repository(), objects));
    if (record) FS_TRY_STATUS(adoptRecordedJob(disk, options.control.dataDirectory, *record));
    PartitionLogOptions log;
    log.dataDirectory = options.control.dataDirectory;
    log.partition = options.edge.partition.index;
    log.mustExist = !std::ranges::all_of(objects, isJobRecord);
    log.schema = options.edge.schema;
    log.doors = *options.edge.doors;
    log.retainBytes = options.edge.boxes.retainBytes;
    log.retainAge = options.edge.boxes.retainAge;
    log.keepCheckpoints = options.control.keepCheckpoints;
    log.log = options.control.log;
    return log;
}

Result<bool> copyPartitionHistory(EngineHostOptions options, const Roster& roster,
                                  const std::string& directory, const std::vector<SinkUri>& sinks)
{
    SystemRandom random;
    options.control.dataDirectory = directory;
    // The stages after a shuffle need no input from the source's broker.
    for (const RestoreDepth depth : {RestoreDepth::kLogged, RestoreDepth::kHistory}) {
        std::error_code ignored;
        std::filesystem::remove_all(directory, ignored);
        PosixDisk disk;
        disk.keepPrivate(directory);
        FS_TRY_STATUS(disk.createDirectories(directory));
        FS_TRY_STATUS(bindPartition(disk, options, roster));
        FS_TRY(const PartitionLogOptions log, partitionLogOptions(disk, options));
        FS_TRY_STATUS(copyPartition(disk, random, *options.edge.logs, log, depth));
        FS_TRY(const bool isWhole, hasAllOutputs(disk, directory, sinks));
        if (isWhole) return true;
    }
    return false;
}

Result<std::vector<std::string>> scalingNotes(const EdgeOptions& edge, std::uint32_t partitions)
{
    const StreamSchema& schema = edge.schema;
    FS_TRY(const PartitionedJob job, partitionJob(schema, partitions));
    std::vector<std::string> notes = {job.shuffles
                                          ? "the job shuffles rows through the broker: `foreshard "
                                            "explain --data DIR` shows by which keys"
                                          : "the job runs without a shuffle"};
    for (std::size_t i = 0; partitions > 1 && (i == 0 || i < schema.sources.size()); ++i) {
        const std::string& uri = sourceText(schema, i);
        FS_TRY(const Partitioning declared, partitioningOf(uri));
        notes.push_back(readingNote(uri, declared, edge.doors->files.get(), partitions));
        if (job.shuffles) notes.push_back(shuffleAdvice(schema, uri, declared));
    }
    std::erase(notes, "");
    return notes;
}

std::optional<std::string> relativeSinkWarning(const SinkUri& sink)
{
    if (!isOnDisk(sink) || sink.target.starts_with('/')) return std::nullopt;
    return "sink " + sink.target
           + " is a relative path: run `serve` and `resink` in the same working directory, or "
             "they write different files";
}

Status deleteJobStorage(const Roster& roster, std::uint64_t generation, std::uint32_t partitions,
                        const std::vector<std::uint32_t>& shuffles)
{
    std::vector<std::string> logs;
    for (std::uint32_t i = 0; i < partitions; ++i) {
        FS_TRY_STATUS(deleteRepository(roster.checkpoints, partitionStream(generation, i)));
        logs.push_back("p-" + std::to_string(i));
        for (const std::uint32_t stage : shuffles)
            logs.push_back("s-" + std::to_string(stage) + '-' + std::to_string(i));
    }
    return deleteBrokerLogs(roster.replica, generation, logs);
}

Status checkSourceFile(const SourceUri& uri, const RunWords& words, const std::string& machine)
{
    const bool isPath = uri.kind == SourceKind::kFile && !uri.isColumnar()
                        && uri.path.find_first_of("*?[{") == std::string::npos;
    std::error_code unknown;
    if (!isPath || words.follow || std::filesystem::exists(uri.path, unknown)) return {};
    return Error{Errc::kNotFound, "it does not exist on machine " + machine}.withAdvice(
        "use a path that every machine can read");
}

Status checkUnusedSinkFiles(const EngineHostOptions& job, const Roster& roster)
{
    PosixDisk disk;
    const SinkSettings settings = sinkSettingsOf(job);
    for (const SinkUri& sink : settings.sinks) {
        if (sink.kind != SinkUri::Kind::kFile) continue;
        for (std::uint32_t partition = 0; partition < roster.partitions; ++partition) {
            const SinkUri file = sinkOfPartition(sink, roster, partition);
            const Result<std::uint64_t> owner = ownerOfSink(disk, settings, file);
            // The folder may not exist yet.
            if (owner.ok() ? *owner == 0 : owner.error().code == Errc::kNotFound) continue;
            return Error{Errc::kInvalid,
                         "sink " + file.target + " cannot be used: its .progress file "
                             + (owner.ok() ? "belongs to another job" : "is damaged or unreadable")
                             + ": choose another sink, or move both files of every partition away"};
        }
    }
    return {};
}

}  // namespace foreshard
