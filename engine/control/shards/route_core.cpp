#include "engine/control/shards/route_core.h"

#include <algorithm>
#include <utility>

namespace foreshard {

void RouteCore::send(Instant now, Effects& effects)
{
    constexpr std::int64_t kLarge = 1024;
    constexpr Nanos kRestAShard = 5us;  // a few times what a new version costs the edge
    const AssignmentState& assignment = view_.assignment;
    const auto shards = static_cast<std::int64_t>(assignment.shards.size());
    owed_ = gathers_ && shards > kLarge && now - last_ < shards * kRestAShard;
    if (owed_) return;
    last_ = now;
    if (assignment.version != version_) findChanges();
    RouteTable table{assignment.version, assignment.routing, {}};
    const LogIndex known = view_.edge.report().routeVersion;
    if (known == 0 || known < base_) {
        for (const auto& [id, shard] : assignment.shards)
            table.shards.push_back(shard);
    } else {
        table.base = base_ = known;
        std::erase_if(changedAt_, [known](const auto& change) { return change.second <= known; });
        for (const auto& [id, version] : changedAt_) {
            if (const ShardAssignment* shard = view_.owner(id))
                table.shards.push_back(*shard);
            else
                table.removed.push_back(id);
        }
    }
    effects.send("edge", std::move(table), "routes.sent");
}

void RouteCore::findChanges()
{
    const LogIndex known = std::exchange(version_, view_.assignment.version);
    if (known == 0) base_ = version_;
    const auto update = [this](auto old, const ShardAssignment& shard) {
        const bool added = old == sent_.end() || old->shard != shard.shard;
        if (added) old = sent_.emplace(old);
        if (added || *old != shard) {
            *old = shard;
            changedAt_[shard.shard] = version_;
        }
        return old;
    };
    // If every new entry is part of a plan, the plans name the changed shards.
    const std::vector<PlanRecord>& plans = view_.assignment.plans;
    auto plan = std::ranges::upper_bound(plans, known, {}, &PlanRecord::index);
    if (known != 0 && known + static_cast<LogIndex>(plans.end() - plan) == version_) {
        for (; plan != plans.end(); ++plan) {
            for (const ShardAssignment& changed : plan->after)
                if (const ShardAssignment* shard = view_.owner(changed.shard))
                    update(
                        std::ranges::lower_bound(sent_, shard->shard, {}, &ShardAssignment::shard),
                        *shard);
        }
        return;
    }
    auto old = sent_.begin();
    const auto removeBefore = [&](ShardId id) {
        for (; old != sent_.end() && old->shard < id; old = sent_.erase(old))
            changedAt_[old->shard] = version_;
    };
    for (const auto& [id, shard] : view_.assignment.shards) {
        removeBefore(id);
        old = update(old, shard) + 1;
    }
    removeBefore(kNoShard);
}

}  // namespace foreshard
