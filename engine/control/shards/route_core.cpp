#include "engine/control/shards/route_core.h"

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
    if (version_ == 0) base_ = view_.assignment.version;
    version_ = view_.assignment.version;
    auto old = sent_.begin();
    const auto removeBefore = [&](ShardId id) {
        for (; old != sent_.end() && old->shard < id; old = sent_.erase(old))
            changedAt_[old->shard] = version_;
    };
    for (const auto& [id, shard] : view_.assignment.shards) {
        removeBefore(id);
        const bool added = old == sent_.end() || old->shard != id;
        if (added) old = sent_.emplace(old);
        if (added || *old != shard) {
            *old = shard;
            changedAt_[id] = version_;
        }
        ++old;
    }
    removeBefore(kNoShard);
}

}  // namespace foreshard
