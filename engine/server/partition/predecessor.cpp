#include "engine/server/partition/predecessor.h"

#include "engine/cluster/partition/log/generation_fence.h"
#include "engine/cluster/partition/repair/repair_driver.h"
#include "engine/connectors/broker/logs/open_logs.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/connectors/repository/open_repository.h"
#include "engine/connectors/sink/partition_sink.h"
#include "engine/connectors/sink/sink_file.h"
#include "engine/job/directory/resink.h"
#include "engine/job/directory/sink_output.h"
#include "engine/server/partition/blocking_calls.h"
#include "engine/server/partition/partition_options.h"

#include <filesystem>

namespace foreshard {
namespace {

// In the end the worker exits, so that the cluster's status shows the problem.
Status whileBusy(const std::function<Status()>& attempt)
{
    return repeatWhile({Errc::kUnavailable, Errc::kBusy}, attempt);
}

// The stream in the sink's progress, even if that has no rows yet; 0: none.
Result<std::uint64_t> streamInSink(Disk& disk, const StreamSchema& schema, const SinkUri& sink)
{
    if (sink.kind == SinkKind::kFile) return sinkStreamOf(disk, sink.target);
    FS_TRY(const SinkOutput rows, sinkOutputOf(schema, sink.output));
    FS_TRY(const std::unique_ptr<Store> store, makeStore(sink, rows.layout));
    FS_TRY_STATUS(store->connect());
    FS_TRY(const std::string text, store->read());
    if (text.empty()) return std::uint64_t{0};
    FS_TRY(const StoreProgress progress, parseProgress(text));
    return progress.stream;
}

// Empty if there is no such object. A worker's repository takes a missing object for a loss.
Result<Bytes> readLineList(Repository& repository, const std::string& object)
{
    FS_TRY(const std::vector<std::string> objects, repository.list());
    if (std::ranges::count(objects, object) == 0) return Bytes();
    return repository.get(object);
}

bool listsLine(const Bytes& list, const std::string& line)
{
    return ('\n' + list).find('\n' + line + '\n') != Bytes::npos;
}

class PredecessorService final : public WorkerService {
public:
    explicit PredecessorService(const WorkerPort& port) : port_(port), roster_(port.here.roster) {}

    Status configure(EngineHostOptions& options) override
    {
        if (roster_.generation == 0) return {};
        if (isSwitched()) FS_TRY_STATUS(retireLogs().during("fence the previous generation"));
        Repository& repository = *port_.disk.repository();
        Bytes replaced;
        FS_TRY_STATUS(whileBusy([&]() -> Status {
            // An attempt to replace a failing job ends the switch, but this list remains.
            FS_TRY(earlierStreams_, readLineList(repository, kEarlierStreamsObject));
            if (!isSwitched()) return {};
            FS_TRY(replaced, readLineList(repository, kReplacedSinksObject));
            return {};
        }));
        const bool replacesAll =
            isSwitched() ? sinkClusterOf(roster_.change.sinkStream) != sinkClusterOf(roster_)
                         : !earlierStreams_.empty();
        if (!replacesAll && replaced.empty()) return {};
        if (!replacesAll) FS_TRY_STATUS(whileBusy([this] { return awaitSharedSinks(); }));
        FS_TRY(const RunWords words, port_.machine.readSettings(roster_.settings));
        FS_TRY(const EngineHostOptions job, partitionedJobOptions(words, roster_));
        for (const SinkUri& sink : sinkSettingsOf(job).sinks) {
            if (!replacesAll && !listsLine(replaced, sink.uri)) continue;
            FS_TRY_STATUS(whileBusy([&] {
                              return clear(options, sink);
                          }).during("delete the previous job's rows from sink " + sink.uri));
        }
        if (!earlierStreams_.empty()) FS_TRY_STATUS(repository.remove(kEarlierStreamsObject));
        return replacesAll ? Status{} : repository.remove(kReplacedSinksObject);
    }

private:
    bool isSwitched() const { return roster_.change.step == GenerationStep::kSwitched; }

    bool isReplaced(std::uint64_t stream, std::uint32_t partition) const
    {
        const std::uint64_t old = sinkClusterOf(roster_.change.sinkStream);
        const std::uint64_t step = partitionStream(0, partition) - partitionStream(0, 0);
        return (isSwitched() && stream == partitionStream(old, partition))
               || listsLine(earlierStreams_, std::to_string(stream - step));
    }

    // An edit keeps the stream ids, so a table's progress does not show that it has been emptied.
    Status awaitSharedSinks() const
    {
        if (port_.partition == 0) return {};
        FS_TRY(const auto first,
               openRepository(roster_.checkpoints, repositoryStreamOf(roster_, 0)));
        const Result<Bytes> replaced = first->get(kReplacedSinksObject);
        if (replaced.ok()) return Error{Errc::kBusy, "partition 0 has not emptied the sinks yet"};
        return replaced.error().code == Errc::kNotFound ? Status{} : replaced.error();
    }

