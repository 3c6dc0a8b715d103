#include "engine/control/plans/plan_commands.h"

#include "engine/common/base/error_catalog.h"
#include "engine/common/model/scaling/release_command.h"
#include "engine/common/base/overloaded.h"
#include "engine/common/model/job/job_traits.h"
#include "engine/storage/control_log/assignment_core.h"
#include "engine/control/plans/undo.h"
#include "engine/common/model/status/hottest_key.h"
#include "engine/common/model/rows/key_hash.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

namespace foreshard {
namespace {

bool inSlots(const ShardAssignment& shard, std::uint32_t slot)
{
    return std::any_of(shard.slots.begin(), shard.slots.end(), [slot](const SlotRange& range) {
        return slot >= range.first && slot < range.last;
    });
}

std::string count(std::size_t many, const char* one)
{
    return std::to_string(many) + " " + one + (many == 1 ? "" : "s");
}

// A key as people are shown it; of a long one, its beginning.
std::string inQuotes(BytesView key)
{
    constexpr std::size_t kMost = 40;
    return "'" + printable(key.substr(0, kMost)) + (key.size() > kMost ? "...'" : "'");
}

// "12 moves and 2 splits", "split shard 3, the new one on node 1".
std::string namesOf(const std::vector<PlanStep>& steps)
{
    if (steps.size() == 1) {
        const PlanStep& step = steps.front();
        if (step.kind == PlanStepKind::kMerge)
            return "merge " + nameOf(step.ends) + " into " + nameOf(step.shard);
        if (step.kind == PlanStepKind::kMove)
            return "move " + nameOf(step.shard) + " to " + nameOf(step.to);
        return "split " + nameOf(step.shard) + ", with the new shard on " + nameOf(step.to);
    }
    std::string text;
    for (const PlanStepKind kind :
         {PlanStepKind::kMove, PlanStepKind::kSplit, PlanStepKind::kMerge}) {
        const auto many = static_cast<std::size_t>(
            std::count_if(steps.begin(), steps.end(),
                          [kind](const PlanStep& step) { return step.kind == kind; }));
        if (many > 0) text += (text.empty() ? "" : " and ") + count(many, nameOf(kind));
    }
    return text;
}

// The console reads the moves of a dry run from these words, to carry out just those.
Result<PlanCommands::Outcome> withEachStep(Result<PlanCommands::Outcome> outcome)
{
    if (!outcome.ok() || !outcome->entry) return outcome;
    for (const PlanStep& step : outcome->entry->steps)
        if (outcome->entry->steps.size() > 1) outcome->text += "; " + namesOf({step});
    return outcome;
}

Status mayIsolate(const AssignmentState& assignment, const IsolateCommand& isolate)
{
    constexpr std::uint32_t kOverMax = 64;
    if (isolate.over > 1)
        FS_TRY_STATUS(traitsOfStages(assignment.stages).check(JobCommand::kSpreadKey));
    if (isolate.stage > assignment.stages)
        return Error{Errc::kInvalid, "isolate --stage " + std::to_string(isolate.stage)
                                         + ": no such stage: see `stages`"};
    if (isolate.over <= kOverMax) return {};
    return Error{Errc::kInvalid, "isolate: " + std::to_string(isolate.over)
                                     + " shards are too many for one key: use 1 to "
                                     + std::to_string(kOverMax)};
}

Error alreadyIsolated(const AssignmentState& assignment, std::size_t shards)
{
    const bool spreads = traitsOfStages(assignment.stages).supports(JobCommand::kSpreadKey);
    return {Errc::kInvalid,
            "isolate: the key's slot already has " + count(shards, "shard") + " to itself: "
                + (spreads ? "use a different --over to spread it over more or fewer shards"
                           : "move that shard instead")};
}

// Only the edge can hash the key of a stage, and it reports the slots of the hottest keys.
Result<std::uint32_t> slotToIsolate(const ControlView& view, const IsolateCommand& isolate)
{
    if (traitsOfStages(view.assignment.stages).recordsHaveKey)
        return slotOfHash(keyHash(isolate.key));
    std::set<std::uint32_t> stages;
    std::uint32_t slot = 0;
    std::uint32_t share = 0;
    for (const auto& [id, shard] : view.assignment.shards) {
        const EdgeShardReport& edge = view.edge.of(id);
        if (isolate.stage != 0 && isolate.stage != shard.stage) continue;
        if (!namesHottestKey(isolate.key, edge.hottestKey)) continue;
        stages.insert(shard.stage);
        if (edge.hottestSlotPpm < share) continue;
        share = edge.hottestSlotPpm;
        slot = edge.hottestSlot;
    }
    FS_TRY_STATUS(checkOneStage(isolate.key, stages));
    return slot;
}

}  // namespace

std::optional<Result<PlanCommands::Outcome>> PlanCommands::take(Instant now, const Command& command,
                                                                Effects& effects)
{
    using Taken = std::optional<Result<Outcome>>;
    return std::visit(
        Overloaded{
            [&](const MoveCommand& m) -> Taken { return move(m); },
            [&](const SplitCommand& m) -> Taken { return split(m); },
            [&](const MergeCommand& m) -> Taken { return merge(m); },
            [&](const IsolateCommand& m) -> Taken { return isolate(m); },
            [&](const DrainCommand& m) -> Taken { return drain(m.node); },
            [&](const CordonCommand& m) -> Taken { return cordon(m); },
            [&](const StandbyCommand& m) -> Taken { return standby(m); },
            [&](const RebalanceCommand&) -> Taken {
                return command.dryRun ? withEachStep(rebalance()) : rebalance();
            },
            [&](const RescaleCommand& m) -> Taken { return rescale(m.shards); },
            [&](const PlanCommand& m) -> Taken { return plan(m); },
            [&](const CancelCommand& m) -> Taken { return cancel(now, command, m, effects); },
            [&](const UndoCommand& m) -> Taken { return undo(now, command, m.plan, effects); },
            [](const auto&) -> Taken { return std::nullopt; },
        },
        command.body);
}

Status PlanCommands::knownNode(NodeId node) const
{
    if (node.value < view_.assignment.nodes) return {};
    return errorOf(ErrorReason::kNodeOutOfRange, {node.value, view_.assignment.nodes - 1});
}

Status PlanCommands::mayGet(NodeId node) const
{
    FS_TRY_STATUS(knownNode(node));
    if (view_.nodes.of(node).draining)
        return errorOf(ErrorReason::kNodeLeaving, {node.value});
    if (!ownership_.placement().isGone(node)) return {};
    return errorOf(ErrorReason::kNodeDown, {node.value});
}

Status PlanCommands::movable(const MoveCommand& move) const
{
    FS_TRY_STATUS(mayGet(move.to));
    for (const ShardId id : move.shards) {
        const ShardAssignment* owner = view_.owner(id);
        if (owner == nullptr)
            return errorOf(ErrorReason::kNoSuchShard, {id.value});
        const bool free = ownership_.activeMove(id) == nullptr && !view_.settingBack.contains(id)
                          && isSettled(view_.state, *owner);
        if (free) continue;
        return errorOf(ErrorReason::kShardBusy, {id.value});
    }
    return {};
}

Result<PlanCommands::Outcome> PlanCommands::move(const MoveCommand& move) const
{
    if (isRelease(move)) return Outcome{"the manual placements are released"};
    FS_TRY_STATUS(movable(move));
    Outcome outcome;
    std::vector<PlanStep> steps;
    // A shard that is named twice moves once: two moves of it would wait for each other.
    for (const ShardId id : std::set<ShardId>(move.shards.begin(), move.shards.end())) {
        const ShardAssignment& owner = *view_.owner(id);
        outcome.text += (outcome.text.empty() ? "" : "; ") + nameOf(id) + ": ";
        if (owner.node == move.to) {
            outcome.text += "it is already on " + nameOf(move.to);
            continue;
        }
        outcome.text += nameOf(owner.node) + " to " + nameOf(move.to) + ", replaying at most "
                        + std::to_string(view_.edge.of(id).bufferedRecords) + " records";
        steps.push_back({PlanStepKind::kMove, id, move.to});
    }
    if (steps.empty()) return outcome;
    // One plan, also of one shard: control may end before the shard has its new owner, and whoever
    // goes on finds the plan in the log.
    const bool one = steps.size() == 1;
    const std::string what = one ? nameOf(steps.front().shard) : count(steps.size(), "shard");
    Outcome plan = opened(std::move(steps), "move " + what + " to " + nameOf(move.to));
    if (one) plan.text = std::move(outcome.text);
    return plan;
}

PlanCommands::Outcome PlanCommands::reslot(AssignmentEntry entry, const PlanStep& step) const
{
    Outcome outcome{entry.reason, planner_.forecast({step}, ownership_.usualMove())};
    for (const ShardAssignment& shard : entry.shards)
        outcome.changed.push_back(shard.shard);
    entry.expectedMs = outcome.forecast.durationMs;
    entry.expectedPauseMs = outcome.forecast.pauseMs;
    outcome.entry = std::move(entry);
    return outcome;
}

Result<PlanCommands::Outcome> PlanCommands::split(SplitCommand split) const
{
    constexpr std::uint32_t kMostPpm = 700'000;
    FS_TRY(split.to, nodeFor(split.to));
    FS_TRY(AssignmentEntry entry, reshards_.split(split));
    const std::uint32_t hottest = view_.edge.of(split.shard).hottestSlotPpm;
    const bool hot = split.slots.empty() && hottest >= kMostPpm;
    Outcome outcome = reslot(std::move(entry),
                             {PlanStepKind::kSplit, split.shard, split.to, std::move(split.slots)});
    if (hot) {
        outcome.text += "; " + std::to_string(hottest / 10'000)
                        + " % of its load comes from one or a few keys and cannot be split";
        outcome.text += traitsOfStages(view_.assignment.stages).supports(JobCommand::kSpreadKey)
                            ? ": `isolate KEY --over 2` spreads a key over shards"
                            : ": `isolate KEY` gives a key its own shard";
    }
    return outcome;
}

Result<PlanCommands::Outcome> PlanCommands::merge(const MergeCommand& merge) const
{
    FS_TRY(AssignmentEntry entry, reshards_.merge(merge));
    const PlanStep step{PlanStepKind::kMerge, merge.shard, {}, {}, merge.ends};
    if (reshards_.areApart(merge)) return opened({step}, entry.reason);
    return reslot(std::move(entry), step);
}

Result<PlanCommands::Outcome> PlanCommands::isolate(const IsolateCommand& isolate) const
{
    FS_TRY_STATUS(mayIsolate(view_.assignment, isolate));
    FS_TRY(const std::uint32_t slot, slotToIsolate(view_, isolate));
    const std::vector<SlotRange> slots = {{slot, slot + 1}};
    std::vector<const ShardAssignment*> owners;
    for (const auto& [id, shard] : view_.assignment.shards)
        if (inSlots(shard, slot)) owners.push_back(&shard);
    if (owners.empty())
        return Error{Errc::kBusy, "isolate: the shard map is not known yet: try again in a moment"};
    const ShardId owner = owners.front()->shard;
    const std::size_t has = countOf(owners.front()->slots) > 1 ? 0 : owners.size();
    const std::string key = inQuotes(isolate.key);
    if (has == 0 && isolate.over <= 1) {
        Result<Outcome> outcome = split({owner, isolate.to, slots});
        if (outcome.ok()) {
            outcome->text = "isolate " + key + ": " + outcome->text;
            outcome->entry->reason = "isolate " + key + ": " + outcome->entry->reason;
        }
        return outcome;
    }
    const auto& open = view_.assignment.open;
    const bool underWay = std::any_of(open.begin(), open.end(), [&slots](const auto& plan) {
        return std::any_of(plan.second.left.begin(), plan.second.left.end(),
                           [&slots](const PlanStep& step) { return step.slots == slots; });
    });
    if (underWay)
        return Error{Errc::kBusy,
                     "isolate: the key is already being spread over shards: wait until that "
                     "finishes, or cancel it"};
    if (has == isolate.over) return alreadyIsolated(view_.assignment, has);
    if (has > isolate.over) {
        std::vector<PlanStep> merges;
        for (std::size_t i = isolate.over; i < has; ++i)
            merges.push_back({PlanStepKind::kMerge, owner, {}, {}, owners[i]->shard});
        return opened(std::move(merges),
                      "confine the records of " + key + " to " + count(isolate.over, "shard"));
    }
    if (wholeKeys_) {
        return Error{
            Errc::kUnsupported,
            "isolate --over: each shard would have only part of the key's result, which works only "
            "for aggregate without a sink: omit --over, or use aggregate without --sink"};
    }
    FS_TRY(NodeId to, nodeFor(isolate.to));
    FS_TRY_STATUS(mayReslot(view_.assignment));
    std::vector<PlanStep> steps;
    for (std::size_t shards = has; shards < isolate.over; ++shards) {
        steps.push_back({PlanStepKind::kSplit, owner, to, slots});
        to = nodeBehind(to);
    }
    return opened(std::move(steps),
                  "spread the records of " + key + " over " + count(isolate.over, "shard"));
}

Result<NodeId> PlanCommands::nodeFor(NodeId wanted) const
{
    if (wanted == kAnyNode) {
        if (const std::optional<NodeId> idlest = planner_.idlestNode()) return *idlest;
        wanted = NodeId{0};
    }
    FS_TRY_STATUS(mayGet(wanted));
    return wanted;
}

// The next one that may get shards.
NodeId PlanCommands::nodeBehind(NodeId node) const
{
    const std::uint32_t nodes = view_.assignment.nodes;
    for (std::uint32_t i = 1; i < nodes; ++i) {
        const NodeId next{(node.value + i) % nodes};
        if (!view_.assignment.cordoned.contains(next) && !ownership_.placement().isGone(next))
            return next;
    }
    return node;
}

PlanCommands::Outcome PlanCommands::opened(std::vector<PlanStep> steps, std::string reason) const
{
    Outcome outcome;
    outcome.forecast = planner_.forecast(steps, ownership_.usualMove());
    const std::string names = namesOf(steps);
    outcome.text = reason + (names == reason ? ", about " : ": " + names + ", about ")
                   + std::to_string(outcome.forecast.durationMs) + " ms";
    AssignmentEntry entry;
    entry.kind = AssignmentEntryKind::kPlanOpened;
    entry.reason = std::move(reason);
    entry.steps = std::move(steps);
    entry.expectedMs = outcome.forecast.durationMs;
    entry.expectedPauseMs = outcome.forecast.pauseMs;
    outcome.entry = std::move(entry);
    return outcome;
}

// What is on its way to the node would be on it when it has been drained.
Status PlanCommands::nothingComesTo(NodeId node) const
{
    const auto& shards = view_.assignment.shards;
    const bool moves = std::any_of(shards.begin(), shards.end(), [&](const auto& one) {
        const MoveCore* move = ownership_.activeMove(one.first);
        return move != nullptr && move->to() == node;
    });
    const auto& open = view_.assignment.open;
    const bool planned = std::any_of(open.begin(), open.end(), [&](const auto& one) {
        const std::vector<PlanStep>& left = one.second.left;
        return std::any_of(left.begin(), left.end(), [&](const PlanStep& step) {
            return step.kind != PlanStepKind::kMerge && step.to == node;
        });
    });
    if (!moves && !planned) return {};
    return errorOf(ErrorReason::kNodeReceiving, {node.value});
}

Result<PlanCommands::Outcome> PlanCommands::drain(NodeId node) const
{
    FS_TRY_STATUS(knownNode(node));
    FS_TRY(std::vector<PlanStep> steps, planner_.drain(node));
    FS_TRY_STATUS(nothingComesTo(node));
    if (steps.empty()) return cordon({node, false});
    Outcome outcome = opened(std::move(steps), "drain " + nameOf(node));
    outcome.entry->cordons = {node};
    return outcome;
}

Result<PlanCommands::Outcome> PlanCommands::cordon(const CordonCommand& cordon) const
{
    FS_TRY_STATUS(knownNode(cordon.node));
    const bool is = view_.assignment.cordoned.contains(cordon.node);
    Outcome outcome;
    outcome.text = nameOf(cordon.node)
                   + (cordon.lift ? " is uncordoned"
                                  : " is cordoned: it receives shards only by explicit moves");
    if (is != cordon.lift) return outcome;  // so already
    AssignmentEntry entry;
    entry.kind = AssignmentEntryKind::kCordoned;
    entry.reason = outcome.text;
    (cordon.lift ? entry.uncordons : entry.cordons) = {cordon.node};
    entry.index = view_.assignment.version + 1;
    FS_TRY_STATUS(checkEntry(view_.assignment, entry));
    outcome.entry = std::move(entry);
    return outcome;
}

Result<PlanCommands::Outcome> PlanCommands::standby(const StandbyCommand& standby) const
{
    const ShardAssignment* owner = view_.owner(standby.shard);
    if (owner == nullptr)
        return errorOf(ErrorReason::kNoSuchShard, {standby.shard.value});
    if (standby.standby == StandbyWish::kOn && view_.assignment.nodes < 2)
        return errorOf(ErrorReason::kNoNodeForStandby, {standby.shard.value});
    Outcome outcome;
    outcome.text = nameOf(standby.shard)
                   + (standby.standby == StandbyWish::kOn    ? ": standby on"
                      : standby.standby == StandbyWish::kOff ? ": standby off"
                                                             : ": standby follows --standby");
    if (owner->standby == standby.standby) return outcome;  // so already
    AssignmentEntry entry;
    entry.kind = AssignmentEntryKind::kStandby;
    entry.reason = outcome.text;
    entry.shards = {*owner};
    entry.shards.front().standby = standby.standby;
    outcome.entry = std::move(entry);
    return outcome;
}

Result<PlanCommands::Outcome> PlanCommands::rebalance() const
{
    std::vector<PlanStep> steps = planner_.rebalance();
    if (steps.empty()) return Outcome{"the uncordoned nodes are already balanced: no shard moves"};
    return opened(std::move(steps), "balance the nodes");
}

Result<PlanCommands::Outcome> PlanCommands::rescale(std::uint32_t shards) const
{
    if (!view_.assignment.open.empty()) {
        return Error{Errc::kBusy,
                     "rescale: plan " + std::to_string(view_.assignment.open.rbegin()->first)
                         + " is still changing shards: wait until it finishes, or cancel it"};
    }
    FS_TRY(std::vector<PlanStep> steps, planner_.rescale(shards));
    const std::string wanted =
        count(shards, "shard").append(traitsOfStages(view_.assignment.stages).shardCountSuffix);
    if (steps.empty()) return Outcome{"there are already " + wanted};
    FS_TRY_STATUS(mayReslot(view_.assignment));  // or the first step would end the plan
    return opened(std::move(steps), "rescale to " + wanted);
}

Result<PlanCommands::Outcome> PlanCommands::plan(const PlanCommand& plan) const
{
    for (const PlanStep& step : plan.steps) {
        if (step.kind != PlanStepKind::kMerge) FS_TRY_STATUS(mayGet(step.to));
        if (step.kind != PlanStepKind::kMove) FS_TRY_STATUS(mayReslot(view_.assignment));
        if (step.kind == PlanStepKind::kMerge && step.shard == step.ends)
            return Error{
                Errc::kInvalid,
                nameOf(step.shard)
                    + ": a shard cannot be merged with itself: specify two different shards"};
        for (const ShardId id : {step.shard, step.ends}) {
            const bool named = id != kNoShard || step.kind == PlanStepKind::kMerge;
            if (named && view_.owner(id) == nullptr)
                return errorOf(ErrorReason::kNoSuchShard, {id.value});
        }
        const ShardAssignment* shard = view_.owner(step.shard);
        if (shard == nullptr || step.kind == PlanStepKind::kMove) continue;
        FS_TRY_STATUS(step.kind == PlanStepKind::kSplit
                          ? maySplit(view_.assignment, *shard)
                          : mayMerge(*shard, *view_.owner(step.ends)));
    }
    if (plan.steps.empty()) return errorOf(ErrorReason::kEmptyPlan);
    return opened(plan.steps, namesOf(plan.steps));
}

Result<PlanCommands::Outcome> PlanCommands::cancel(Instant now, const Command& command,
                                                   const CancelCommand& cancel, Effects& effects)
{
    if (cancel.shard != kNoShard) {
        const MoveCore* move = ownership_.activeMove(cancel.shard);
        const bool early = move != nullptr && move->phase() == MovePhase::kFollowing;
        if (early && !command.dryRun) ownership_.cancelMoves(now, 0, cancel.shard, effects);
        if (early) return Outcome{nameOf(cancel.shard) + " stays where it is"};
        return errorOf(ErrorReason::kShardNotMoving, {cancel.shard.value});
    }
    const auto& open = view_.assignment.open;
    const auto found =
        cancel.plan == 0 && !open.empty() ? std::prev(open.end()) : open.find(cancel.plan);
    if (found == open.end()) {
        return errorOf(ErrorReason::kNoOpenPlan);
    }
    if (!command.dryRun) ownership_.cancelMoves(now, found->first, kNoShard, effects);
    const std::vector<PlanStep>& left = found->second.left;
    const auto late = static_cast<std::size_t>(
        std::count_if(left.begin(), left.end(), [this](const PlanStep& step) {
            const MoveCore* move = ownership_.activeMove(step.shard);
            return move != nullptr && move->phase() != MovePhase::kFollowing;
        }));
    Outcome outcome;
    outcome.text =
        "cancelled by " + command.actor + " with " + count(left.size(), "step") + " left";
    if (late > 0)
        outcome.text += ", of which " + std::to_string(late) + " can no longer be stopped";
    AssignmentEntry entry;
    entry.kind = AssignmentEntryKind::kPlanChanged;
    entry.group = found->first;
    entry.reason = outcome.text;
    outcome.entry = std::move(entry);
    return outcome;
}

Result<PlanCommands::Outcome> PlanCommands::undo(Instant now, const Command& command, LogIndex plan,
                                                 Effects& effects)
{
    FS_TRY(Undoing undoing, undoingOf(view_, plan));
    std::vector<PlanStep>& steps = undoing.steps;
    if (steps.size() == 1 && steps.front().kind != PlanStepKind::kMove) {
        Command back = command;
        back.body = commandOf(steps.front());
        Result<Outcome> outcome = *take(now, back, effects);
        if (outcome.ok()) outcome->entry->undoes = undoing.plan;
        return outcome;
    }
    for (const PlanStep& step : steps) {
        if (step.kind != PlanStepKind::kMerge && ownership_.placement().isGone(step.to))
            return mayGet(step.to).error();
    }
    std::vector<NodeId> uncordons;
    for (const PlanRecord& record : view_.assignment.plans) {
        if (record.index != undoing.plan) continue;
        for (const NodeId node : record.cordons)
            if (view_.assignment.cordoned.contains(node)) uncordons.push_back(node);
    }
    Outcome outcome = opened(std::move(steps), "undo plan " + std::to_string(undoing.plan));
    outcome.entry->undoes = undoing.plan;
    outcome.entry->uncordons = std::move(uncordons);
    return outcome;
}

}  // namespace foreshard
