#include "engine/control/early_checkpoints.h"

#include "engine/common/model/addresses.h"
#include "engine/common/model/scaling/recovery_target.h"

namespace foreshard {

void requestEarlyCheckpoints(Instant now, const GuardedShards& shards, ReplayGuard& guard,
                             Effects& effects)
{
    const ControlView& view = shards.view;
    const IntervalPolicySetting& policy = view.assignment.policy;
    if (!isTargetPolicy(policy)) return;
    std::map<NodeId, Nanos> recovery;
    for (const auto& [id, away] : shards.recoveries) {
        Nanos& longest = recovery[view.owner(id)->node];
        longest = std::max(longest, away.time);
    }
    std::vector<ReplayGuard::Shard> unsaved;
    for (const auto& [id, owner] : view.assignment.shards) {
        const IntervalDecision& interval = shards.loads.of(id).interval;
        // Neither of these intervals has been lengthened.
        if (owner.intervalOverrideMs > 0 || interval.code == IntervalCode::kRecoveryTargetMissed)
            continue;
        const CheckpointInfo* const newest = view.checkpoints.newest(id);
        if (view.edge.of(id).lastN <= (newest != nullptr ? newest->n : 0)) continue;
        unsaved.push_back({id, newest != nullptr ? newest->id : CheckpointId{}, interval.ms * 1ms,
                           toSeconds(recovery[owner.node]) / toSeconds(policy.backWithinMs * 1ms)});
    }
    for (const ShardId id : guard.step(now, unsaved)) {
        const ShardAssignment& owner = *view.owner(id);
        effects.send(nodeAddress(owner.node),
                     CheckpointNow{{id, owner.epoch}, CheckpointReason::kInterval});
    }
}

}  // namespace foreshard
