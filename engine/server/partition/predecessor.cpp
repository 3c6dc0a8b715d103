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
#include "engine/server/machine/blocking_calls.h"
#include "engine/server/partition/partition_options.h"

#include <filesystem>

namespace foreshard {
namespace {

class RealPredecessorSteps final : public PredecessorSteps {
public:
    RealPredecessorSteps(const WorkerPort& port, const EngineHostOptions& options)
        : PredecessorSteps(port.here.roster, port.partition), port_(port), options_(options)
    {
    }

private:
    const Roster& roster() const { return port_.here.roster; }

    Result<std::shared_ptr<BrokerLogs>> openOldLogs() override
    {
        return openBrokerLogs(roster().replica, roster().change.generation);
    }
    Result<std::shared_ptr<Repository>> openFirstRepository() override
    {
        return openRepository(roster().checkpoints, repositoryStreamOf(roster(), 0));
    }
    Result<bool> isOwner() override { return port_.isOwner(); }

    Result<std::vector<SinkUri>> sinks() override
    {
        FS_TRY(const RunWords words, decodeSettings(roster().settings));
        FS_TRY(const EngineHostOptions job, partitionedJobOptions(words, roster()));
        return sinkSettingsOf(job).sinks;
    }

    Result<std::uint64_t> streamIn(const SinkUri& sink) override
    {
        if (sink.kind == SinkKind::kFile) return sinkStreamOf(port_.disk, sink.target);
        FS_TRY(const SinkOutput rows, sinkOutputOf(options_.edge.schema, sink.output));
        FS_TRY(const std::unique_ptr<Store> store, makeStore(sink, rows.layout));
        FS_TRY_STATUS(store->connect());
        FS_TRY(const std::string text, store->read());
        if (text.empty()) return std::uint64_t{0};
        FS_TRY(const StoreProgress progress, parseProgress(text));
        return progress.stream;
    }

    Status empty(const Emptying& emptying) override
    {
        std::unique_ptr<Store> rewrite;
        const SinkFilling filling{.stream = emptying.heir,
                                  .owner = emptying.stream,
                                  .content = SinkFilling::Content::kNothing,
                                  .lastStep = SinkFilling::Step::kClear,
                                  .rewrite = &rewrite};
        FS_TRY_STATUS(
            fillSink(port_.disk, {options_.control.dataDirectory, {}}, emptying.sink, filling));
        FS_TRY_STATUS(checkOwnership());
        return rewrite ? rewrite->endRewrite(true) : Status{};
    }

    WorkerPort port_;
    const EngineHostOptions& options_;
};

}  // namespace

std::unique_ptr<PredecessorSteps> makePredecessorSteps(const WorkerPort& port,
                                                       const EngineHostOptions& options)
{
    return std::make_unique<RealPredecessorSteps>(port, options);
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