    Status checkOwnership() const
    {
        FS_TRY(const bool owns, port_.isOwner());
        return owns ? Status{} : Error{Errc::kStale, "another worker owns the partition"};
    }

    Status retireLogs() const
    {
        FS_TRY(const auto logs, openBrokerLogs(roster_.replica, roster_.change.generation));
        for (std::uint32_t old = port_.partition; old < roster_.change.partitions;
             old += roster_.partitions) {
            const std::unique_ptr<BrokerLog> log = logs->open("p-" + std::to_string(old));
            SystemRandom random;
            Status status = whileBusy([&] { return partition_log::retireLog(*log, random); });
            // No worker can restore from a deleted or damaged log either.
            const auto harmless = {Errc::kNotFound, Errc::kGap, Errc::kCorrupt};
            if (!status.ok() && std::ranges::count(harmless, status.error().code) == 0)
                return status;
        }
        return {};
    }

    Status clear(const EngineHostOptions& options, const SinkUri& sink) const
    {
        if (sink.kind == SinkKind::kDatabase || sink.kind == SinkKind::kFolder)
            return clearPart(options, sink, port_.partition);
        if (sink.kind != SinkKind::kFile) return {};
        // Earlier generations may have had more files.
        for (std::uint32_t i = port_.partition; i < PartitionShare::kCountMax;
             i += roster_.partitions)
            FS_TRY_STATUS(clearPart(options, sink, i));
        return {};
    }

    Status clearPart(const EngineHostOptions& options, const SinkUri& sink,
                     std::uint32_t partition) const
    {
        const SinkUri own = sinkOfPartition(sink, sinkClusterOf(roster_), partition);
        FS_TRY(const std::uint64_t found, streamInSink(port_.disk, options.edge.schema, own));
        if (!isReplaced(found, partition)) return {};
        if (own.partition != 0)
            return Error{Errc::kBusy, "partition 0 has not emptied the sink yet"};
        std::unique_ptr<Store> rewrite;
        // A table is left to a stream that nothing writes, so that a replaced worker which arrives
        // here late cannot delete its successor's rows. A file has a lock.
        const std::uint64_t stream =
            partitionStream(sinkClusterOf(roster_),
                            sink.kind == SinkKind::kFile ? partition : PartitionShare::kCountMax);
        const SinkFilling filling{.stream = stream,
                                  .owner = found,
                                  .content = SinkFilling::Content::kNothing,
                                  .lastStep = SinkFilling::Step::kClear,
                                  .rewrite = &rewrite};
        FS_TRY_STATUS(checkOwnership());
        FS_TRY_STATUS(fillSink(port_.disk, {options.control.dataDirectory, {}}, own, filling));
        // After an edit, the successor writes the same stream. The transaction has locked it out.
        FS_TRY_STATUS(checkOwnership());
        return rewrite ? rewrite->endRewrite(true) : Status{};
    }

    WorkerPort port_;
    const Roster& roster_;
    Bytes earlierStreams_;
};

}  // namespace

std::unique_ptr<WorkerService> makePredecessorService(const WorkerPort& port)
{
    return std::make_unique<PredecessorService>(port);
}

Status fenceGeneration(const Roster& roster, const std::vector<std::uint64_t>& lastBatches)
{
    FS_TRY(const auto logs, openBrokerLogs(roster.replica, storageOf(roster)));
    return runInParallel(lastBatches.size(), [&](std::size_t i) {
        const std::unique_ptr<BrokerLog> log = logs->open("p-" + std::to_string(i));
        SystemRandom random;
        // The owner may trim what an attempt is about to read.
        return repeatWhile({Errc::kUnavailable, Errc::kGap},
                           [&] { return partition_log::fenceLogAt(*log, random, lastBatches[i]); })
            .during("fence " + partitionName(static_cast<std::uint32_t>(i)));
    });
}

Status prepareGenerationFolder(Disk& disk, const MachineOptions& machine, const Roster& roster)
{
    namespace fs = std::filesystem;
    if (roster.generation == 0) return {};
    const fs::path own = generationFolder(machine.folder.path, roster);
    FS_TRY_STATUS(disk.createDirectories(own));
    std::vector<fs::path> earlier = {DataDirectory(machine.folder.path).at("partitions"),
                                     logEndsFile(machine.folder.path)};
    FS_TRY(const std::vector<std::string> names, disk.list(own.parent_path()));
    for (const std::string& name : names)
        if (name != own.filename()) earlier.push_back(own.parent_path() / name);
    for (const fs::path& path : earlier) {
        std::error_code error;
        fs::remove_all(path, error);
        if (error)
            machine.log(LogLevel::kWarning,
                        "machine: " + path.string()
                            + " is no longer needed, but cannot be deleted: " + error.message());
    }
    return {};
}

}  // namespace foreshard
