#include "engine/storage/control_log/assignment_core.h"

#include "engine/common/base/error_catalog.h"
#include "engine/storage/control_log/slot_ranges.h"
#include "engine/common/model/slot_cover.h"
#include "engine/common/model/stage_slots.h"

#include <algorithm>
#include <set>
#include <utility>

namespace foreshard {
namespace {

// `nodes`: how many there are behind the entry.
Status checkOwner(const AssignmentState& state, const ShardAssignment& change, std::uint32_t nodes)
{
    const auto it = state.shards.find(change.shard);
    if (it == state.shards.end()) {
        return errorOf(ErrorReason::kNoSuchShard, {change.shard.value});
    }
    if (change.epoch <= it->second.epoch) {
        return errorOf(ErrorReason::kShardMoved, {change.shard.value, it->second.epoch.value});
    }
    if (change.node.value >= nodes) {
        return errorOf(ErrorReason::kNodeOutOfRange, {change.node.value, nodes - 1});
    }
    return {};
}

Status checkBegins(const AssignmentState& state, const ShardAssignment& begins)
{
    if (begins.shard != nextShard(state) || !state.shards.contains(begins.parent.shard)) {
        return Error{
            Errc::kStale,
            nameOf(begins.shard)
                + " cannot be created: the shard map has changed: review the change and try again"};
    }
    if (begins.node.value < state.nodes) return {};
    return errorOf(ErrorReason::kNodeOutOfRange, {begins.node.value, state.nodes - 1});
}

// The entry's shards only exchange slots, none of which is shared, so no other shard is affected.
bool exchangesSlots(const AssignmentState& state, const AssignmentEntry& entry)
{
    std::vector<SlotRange> before;
    std::vector<SlotRange> after;
    for (const ShardAssignment& change : entry.shards) {
        after.insert(after.end(), change.slots.begin(), change.slots.end());
        const auto known = state.shards.find(change.shard);
        if (known == state.shards.end()) continue;
        if (countOf(known->second.slots) == 1) return false;
        before = slotUnion(before, known->second.slots);
    }
    return countOf(after) == countOf(before) && slotUnion(after) == before;
}

// Every slot must have an owner behind the entry, and may have several that have nothing else.
Status checkSlots(const AssignmentState& state, const AssignmentEntry& entry)
{
    std::set<ShardId> changed;
    std::vector<const ShardAssignment*> shards;
    for (const ShardAssignment& change : entry.shards) {
        changed.insert(change.shard);
        shards.push_back(&change);
        for (const SlotRange& range : change.slots)
            if (range.last > kSlotCount)
                return Error{Errc::kInvalid,
                             nameOf(change.shard) + " would have more slots than exist"};
    }
    if (exchangesSlots(state, entry)) return {};
    for (const auto& [id, shard] : state.shards)
        if (!changed.contains(id)) shards.push_back(&shard);
    const std::optional<SlotFault> fault = slotFault(shards);
    if (!fault) return {};
    return Error{
        Errc::kInvalid,
        fault->first == nullptr
            ? std::string("the shard map would have a slot with no shard")
            : "several shards share one slot round-robin: merge them with each other first"};
}

Error tooManyOpen()
{
    return errorOf(ErrorReason::kTooManyPlans, {kOpenPlansMax});
}

// A change that stands alone, and has more steps behind it: a plan of its own.
bool opensItself(const AssignmentEntry& entry)
{
    return entry.kind == AssignmentEntryKind::kReslot && entry.group == 0 && !entry.steps.empty();
}

Status checkStages(const AssignmentState& state, const AssignmentEntry& entry)
{
    if (state.stages == 0) return {};
    for (const ShardAssignment& change : entry.shards)
        FS_TRY_STATUS(mayMerge(entry.shards.front(), change));
    for (const ShardAssignment& change : entry.shards) {
        FS_TRY_STATUS(maySplit(state, change));
        if (change.shared.empty() || change.into.there()) continue;
        return errorOf(ErrorReason::kSlotNotShareable, {change.shard.value});
    }
    return {};
}

Status checkReslot(const AssignmentState& state, const AssignmentEntry& entry)
{
    FS_TRY_STATUS(mayReslot(state));
    FS_TRY_STATUS(checkStages(state, entry));
    if (opensItself(entry) && state.open.size() >= kOpenPlansMax) return tooManyOpen();
    for (const ShardAssignment& change : entry.shards) {
        const bool begins = !state.shards.contains(change.shard);
        FS_TRY_STATUS(begins ? checkBegins(state, change) : checkOwner(state, change, state.nodes));
    }
    return checkSlots(state, entry);
}

Status checkEnded(const AssignmentState& state, const ShardAssignment& ended)
{
    const auto it = state.shards.find(ended.shard);
    if (it != state.shards.end() && it->second.into.there()) return {};
    return Error{Errc::kStale, nameOf(ended.shard) + " is not being merged into another shard"};
}

Status checkCordons(const AssignmentState& state, const AssignmentEntry& entry)
{
    std::set<NodeId> cordoned = state.cordoned;
    for (const NodeId node : entry.uncordons)
        cordoned.erase(node);
    for (const NodeId node : entry.cordons) {
        if (node.value >= state.nodes) {
            return errorOf(ErrorReason::kNodeOutOfRange, {node.value, state.nodes - 1});
        }
        cordoned.insert(node);
    }
    if (entry.cordons.empty() || cordoned.size() < state.nodes) return {};
    return errorOf(ErrorReason::kLastNode);
}

Status checkPlan(const AssignmentState& state, const AssignmentEntry& entry)
{
    if (entry.kind == AssignmentEntryKind::kPlanChanged) {
        if (state.open.contains(entry.group)) return {};
        return errorOf(ErrorReason::kPlanFinished, {entry.group});
    }
    if (entry.steps.empty() || entry.steps.size() > kPlanStepsMax) {
        return Error{Errc::kInvalid, "start a plan: it must have 1 to "
                                         + std::to_string(kPlanStepsMax) + " steps, not "
                                         + std::to_string(entry.steps.size())
                                         + ": divide it into smaller plans"};
    }
    if (state.open.size() < kOpenPlansMax) return checkCordons(state, entry);
    return tooManyOpen();
}

bool isStep(const PlanStep& step, const AssignmentEntry& entry)
{
    const ShardAssignment& first = entry.shards.front();
    if (entry.kind == AssignmentEntryKind::kAssign)
        return step.kind == PlanStepKind::kMove && step.shard == first.shard
               && step.to == first.node;
    if (entry.kind != AssignmentEntryKind::kReslot || step.kind == PlanStepKind::kMove)
        return false;
    // A slot that is to be shared may have left the shard that the plan names, and that may have
    // another number since.
    return step.shard == first.shard || (!first.shared.empty() && step.slots == first.shared)
           || (!step.slots.empty() && step.slots == entry.shards.back().slots);
}

// The entry was a step of an open plan, which ends with its last one; what it leads to comes next.
void endStep(AssignmentState& state, const AssignmentEntry& entry)
{
    const auto open = state.open.find(entry.group);
    if (open == state.open.end() || entry.shards.empty()) return;
    std::vector<PlanStep>& left = open->second.left;
    const auto step = std::find_if(left.begin(), left.end(),
                                   [&entry](const PlanStep& one) { return isStep(one, entry); });
    if (step != left.end()) {
        left.insert(left.erase(step), entry.steps.begin(), entry.steps.end());
        open->second.steps += static_cast<std::uint32_t>(entry.steps.size());
    }
    if (left.empty()) state.open.erase(open);
}

// Forgets the oldest plans, each with all its steps, but none that is under way.
void forgetOld(AssignmentState& state)
{
    std::vector<PlanRecord>& plans = state.plans;
    const auto isPlan = [](const PlanRecord& one) { return one.group == 0 || one.heads(); };
    auto many = static_cast<std::size_t>(std::count_if(plans.begin(), plans.end(), isPlan));
    for (std::size_t i = 0; i < plans.size() && many > PlanRecord::kKept;) {
        const LogIndex group = plans[i].group;
        if (!isPlan(plans[i]) || state.open.contains(group)) {
            ++i;
            continue;
        }
        --many;
        if (group == 0)
            plans.erase(plans.begin() + static_cast<std::ptrdiff_t>(i));
        else
            std::erase_if(plans, [group](const PlanRecord& one) { return one.group == group; });
    }
}

// Moves, splits and merges; what recoveries and starts do is nobody's plan.
void remember(AssignmentState& state, const AssignmentEntry& entry)
{
    const bool opens = entry.kind == AssignmentEntryKind::kPlanOpened;
    const bool moves = entry.kind == AssignmentEntryKind::kAssign && entry.plan.value != 0;
    if (!moves && !opens && entry.kind != AssignmentEntryKind::kReslot) return;
    PlanRecord record{entry.index, entry.actor, entry.reason, entry.wallMs, {}, entry.shards};
    record.group = opens || opensItself(entry) ? entry.index : entry.group;
    record.expectedMs = entry.expectedMs;
    record.expectedPauseMs = entry.expectedPauseMs;
    record.undoes = entry.undoes;
    for (const NodeId node : entry.cordons)
        if (!state.cordoned.contains(node)) record.cordons.push_back(node);
    for (const ShardAssignment& change : entry.shards) {
        const auto known = state.shards.find(change.shard);
        if (known != state.shards.end()) record.before.push_back(known->second);
    }
    state.plans.push_back(std::move(record));
    forgetOld(state);
}

void changePlan(AssignmentState& state, const AssignmentEntry& entry)
{
    if (!entry.steps.empty()) {
        state.open.at(entry.group).left = entry.steps;
        return;
    }
    state.open.erase(entry.group);
    for (PlanRecord& plan : state.plans) {
        if (plan.index == entry.group) plan.outcome = entry.reason;
    }
}

void changeCordons(AssignmentState& state, const AssignmentEntry& entry)
{
    for (const NodeId node : entry.uncordons)
        state.cordoned.erase(node);
    state.cordoned.insert(entry.cordons.begin(), entry.cordons.end());
}

void applyBootstrap(AssignmentState& state, const AssignmentEntry& entry)
{
    state.routing = entry.routing;
    state.policy = entry.policy;
    state.balance = entry.balance;
    state.nodes = entry.nodes;
    for (const ShardAssignment& shard : entry.shards) {
        state.shards[shard.shard] = shard;
        state.stages = std::max(state.stages, shard.stage);
    }
}

void addStage(AssignmentEntry& entry, std::uint32_t stage, SlotRange slots, std::uint32_t wanted)
{
    const std::uint32_t length = slots.last - slots.first;
    const std::uint32_t shards = std::min(wanted, length);
    const auto firstSlotOf = [&](std::uint64_t i) {
        return slots.first + static_cast<std::uint32_t>(i * length / shards);
    };
    for (std::uint32_t i = 0; i < shards; ++i) {
        ShardAssignment shard;
        shard.shard = ShardId{static_cast<std::uint32_t>(entry.shards.size())};
        shard.slots = {{firstSlotOf(i), firstSlotOf(i + 1)}};
        shard.node = NodeId{shard.shard.value % entry.nodes};
        shard.box = BoxId{shard.node.value};
        shard.epoch = Epoch{1};
        shard.stage = stage;
        entry.shards.push_back(shard);
    }
}

}  // namespace

ShardId nextShard(const AssignmentState& state)
{
    const auto behind = [](const std::map<ShardId, ShardAssignment>& shards) {
        return shards.empty() ? 0 : shards.rbegin()->first.value + 1;
    };
    return ShardId{std::max(behind(state.shards), behind(state.ended))};
}

Status mayReslot(const AssignmentState& state)
{
    if (state.routing == RoutingMode::kKeyed) return {};
    return errorOf(ErrorReason::kRoutedByClass);
}

Status maySplit(const AssignmentState& state, const ShardAssignment& shard)
{
    if (!state.logsSource(shard)) return {};
    return errorOf(ErrorReason::kSourceShard, {shard.shard.value});
}

Status mayMerge(const ShardAssignment& stays, const ShardAssignment& ends)
{
    if (stays.stage == ends.stage) return {};
    return errorOf(ErrorReason::kMergeAcrossStages,
                   {stays.shard.value, ends.shard.value, stays.stage, ends.stage});
}

AssignmentEntry makeBootstrap(std::uint32_t nodes, std::uint32_t shards, RoutingMode routing,
                              IntervalPolicySetting policy, std::uint32_t stages)
{
    FS_CHECK(nodes > 0 && shards > 0 && shards <= kSlotCount);
    AssignmentEntry entry;
    entry.kind = AssignmentEntryKind::kBootstrap;
    entry.routing = routing;
    entry.policy = policy;
    entry.nodes = nodes;
    entry.actor = "start";
    entry.reason = "first start of this data directory";
    for (std::uint32_t stage = 0; stage <= stages; ++stage)
        addStage(entry, stage, slotsOfStage(stage, stages), stages > 0 && stage == 0 ? 1 : shards);
    return entry;
}

void spreadOver(std::uint32_t nodes, const std::set<NodeId>& cordoned,
                std::vector<ShardAssignment>& shards)
{
    std::vector<NodeId> open;
    for (NodeId node{0}; node.value < nodes; ++node.value)
        if (!cordoned.contains(node)) open.push_back(node);
    if (open.empty()) return spreadOver(nodes, {}, shards);
    std::vector<std::size_t> room(nodes);
    for (std::size_t i = 0; i < shards.size(); ++i)
        ++room[open[i % open.size()].value];
    std::vector<ShardAssignment*> others;
    for (ShardAssignment& shard : shards) {
        const bool stays = shard.node.value < nodes && room[shard.node.value] > 0;
        if (stays)
            --room[shard.node.value];
        else
            others.push_back(&shard);
    }
    std::uint32_t node = 0;
    for (ShardAssignment* shard : others) {
        while (room[node] == 0)
            ++node;
        --room[node];
        shard->node = NodeId{node};
        shard->box = BoxId{node};
    }
}

Status checkEntry(const AssignmentState& state, const AssignmentEntry& entry)
{
    if (entry.index != state.version + 1) {
        return Error{Errc::kStale, "assignment entry " + std::to_string(entry.index)
                                       + " does not follow version "
                                       + std::to_string(state.version)};
    }
    if (entry.kind == AssignmentEntryKind::kBootstrap && !state.shards.empty()) {
        return Error{Errc::kInvalid, "the shard map already exists"};
    }
    if (entry.kind == AssignmentEntryKind::kAssign) {
        const std::uint32_t nodes = entry.nodes == 0 ? state.nodes : entry.nodes;
        for (const ShardAssignment& change : entry.shards)
            FS_TRY_STATUS(checkOwner(state, change, nodes));
    }
    if (entry.kind == AssignmentEntryKind::kReslot) return checkReslot(state, entry);
    if (entry.kind == AssignmentEntryKind::kPlanOpened
        || entry.kind == AssignmentEntryKind::kPlanChanged)
        return checkPlan(state, entry);
    if (entry.kind == AssignmentEntryKind::kCordoned) return checkCordons(state, entry);
    if (entry.kind == AssignmentEntryKind::kEnded) {
        for (const ShardAssignment& ended : entry.shards)
            FS_TRY_STATUS(checkEnded(state, ended));
    }
    if (entry.kind == AssignmentEntryKind::kInterval
        || entry.kind == AssignmentEntryKind::kStandby) {
        for (const ShardAssignment& change : entry.shards) {
            if (!state.shards.contains(change.shard)) {
                return errorOf(ErrorReason::kNoSuchShard, {change.shard.value});
            }
        }
    }
    return {};
}

void applyEntry(AssignmentState& state, const AssignmentEntry& entry)
{
    FS_CHECK(checkEntry(state, entry).ok());
    state.version = entry.index;
    remember(state, entry);
    switch (entry.kind) {
        case AssignmentEntryKind::kBootstrap:
            applyBootstrap(state, entry);
            break;
        case AssignmentEntryKind::kAssign:
            if (entry.nodes != 0) state.nodes = entry.nodes;
            std::erase_if(state.cordoned,
                          [&state](NodeId node) { return node.value >= state.nodes; });
            for (const ShardAssignment& change : entry.shards) {
                ShardAssignment& shard = state.shards[change.shard];
                shard.node = change.node;
                shard.box = change.box;
                shard.epoch = change.epoch;
            }
            break;
        case AssignmentEntryKind::kInterval:
            for (const ShardAssignment& change : entry.shards)
                state.shards[change.shard].intervalOverrideMs = change.intervalOverrideMs;
            break;
        case AssignmentEntryKind::kStandby:
            for (const ShardAssignment& change : entry.shards)
                state.shards[change.shard].standby = change.standby;
            break;
        case AssignmentEntryKind::kPolicy:
            state.policy = entry.policy;
            break;
        case AssignmentEntryKind::kBalance:
            state.balance = entry.balance;
            break;
        case AssignmentEntryKind::kReslot:
            for (const ShardAssignment& change : entry.shards) {
                ShardAssignment& shard = state.shards[change.shard];
                const ShardAssignment before = std::exchange(shard, change);
                shard.intervalOverrideMs = before.intervalOverrideMs;
                shard.standby = before.standby;
            }
            if (opensItself(entry)) {
                const auto steps = static_cast<std::uint32_t>(1 + entry.steps.size());
                state.open[entry.index] = {entry.index, steps, entry.steps};
            }
            break;
        case AssignmentEntryKind::kEnded:
            for (const ShardAssignment& ended : entry.shards)
                state.ended.insert(state.shards.extract(ended.shard));
            break;
        case AssignmentEntryKind::kPlanOpened:
            state.open[entry.index] = {entry.index, static_cast<std::uint32_t>(entry.steps.size()),
                                       entry.steps};
            changeCordons(state, entry);
            break;
        case AssignmentEntryKind::kPlanChanged:
            changePlan(state, entry);
            break;
        case AssignmentEntryKind::kCordoned:
            changeCordons(state, entry);
            break;
        case AssignmentEntryKind::kMoveStarted:
        case AssignmentEntryKind::kMoveFinished:
            break;
    }
    if (entry.group != 0) endStep(state, entry);
}

}  // namespace foreshard
