#include "engine/control/shards/recovery_forecast.h"

#include "engine/common/model/scaling/recovery_target.h"
#include "engine/control/view/failover_model.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr Nanos kReport = 100ms;  // a node that says nothing for longer does nothing, perhaps

Nanos nanosOf(double seconds) { return Nanos{static_cast<std::int64_t>(seconds * 1e9)}; }

}  // namespace

void RecoveryForecast::add(const ShardAssignment& owner, Instant now, Node& node) const
{
    const LoadTracker::ShardLoad& load = loads_.of(owner.shard);
    const CheckpointInfo* newest = view_.checkpoints.newest(owner.shard);
    const std::uint64_t saved = newest == nullptr ? 0 : newest->recordsApplied;
    auto records = static_cast<double>(view_.edge.of(owner.shard).bufferedRecords);
    double seconds = 0;
    if (const NodeShardReport* entry = view_.nodes.reported(owner); entry != nullptr) {
        // The node's word is newer than the edge's; what it has not applied yet is costed, and it
        // has gone on since.
        records =
            static_cast<double>(entry->recordsApplied - std::min(entry->recordsApplied, saved));
        const Nanos since =
            std::clamp(now - view_.nodes.of(owner.node).lastHeard, Nanos{0}, kReport);
        seconds = load.tick.backlog / 1e6 + toSeconds(since) * load.rate.load / 1e6;
    }
    // What saving all of the state took tells what loading it will, until one was loaded.
    const std::vector<CheckpointInfo>& listed = view_.checkpoints.of(owner.shard);
    const auto full = std::find_if(listed.rbegin(), listed.rend(), [](const CheckpointInfo& info) {
        return info.kind == CheckpointKind::kFull;
    });
    if (full != listed.rend()) node.loads += static_cast<double>(full->snapshotMicros) / 1e6;
    // A restore reads and verifies every state file, however few of them a checkpoint wrote.
    constexpr double kStateFileBytesPerSecond = 500e6;
    if (newest != nullptr)
        node.loads += static_cast<double>(newest->spilledBytes) / kStateFileBytesPerSecond;
    const FailoverModel* const failover = loads_.failover();
    // The cost of a record varies with the size of the frames, so a long interval needs the sum.
    const bool isSummed = failover != nullptr && view_.nodes.reported(owner) != nullptr;
    seconds +=
        isSummed ? failover->replaySeconds(owner.shard) : records * load.nanosPerRecord / 1e9;
    node.replays.push_back({owner.shard, seconds});
    node.load += load.forecast.p50 / 1e6;
}

void RecoveryForecast::addTimes(const Node& node, std::map<ShardId, Away>& times) const
{
    const double restore = std::max(toSeconds(loads_.restoreTime()), node.loads);
    double away = restore * (1 + node.load);
    for (const Replay& replay : node.replays) {
        const Nanos restored = nanosOf(away + replay.seconds);
        // What follows already has only to be told, and the others do not wait for it.
        const bool follows = ownership_.standbys().isReady(replay.shard);
        if (!follows) away += replay.seconds;
        const Nanos time = follows ? ownership_.usualPause() : restored;
        times[replay.shard] = {time, restored, nanosOf(replay.seconds), time};
    }
    const FailoverModel* const failover = loads_.failover();
    if (failover == nullptr) return;
    // The outputs wait for all shards of the machine.
    const Nanos resumed = failover->restoreTime() + nanosOf(away - restore * (1 + node.load));
    for (const Replay& replay : node.replays) {
        if (!failover->isOnOwner(*view_.owner(replay.shard))) continue;
        Away& one = times[replay.shard];
        one.reported = resumed;
        if (isTargetPolicy(view_.assignment.policy))
            one.time = one.restored = FailoverModel::waitTime() + resumed;
    }
}

std::map<ShardId, RecoveryForecast::Away> RecoveryForecast::all(Instant now) const
{
    std::map<NodeId, Node> nodes;
    for (const auto& [id, owner] : view_.assignment.shards)
        add(owner, now, nodes[owner.node]);
    std::map<ShardId, Away> times;
    for (const auto& [id, node] : nodes)
        addTimes(node, times);
    return times;
}

std::map<ShardId, RecoveryForecast::Away> RecoveryForecast::of(NodeId id, Instant now) const
{
    Node node;
    for (const auto& [shard, owner] : view_.assignment.shards)
        if (owner.node == id) add(owner, now, node);
    std::map<ShardId, Away> times;
    addTimes(node, times);
    return times;
}

}  // namespace foreshard
