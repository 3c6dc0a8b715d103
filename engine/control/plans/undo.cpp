#include "engine/control/plans/undo.h"

#include "engine/common/base/error_catalog.h"

#include <algorithm>
#include <set>
#include <string>

namespace foreshard {
namespace {

Error changedSince(const ShardAssignment& shard)
{
    return errorOf(ErrorReason::kChangedSince, {shard.shard.value});
}

bool isAs(const ControlView& view, const ShardAssignment& after)
{
    const ShardAssignment* now = view.owner(after.shard);
    return now != nullptr && now->node == after.node && now->slots == after.slots;
}

// `seen`: shards that a later step of the same plan has changed.
Status mayUndo(const ControlView& view, const PlanRecord& record, std::set<ShardId>& seen)
{
    for (const ShardAssignment& after : record.after) {
        if (!seen.insert(after.shard).second) continue;
        const bool ended = after.into.there();
        if (!ended && !isAs(view, after)) return changedSince(after);
        if (ended && view.owner(after.shard) != nullptr) {
            return errorOf(ErrorReason::kShardMerging, {after.shard.value});
        }
    }
    return {};
}

PlanStep inverseStep(const PlanRecord& record)
{
    const auto wasThere = [&record](const ShardAssignment& shard) {
        return std::any_of(
            record.before.begin(), record.before.end(),
            [&shard](const ShardAssignment& before) { return before.shard == shard.shard; });
    };
    const ShardAssignment& stays = record.after.front();
    const ShardAssignment& other = record.after.back();
    PlanStep step{PlanStepKind::kMove, stays.shard, record.before.front().node};
    if (record.after.size() == 1) return step;
    if (!wasThere(other)) {
        step.kind = PlanStepKind::kMerge;
        step.ends = other.shard;
        return step;
    }
    const ShardAssignment& ended = record.before.back();
    step.kind = PlanStepKind::kSplit;
    step.to = ended.node;
    step.slots = ended.slots;
    return step;
}

// Has one of these splits or merges made the shard, or ended it?
bool isOfPlan(const std::vector<const PlanRecord*>& made, ShardId shard)
{
    return std::any_of(made.begin(), made.end(), [shard](const PlanRecord* record) {
        return record->after.size() > 1 && record->after.back().shard == shard;
    });
}

// Where the shard was before the first of these moved it.
NodeId homeOf(const std::vector<const PlanRecord*>& made, const ShardAssignment& shard)
{
    NodeId home = shard.node;
    for (const PlanRecord* record : made)
        if (record->after.size() == 1 && record->after.front().shard == shard.shard)
            home = record->before.front().node;
    return home;
}

// A plan that was cancelled before its first step has changed nothing.
bool hasChanged(const std::vector<PlanRecord>& plans, const PlanRecord& plan)
{
    return std::any_of(plans.begin(), plans.end(), [&plan](const PlanRecord& one) {
        const bool its = one.index == plan.index || (plan.heads() && one.group == plan.index);
        return its && !one.after.empty();
    });
}

// The plan that has taken this one back, if that was not taken back in turn; 0: there is none.
LogIndex undoneBy(const std::vector<PlanRecord>& plans, LogIndex plan)
{
    const auto by = std::find_if(plans.begin(), plans.end(), [&](const PlanRecord& one) {
        return one.undoes == plan && hasChanged(plans, one) && undoneBy(plans, one.index) == 0;
    });
    return by == plans.end() ? 0 : by->index;
}

}  // namespace

Result<std::vector<PlanStep>> inverseOf(const ControlView& view, const PlanRecord& plan)
{
    if (view.assignment.open.contains(plan.index)) {
        return errorOf(ErrorReason::kPlanInProgress, {plan.index});
    }
    const std::vector<PlanRecord>& all = view.assignment.plans;
    for (const PlanRecord& one : all) {
        if (one.undoes != plan.index || !view.assignment.open.contains(one.index)) continue;
        return errorOf(ErrorReason::kUndoInProgress, {plan.index, one.index});
    }
    if (const LogIndex by = undoneBy(all, plan.index); by != 0) {
        return errorOf(ErrorReason::kAlreadyUndone, {plan.index, by});
    }
    std::vector<const PlanRecord*> made;  // newest first
    for (auto record = all.rbegin(); record != all.rend(); ++record) {
        const bool itself = record->index == plan.index;
        const bool itsStep = plan.heads() && record->group == plan.index;
        if ((itself || itsStep) && !record->after.empty()) made.push_back(&*record);
    }
    std::vector<PlanStep> steps;
    std::set<ShardId> seen;
    for (const PlanRecord* record : made) {
        FS_TRY_STATUS(mayUndo(view, *record, seen));
        // A shard that the plan has made or ended is gone, or another one, once that is undone.
        if (record->after.size() == 1 && isOfPlan(made, record->after.front().shard)) continue;
        steps.push_back(inverseStep(*record));
        if (steps.back().kind == PlanStepKind::kSplit)
            steps.back().to = homeOf(made, record->before.back());
    }
    for (const PlanStep& step : steps) {
        if (step.kind == PlanStepKind::kMerge) continue;
        if (!view.nodes.has(step.to) || view.nodes.of(step.to).draining)
            return errorOf(ErrorReason::kNodeGone, {step.to.value});
    }
    if (!steps.empty()) return steps;
    return errorOf(ErrorReason::kNothingToUndo, {plan.index});
}

Result<Undoing> undoingOf(const ControlView& view, LogIndex plan)
{
    const std::vector<PlanRecord>& plans = view.assignment.plans;
    for (auto known = plans.rbegin(); known != plans.rend(); ++known) {
        if (known->group != 0 && !known->heads()) continue;
        if (plan != 0 && known->index != plan) continue;
        if (plan == 0 && (known->undoes != 0 || undoneBy(plans, known->index) != 0)) continue;
        Result<std::vector<PlanStep>> inverse = inverseOf(view, *known);
        if (inverse.ok()) return Undoing{known->index, *std::move(inverse)};
        // An older one is not what is meant while the newest is under way.
        const Errc code = inverse.error().code;
        if (plan != 0 || code == Errc::kBusy || code == Errc::kUnavailable) return inverse.error();
    }
    return Error{Errc::kNotFound,
                 plan == 0 ? std::string("undo: there is no change to undo: see `plans`")
                           : "undo " + std::to_string(plan)
                                 + ": no such change among the recent ones: see `plans`"};
}

CommandBody commandOf(const PlanStep& step)
{
    switch (step.kind) {
        case PlanStepKind::kSplit:
            return SplitCommand{step.shard, step.to, step.slots};
        case PlanStepKind::kMerge:
            return MergeCommand{step.shard, step.ends};
        case PlanStepKind::kMove:
            break;
    }
    return MoveCommand{{step.shard}, step.to};
}

}  // namespace foreshard
