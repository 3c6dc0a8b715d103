#include "engine/control/plans/plan_core.h"

#include "engine/storage/control_log/unsettled.h"

#include <algorithm>
#include <utility>

namespace foreshard {

namespace {

bool overlap(const std::vector<SlotRange>& a, const std::vector<SlotRange>& b)
{
    return std::any_of(a.begin(), a.end(), [&b](const SlotRange& one) {
        return std::any_of(b.begin(), b.end(), [&one](const SlotRange& other) {
            return one.first < other.last && other.first < one.last;
        });
    });
}

}  // namespace

void PlanCore::step(Instant now, Nanos latency, Effects& effects)
{
    budget_.pass(now);
    if (!any()) {
        slow_ = false;
        return;
    }
    const bool slow = latency > kLatencyMax;
    if (slow != slow_) {
        effects.say(slow ? EventSeverity::kWarning : EventSeverity::kInfo,
                    slow ? EventCode::kPlanThrottled : EventCode::kPlanUnthrottled,
                    slow
                        ? "plans are throttled to one step at a time: p99 latency exceeds "
                              + std::to_string(static_cast<std::int64_t>(toMillis(latency))) + " ms"
                        : std::string("plans are no longer throttled"));
    }
    slow_ = slow;
    // Only to limit the steps in progress; each step checks its own shards.
    const std::set<ShardId> unsettled = unsettledByRecentPlans(view_.state);
    for (const auto& [number, plan] : view_.assignment.open) {
        const LogIndex index = number;
        const bool underWay =
            std::any_of(proposed_.begin(), proposed_.end(),
                        [index](const auto& one) { return one.second.plan == index; });
        if (!underWay && !avoidAbsent(plan, effects)) carryOut(now, plan, unsettled, effects);
    }
}

std::size_t PlanCore::busy(const std::set<ShardId>& unsettled) const
{
    std::set<ShardId> shards = unsettled;
    for (const MoveCore& move : ownership_.moves())
        if (!move.over() && view_.owner(move.shard()) != nullptr) shards.insert(move.shard());
    return shards.size();
}

bool PlanCore::avoidAbsent(const OpenPlan& plan, Effects& effects)
{
    const Placement& placement = ownership_.placement();
    const auto isVoid = [&](const PlanStep& step) {
        return step.kind == PlanStepKind::kMove && placement.isAway(step.to);
    };
    const auto first = std::find_if(plan.left.begin(), plan.left.end(), isVoid);
    if (first == plan.left.end()) return false;
    std::vector<ShardId> leaving;
    for (const PlanStep& step : plan.left) {
        const ShardAssignment* owner = view_.owner(step.shard);
        if (isVoid(step) && owner != nullptr && view_.assignment.cordoned.contains(owner->node))
            leaving.push_back(step.shard);
    }
    std::map<ShardId, NodeId> homes;
    for (const ShardAssignment& home : placement.homesFor(leaving))
        if (placement.isOpen(home.node)) homes[home.shard] = home.node;
    std::vector<PlanStep> steps;
    for (const PlanStep& step : plan.left) {
        if (!isVoid(step))
            steps.push_back(step);
        else if (homes.contains(step.shard))
            steps.push_back({PlanStepKind::kMove, step.shard, homes.at(step.shard)});
    }
    const std::string why = nameOf(first->to) + " is still unavailable";
    effects.say(EventSeverity::kWarning, EventCode::kPlanRerouted,
                "plan " + std::to_string(plan.index) + ": " + why + ": "
                    + std::to_string(plan.left.size() - steps.size()) + " moves are skipped, "
                    + std::to_string(homes.size()) + " go to other nodes");
    const std::string reason = steps.empty() ? "stopped: " + why : why;
    change(plan, std::move(steps), reason, effects);
    return true;
}

std::string PlanCore::actorOf(const OpenPlan& plan) const
{
    const std::vector<PlanRecord>& plans = view_.assignment.plans;
    const auto head = std::find_if(plans.begin(), plans.end(), [&plan](const PlanRecord& one) {
        return one.index == plan.index;
    });
    return head == plans.end() ? "plan" : head->actor;
}

void PlanCore::carryOut(Instant now, const OpenPlan& plan, const std::set<ShardId>& unsettled,
                        Effects& effects)
{
    std::size_t running = busy(unsettled);
    const bool throttled = slow_ && actorOf(plan) != kPoolActor;
    std::set<ShardId> before;  // shards of earlier steps: theirs come first
    for (std::size_t i = 0; i < plan.left.size(); ++i) {
        const PlanStep& step = plan.left[i];
        bool first = before.insert(step.shard).second;
        if (step.ends != kNoShard) first = before.insert(step.ends).second && first;
        if (!first || ownership_.activeMove(step.shard) != nullptr) continue;
        if (waitsForEarlier(plan, i)) continue;
        if (running >= (throttled ? 1 : budget_.stepsAtOnce())) return;
        const Begun begun = begin(now, plan, step, effects);
        if (begun == Begun::kNotYet) continue;
        if (begun == Begun::kNever) return change(plan, {}, obstacle_, effects);
        if (begun == Begun::kPointless) {
            std::vector<PlanStep> rest = plan.left;
            rest.erase(rest.begin() + static_cast<std::ptrdiff_t>(i));
            return change(plan, std::move(rest), "one of its steps was already applied", effects);
        }
        ++running;
        // One entry at a time: the next look finds the plan without it.
        if (step.kind != PlanStepKind::kMove) return;
    }
}

PlanCore::Begun PlanCore::begin(Instant now, const OpenPlan& plan, const PlanStep& step,
                                Effects& effects)
{
    if (step.kind != PlanStepKind::kMove) return beginReslot(now, plan, step, effects);
    const ShardAssignment* owner = view_.owner(step.shard);
    if (owner == nullptr || owner->node == step.to) return Begun::kPointless;
    const bool free = isSettled(view_.state, *owner) && !view_.settingBack.contains(step.shard);
    const bool up = view_.nodes.has(step.to) && view_.nodes.of(step.to).state == NodeState::kUp;
    if (!free || !up) return Begun::kNotYet;
    return beginMove(now, plan, step.shard, step.to, effects);
}

PlanCore::Begun PlanCore::beginMove(Instant now, const OpenPlan& plan, ShardId shard, NodeId to,
                                    Effects& effects)
{
    if (!budget_.allows()) return Begun::kNotYet;
    budget_.take(view_.stateBytes(shard));
    ownership_.startMove(now, PlanId{plan.index}, shard, to, actorOf(plan), effects, plan.index);
    return Begun::kYes;
}

// A slot that is to be shared may have left the shard in an earlier step. And what an undoing takes
// apart again has another number than the shard that a merge had ended.
ShardId PlanCore::holderOf(const PlanStep& step) const
{
    if (step.slots.empty()) return step.shard;
    const auto& all = view_.assignment.shards;
    if (countOf(step.slots) == 1) {
        for (const auto& [id, shard] : all)
            if (shard.slots == step.slots) return id;
    }
    if (view_.owner(step.shard) != nullptr) return step.shard;
    const auto holder = std::find_if(all.begin(), all.end(), [&step](const auto& one) {
        return overlap(one.second.slots, step.slots);
    });
    return holder == all.end() ? step.shard : holder->first;
}

// Whose slots does an earlier step still have to take out of another shard?
bool PlanCore::waitsForEarlier(const OpenPlan& plan, std::size_t number) const
{
    const PlanStep& step = plan.left[number];
    if (step.kind != PlanStepKind::kSplit || view_.owner(step.shard) != nullptr) return false;
    return std::any_of(plan.left.begin(), plan.left.begin() + static_cast<std::ptrdiff_t>(number),
                       [&step](const PlanStep& one) { return overlap(one.slots, step.slots); });
}

PlanCore::Begun PlanCore::beginReslot(Instant now, const OpenPlan& plan, const PlanStep& step,
                                      Effects& effects)
{
    Result<AssignmentEntry> change = step.kind == PlanStepKind::kSplit
                                         ? reshards_.split({holderOf(step), step.to, step.slots})
                                         : reshards_.merge({step.shard, step.ends});
    if (!change.ok()) {
        if (change.error().code == Errc::kBusy) return Begun::kNotYet;
        obstacle_ = "stopped: " + change.error().message;
        return Begun::kNever;
    }
    if (step.kind == PlanStepKind::kMerge && reshards_.areApart({step.shard, step.ends})) {
        return beginMove(now, plan, step.ends, view_.owner(step.shard)->node, effects);
    }
    Proposed proposed{plan.index, {}};
    for (const ShardAssignment& shard : change->shards)
        proposed.shards.push_back(shard.shard);
    change->group = plan.index;
    change->actor = actorOf(plan);
    propose(*std::move(change), std::move(proposed), effects);
    return Begun::kYes;
}

void PlanCore::change(const OpenPlan& plan, std::vector<PlanStep> steps, std::string reason,
                      Effects& effects)
{
    AssignmentEntry entry;
    entry.kind = AssignmentEntryKind::kPlanChanged;
    entry.group = plan.index;
    entry.steps = std::move(steps);
    entry.actor = actorOf(plan);
    entry.reason = std::move(reason);
    propose(std::move(entry), {plan.index, {}}, effects);
}

void PlanCore::propose(AssignmentEntry entry, Proposed proposed, Effects& effects)
{
    const std::uint64_t number = nextTicket_++;
    proposed_[number] = std::move(proposed);
    effects.add(ProposeAssignment{std::move(entry), 0, {ControlPart::kPlans, number}});
}

void PlanCore::committed(Instant now, std::uint64_t number, const Status& status, Effects& effects)
{
    const Proposed proposed = std::move(proposed_.extract(number).mapped());
    // Something else came first: the next step looks again.
    const Errc code = status.ok() ? Errc::kIo : status.error().code;
    const bool overtaken = code == Errc::kStale || code == Errc::kBusy || code == Errc::kNotFound
                           || code == Errc::kInvalid;
    if (overtaken) return;
    if (!status.ok()) return effects.fail(status.error().during("commit a step of a plan"));
    ownership_.routes().send(now, effects);
    for (const ShardId shard : proposed.shards)
        ownership_.assignNow(now, shard, effects);
}

}  // namespace foreshard
