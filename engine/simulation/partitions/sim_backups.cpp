#include "engine/simulation/partitions/sim_backups.h"

#include "engine/cluster/partition/savepoint/savepoint_messages.h"
#include "engine/dataflow/edge/shuffle/shuffle_cursor.h"
#include "engine/job/archive/archive.h"
#include "engine/query/pipeline/table/describe_job.h"

namespace foreshard::sim {

SimBackups::SimBackups(ClusterContext& context, SimCluster& cluster)
    : context_(context),
      cluster_(cluster),
      random_(context.world.seed() ^ 0x6261636B7570ULL),
      process_(context.world.startProcess("backup", {&context.world.sites().addDisk()})),
      env_(context.world.env(context.world.strand(process_, "backup"))),
      logs_(context.broker.logs(process_, 0))
{
    context_.onReply = [this](const CommandReply& reply) {
        const std::optional<SavepointCut> cut = decodeSavepointCut(reply.history);
        if (!reply.ok || !cut) return;
        ++context_.counts["savepoints_taken"];
        env_.strand.postAfter(1ms * random_.below(2000), [this, taken = *cut] { check(taken); });
    };
}

void SimBackups::runUntil(Instant end)
{
    if (context_.world.now() >= end) return;
    const auto machine = static_cast<std::uint32_t>(random_.below(SimCluster::kControlMachines));
    cluster_.send(machine, jobSavepointCommand(SavepointAction::kCreate, "backup"));
    context_.world.at(context_.world.now() + 1ms * (100 + random_.below(900)),
                      [this, end] { runUntil(end); });
}

Result<SourcePosition> SimBackups::copy(std::uint32_t partition, std::uint64_t lastBatch)
{
    if (lastBatch == 0) return SourcePosition{};
    PartitionLogOptions log = context_.copyOptions(context_.roster, partition);
    log.lastBatch = lastBatch;
    FS_TRY_STATUS(copyPartition(env_.disk, env_.random, *logs_, log, RestoreDepth::kRecovery));
    FS_TRY(const Archive archive, Archive::open(env_.disk, log.dataDirectory));
    if (!archive.lastFrame() || archive.lastFrame()->batch != lastBatch)
        return Error{Errc::kCorrupt, "the copy does not end with the savepoint's batch"};
    FS_TRY(const Frame last, archive.read(*archive.lastFrame()));
    return last.header.sourceAfter;
}

void SimBackups::check(const std::vector<std::uint64_t>& cut)
{
    const std::size_t stages =
        describeJob(context_.schemaOf(context_.roster)).value().stages.size();
    // By shuffle: the rows that were sent and not received.
    std::map<std::size_t, std::int64_t> inFlight;
    for (std::uint32_t partition = 0; partition < cut.size(); ++partition) {
        Result<SourcePosition> position = copy(partition, cut[partition]);
        std::size_t index = 0;
        const auto count = [&](const ShuffleProgress& shuffle) {
            inFlight[index++] += static_cast<std::int64_t>(shuffle.rowsSent - shuffle.rowsReceived);
        };
        if (position.ok()) position = changeShuffles(*position, stages, cut.size(), count);
        if (position.ok()) continue;
        if (position.error().code == Errc::kUnavailable) return;
        return context_.violations.report(
            "savepoint",
            partitionName(partition) + " cannot be copied: " + position.error().message);
    }
    ++context_.counts["savepoints_checked"];
    for (const auto& [index, rows] : inFlight)
        if (rows != 0)
            context_.violations.report("savepoint", "a restore would lose or repeat "
                                                        + std::to_string(rows) + " shuffled rows");
}

}  // namespace foreshard::sim
