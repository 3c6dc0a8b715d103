#include "engine/common/model/status/history_period.h"

#include "engine/common/model/job/job.h"
#include "engine/common/model/status/machine_silence.h"

#include <algorithm>
#include <limits>

namespace foreshard {
namespace {

std::uint64_t recordsBehind(const ShardSnapshot& shard)
{
    return shard.recordsIn - std::min(shard.recordsIn, shard.recordsApplied);
}

void addClusterState(const ClusterSnapshot& snapshot, ClusterSample& total)
{
    for (const PartitionSnapshot& row : snapshot.partitions) {
        const auto owner = std::ranges::find(snapshot.machines, row.owner, &MachineSnapshot::name);
        total.partitions.push_back(
            {owner == snapshot.machines.end() ? -1 : static_cast<std::int32_t>(owner->node),
             row.state, row.load, static_cast<float>(row.recordsPerSecond), row.lagRecords,
             row.lagMs});
    }
    for (const RaftMemberSnapshot& member : snapshot.raft.members)
        if (member.lastHeardMs > kMachineSilentAfterMs) total.silentMembers.push_back(member.id);
    total.counters = {snapshot.source.recordsIn,       snapshot.recordsApplied,
                      snapshot.source.recordsRejected, snapshot.sink.rows,
                      snapshot.checkpointCount,        snapshot.checkpointBytes,
                      snapshot.recoveriesDone,         snapshot.movesDone};
}

}  // namespace

LoadSample sampleOf(WallMillis wallMs, const ShardSnapshot& shard)
{
    const auto recoveryMs = static_cast<std::int32_t>(
        std::min<std::int64_t>(shard.recoveryEstimateMs, std::numeric_limits<std::int32_t>::max()));
    return {.wallMs = wallMs,
            .predicted = shard.predicted,
            .p10 = shard.predictedP10,
            .p90 = shard.predictedP90,
            .actual = shard.actual,
            .intervalMs = shard.intervalMs,
            .bufferedBytes = shard.bufferedBytes,
            .bufferedRecords = shard.bufferedRecords,
            .behind = recordsBehind(shard),
            .node = shard.node,
            .loadClass = shard.loadClass,
            .state = shard.state,
            .recordsPerSecond = static_cast<float>(shard.recordsPerSecond),
            .bytesPerSecond = static_cast<float>(shard.bytesPerSecond),
            .recoveryEstimateMs = recoveryMs,
            .closing = shard.closing,
            .stage = shard.stage};
}

NodeSample sampleOf(WallMillis wallMs, const NodeSnapshot& node)
{
    return {wallMs, node.load, node.predicted, node.cpu, node.state};
}

ClusterSample sampleOf(const ClusterSnapshot& snapshot)
{
    ClusterSample total{
        snapshot.wallMs,  snapshot.recordsPerSecond, snapshot.bytesPerSecond, 0,
        snapshot.latency, snapshot.raft.term,        snapshot.raft.commit,    snapshot.raft.leader};
    if (snapshot.state != EngineState::kStarting) total.state = snapshot.state;
    for (const ShardSnapshot& shard : snapshot.shards) {
        total.bufferedBytes += shard.bufferedBytes;
        total.load = clampPpm(static_cast<double>(total.load) + shard.actual);
        total.behind += recordsBehind(shard);
        total.awayMs = std::max(total.awayMs, shard.recoveryEstimateMs);
    }
    if (!snapshot.partitions.empty()) total.load = 0;  // a partition's load includes its shards'
    for (const PartitionSnapshot& partition : snapshot.partitions) {
        total.load = clampPpm(static_cast<double>(total.load) + partition.load);
        total.awayMs = std::max(total.awayMs, partition.recoveryEstimateMs);
    }
    total.checkpoints = snapshot.checkpointCount;
    total.nextOffset = snapshot.source.nextOffset;
    total.recordsFiltered = snapshot.source.recordsFiltered;
    total.streamTimeMs = snapshot.source.streamTimeMs;
    total.nodesUp = static_cast<std::uint32_t>(
        std::ranges::count(snapshot.nodes, NodeState::kUp, &NodeSnapshot::state));
    total.flow = snapshot.flow;
    total.sourceLag = snapshot.source.sight.lag;
    for (const OperatorSnapshot& one : snapshot.operators)
        if (total.operators.size() < Job::kOperatorsMax)
            total.operators.push_back({one.watermarkMs, one.lagMs, one.figures});
    total.stages.assign(snapshot.stages.begin(), snapshot.stages.end());
    // The shards of a pipeline count rows.
    if (!total.stages.empty() || !snapshot.partitions.empty())
        total.behind = snapshot.flow.unappliedRecords;
    addClusterState(snapshot, total);
    return total;
}

std::vector<SampleMoment> busiestMoments(const std::vector<SampleMoment>& moments, WallRange range,
                                         std::size_t count)
{
    const auto first = std::ranges::lower_bound(moments, range.fromMs, {}, &SampleMoment::wallMs);
    const auto end =
        std::ranges::upper_bound(first, moments.end(), range.toMs, {}, &SampleMoment::wallMs);
    if (static_cast<std::size_t>(end - first) <= count) return {first, end};
    const auto last = std::prev(end);
    // Steps of a power of two are nested, so repeated downsampling keeps the same moments.
    WallMillis step = 1;
    while (last->wallMs / step - first->wallMs / step + 3 > static_cast<WallMillis>(count))
        step *= 2;
    std::vector<SampleMoment> chosen{*first};
    for (auto one = std::next(first); one != last; ++one) {
        if (chosen.size() == 1 || chosen.back().wallMs / step != one->wallMs / step)
            chosen.push_back(*one);
        else if (one->work > chosen.back().work)
            chosen.back() = *one;
    }
    chosen.push_back(*last);
    return chosen;
}

}  // namespace foreshard
