#include "engine/cluster/overview/partition_details.h"

#include "engine/cluster/partition/coordinator/cluster_numbers.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::size_t kCheckpointsListed = 512;
constexpr std::size_t kChangesListed = 256;
constexpr std::size_t kListedOfPartitionMin = 8;

template <class Row>
std::vector<Row> newestRows(std::vector<Row> rows, std::size_t ofCluster, std::size_t partitions)
{
    const std::size_t count = std::max(kListedOfPartitionMin, ofCluster / partitions);
    if (rows.size() > count)
        rows.erase(rows.begin(), rows.end() - static_cast<std::ptrdiff_t>(count));
    return rows;
}

void renumberChanges(std::uint32_t partition, ClusterSnapshot& details)
{
    for (MoveSnapshot& move : details.moves) {
        move.shard = shardInCluster(partition, move.shard);
        move.plan.value = numberInCluster(partition, move.plan.value);
        move.committedAt = numberInCluster(partition, move.committedAt);
    }
    // A higher number would name a plan of the next partition.
    std::erase_if(details.plans,
                  [](const PlanSnapshot& plan) { return plan.index >= kNumbersPerPartition; });
    for (PlanSnapshot& plan : details.plans) {
        plan.index = numberInCluster(partition, plan.index);
        for (std::string* text : {&plan.reason, &plan.obstacle, &plan.outcome})
            *text = textInCluster(partition, *text);
    }
    for (ProposalSnapshot& proposal : details.proposals) {
        proposal.id = numberInCluster(partition, proposal.id);
        proposal.shard = shardInCluster(partition, proposal.shard);
        renumberSteps(partition, proposal.steps);
        proposal.need = partitionName(partition) + ": " + textInCluster(partition, proposal.need);
        proposal.verdict = textInCluster(partition, proposal.verdict);
        proposal.command.insert(0, "--partition " + std::to_string(partition) + ' ');
    }
}

}  // namespace

void renumberSteps(std::uint32_t partition, std::vector<PlanStep>& steps)
{
    for (PlanStep& step : steps) {
        step.shard = shardInCluster(partition, step.shard);
        step.ends = shardInCluster(partition, step.ends);
    }
}

ClusterSnapshot detailsOf(ClusterSnapshot engine, std::uint32_t partition, std::size_t partitions)
{
    ClusterSnapshot details;
    details.policy = engine.policy;
    details.shards = std::move(engine.shards);
    details.checkpoints = newestRows(std::move(engine.checkpoints), kCheckpointsListed, partitions);
    details.moves = newestRows(std::move(engine.moves), kChangesListed, partitions);
    details.plans = newestRows(std::move(engine.plans), kChangesListed, partitions);
    details.proposals = newestRows(std::move(engine.proposals), kChangesListed, partitions);
    details.drills = newestRows(std::move(engine.drills), kChangesListed, partitions);
    details.savepoints = std::move(engine.savepoints);
    details.listsRestorable = engine.listsRestorable;
    details.movePauseMs = engine.movePauseMs;
    for (SavepointSnapshot& savepoint : details.savepoints)
        savepoint.checkpoint.shard = shardInCluster(partition, savepoint.checkpoint.shard);
    for (DrillSnapshot& drill : details.drills) {
        drill.partitions = 1;
        if (drill.kind == DrillKind::kLoseCheckpoint)
            drill.target = shardInCluster(partition, ShardId{drill.target}).value;
    }
    for (ShardSnapshot& shard : details.shards) {
        shard.id = shardInCluster(partition, shard.id);
        if (shard.hasCheckpoint) shard.lastCheckpoint.shard = shard.id;
    }
    for (CheckpointInfo& checkpoint : details.checkpoints)
        checkpoint.shard = shardInCluster(partition, checkpoint.shard);
    renumberChanges(partition, details);
    return details;
}

void markUnowned(ClusterSnapshot& details)
{
    for (ShardSnapshot& shard : details.shards) {
        shard.state = ShardState::kUnowned;
        shard.actual = 0;
        shard.recordsPerSecond = shard.bytesPerSecond = 0;
        shard.standbyReady = false;
    }
    std::erase_if(details.moves, [](const MoveSnapshot& move) { return !isOver(move.phase); });
    details.proposals.clear();
}

void addDetails(ClusterSnapshot& status, const std::vector<const ClusterSnapshot*>& details)
{
    const auto append = [](auto& all, const auto& more) {
        all.insert(all.end(), more.begin(), more.end());
    };
    for (const ClusterSnapshot* one : details) {
        append(status.shards, one->shards);
        append(status.checkpoints, one->checkpoints);
        append(status.moves, one->moves);
        append(status.plans, one->plans);
        append(status.proposals, one->proposals);
        append(status.drills, one->drills);
        append(status.savepoints, one->savepoints);
        status.listsRestorable = status.listsRestorable || one->listsRestorable;
        status.movePauseMs = std::max(status.movePauseMs, one->movePauseMs);
    }
    if (!details.empty()) status.policy = details.front()->policy;
    std::ranges::stable_sort(status.checkpoints, {}, &CheckpointInfo::wallMs);
    std::ranges::stable_sort(status.moves, {}, &MoveSnapshot::startedWallMs);
    std::ranges::stable_sort(status.plans, {}, &PlanSnapshot::wallMs);
    std::ranges::stable_sort(status.savepoints, {}, &SavepointSnapshot::createdMs);
    // Clients expect an open proposal at the end.
    std::ranges::stable_sort(status.proposals, {}, [](const ProposalSnapshot& one) {
        return std::pair(one.state == ProposalState::kOpen, one.wallMs);
    });
}

}  // namespace foreshard
