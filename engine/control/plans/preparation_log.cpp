#include "engine/control/plans/preparation_log.h"

#include "engine/common/wire/codec.h"
#include "engine/control/memory/capacity_clock.h"
#include "engine/control/plans/balancer.h"
#include "engine/storage/control_log/assignment_core.h"
#include "engine/storage/control_log/unsettled.h"

#include <algorithm>
#include <numeric>

namespace foreshard {
namespace {

constexpr const char* kPreparationsKey = "prepared";
constexpr std::size_t kPreparationsKept = 16;
constexpr Minute kLoadAwaitedMinutes = 30;

}  // namespace

PreparationLog::PreparationLog(PeakPlanner::Parts parts, BlobStore& blobs)
    : parts_(parts), blobs_(blobs)
{
    const Result<CapacityState> stored = decodeCapacityState(blobs.get(kPreparationsKey));
    if (stored.ok()) actions_ = stored->actions;
    for (CapacityAction& action : actions_)
        action.evaluated = true;  // the watches are not stored
}

void PreparationLog::add(const Preparation& preparation, std::int64_t nowMs)
{
    const AssignmentState& assignment = parts_.view.assignment;
    const ShardAssignment* owner = parts_.view.owner(preparation.shard);
    if (owner == nullptr) return;
    CapacityAction action = preparation.action;
    action.id = actions_.empty() ? 1 : actions_.back().id + 1;
    action.kind = CapacityActionKind::kPrepareShard;
    action.shard = preparation.shard;
    action.text = preparation.command;
    action.load = parts_.loads.of(action.shard).rate.load;
    action.takenMs = nowMs;
    Watch& watch = watches_[action.id];
    watch.untilMs = startOfMinute(preparation.due + kLoadAwaitedMinutes);
    watch.version = assignment.version;
    watch.firstNew = nextShard(assignment);
    watch.standby = std::holds_alternative<StandbyCommand>(preparation.body);
    watch.prepared = {action.shard};
    if (const auto* plan = std::get_if<PlanCommand>(&preparation.body))
        for (const PlanStep& step : plan->steps)
            watch.prepared.insert(step.shard);
    for (const auto& [id, shard] : assignment.shards)
        if (shard.node == owner->node) watch.onNode.insert(id);
    actions_.push_back(action);
    if (actions_.size() > kPreparationsKept) {
        watches_.erase(actions_.front().id);
        actions_.erase(actions_.begin());
    }
    store();
}

double PreparationLog::loadOf(const std::set<ShardId>& shards, const Watch& watch) const
{
    double load = 0;
    for (const auto& [id, shard] : parts_.view.assignment.shards) {
        const ShardAssignment* origin = &shard;
        while (origin != nullptr && origin->shard >= watch.firstNew)
            origin = parts_.view.owner(origin->parent.shard);
        if (origin != nullptr && shards.contains(origin->shard))
            load += parts_.loads.of(id).rate.load;
    }
    return load;
}

bool PreparationLog::isComplete(ShardId shard, const Watch& watch) const
{
    const ControlView& view = parts_.view;
    if (view.owner(shard) == nullptr) return false;
    if (watch.standby) return parts_.ownership.standbys().isReady(shard);
    return view.assignment.version > watch.version && view.assignment.open.empty()
           && !parts_.ownership.moving() && unsettledShards(view.state).empty();
}

void PreparationLog::evaluate(std::int64_t nowMs)
{
    if (watches_.empty()) return;
    for (CapacityAction& action : actions_) {
        if (action.evaluated) continue;
        const Watch& watch = watches_.at(action.id);
        const auto note = [nowMs](std::int64_t& time, bool happened) {
            if (time == 0 && happened) time = nowMs;
            return time != 0;
        };
        const bool overloaded = loadOf(watch.onNode, watch) >= Balancer::kFull;
        // A shard may also be moved to make room for the rise of others.
        const bool rises = action.expectedLoad > action.load + Balancer::kWorth;
        const Ppm halfway = std::midpoint(action.load, action.expectedLoad);
        const bool came =
            note(action.loadCameMs, rises ? loadOf({action.shard}, watch) >= halfway : overloaded);
        const bool reacted = note(action.reactiveMs, watch.standby ? came : overloaded);
        const bool ready = note(action.readyMs, isComplete(action.shard, watch));
        action.evaluated = (ready && came && reacted) || nowMs >= watch.untilMs;
        if (action.evaluated) watches_.erase(action.id);
    }
    store();
}

std::set<ShardId> PreparationLog::waiting() const
{
    std::set<ShardId> shards;
    for (const auto& [id, watch] : watches_)
        shards.insert(watch.prepared.begin(), watch.prepared.end());
    return shards;
}

void PreparationLog::store()
{
    CapacityState state;
    state.actions = actions_;
    blobs_.put(kPreparationsKey, encodeCapacityState(state));
}

}  // namespace foreshard
