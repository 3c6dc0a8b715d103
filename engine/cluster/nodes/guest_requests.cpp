#include "engine/cluster/nodes/guest_requests.h"

#include "engine/cluster/partition/coordinator/guest_core.h"
#include "engine/common/base/overloaded.h"
#include "engine/common/wire/partition_codec.h"
#include "engine/common/wire/senders.h"

namespace foreshard {
namespace {

constexpr Nanos kLookAtNodesEvery = 100ms;

void addTargets(const std::vector<PlanStep>& steps, std::vector<NodeId>& nodes)
{
    for (const PlanStep& step : steps)
        if (step.kind != PlanStepKind::kMerge) nodes.push_back(step.to);
}

// Without a number, the newest plan is the one that is most likely to be undone.
std::vector<NodeId> nodesBefore(const AssignmentState& assignment, LogIndex plan)
{
    if (plan == 0 && !assignment.plans.empty()) {
        const PlanRecord& newest = assignment.plans.back();
        plan = newest.group != 0 ? newest.group : newest.index;
    }
    std::vector<NodeId> nodes;
    for (const PlanRecord& record : assignment.plans) {
        if (record.index != plan && record.group != plan) continue;
        for (const ShardAssignment& shard : record.before)
            nodes.push_back(shard.node);
    }
    return nodes;
}

GuestWishes wishesOf(const CommandBody& body, const AssignmentState& assignment)
{
    GuestWishes wishes;
    std::visit(
        Overloaded{[&](const MoveCommand& m) { wishes.nodes = {m.to}; },
                   [&](const SplitCommand& m) { wishes.nodes = {m.to}; },
                   [&](const IsolateCommand& m) {
                       wishes.nodes = {m.to};
                       wishes.any = m.to == kAnyNode;
                   },
                   [&](const PlanCommand& m) { addTargets(m.steps, wishes.nodes); },
                   [&](const UndoCommand& m) { wishes.nodes = nodesBefore(assignment, m.plan); },
                   [&](const StandbyCommand& m) { wishes.standby = m.standby == StandbyWish::kOn; },
                   [](const auto&) {}},
        body);
    return wishes;
}

// In data format 3, a partition's only node was node 0, and scripts may name it.
SharedBytes withNodeZeroAs(NodeId home, const SharedBytes& bytes)
{
    Result<Message> message = decode(bytes);
    auto* const command = message.ok() ? std::get_if<Command>(&*message) : nullptr;
    if (command == nullptr) return bytes;
    const auto replace = [home](NodeId& node) {
        if (node == NodeId{}) node = home;
    };
    if (auto* const split = std::get_if<SplitCommand>(&command->body)) replace(split->to);
    if (auto* const isolate = std::get_if<IsolateCommand>(&command->body)) replace(isolate->to);
    if (auto* const plan = std::get_if<PlanCommand>(&command->body)) {
        for (PlanStep& step : plan->steps)
            if (step.kind != PlanStepKind::kMove) replace(step.to);
    }
    return encode(*command);
}

bool wantsStandby(const AssignmentState& assignment, StandbyFor setting)
{
    return std::ranges::any_of(assignment.shards, [setting](const auto& shard) {
        const StandbyWish wish = shard.second.standby;
        return wish == StandbyWish::kAuto ? setting != StandbyFor::kNone : wish == StandbyWish::kOn;
    });
}

// A handover would discard the checkpoint that follows a move, and would
// have to fetch the previous checkpoint from the repository to learn what the sink has confirmed.
bool awaitsCheckpoint(const ShardSnapshot& shard, WallMillis now)
{
    constexpr std::uint64_t kLargeBytes = 1U << 20U;
    constexpr WallMillis kAwaitedAgeMaxMs = 30'000;
    const CheckpointInfo& last = shard.lastCheckpoint;
    return shard.hasCheckpoint && last.epoch != shard.epoch && last.n < shard.applied
           && last.bytes >= kLargeBytes && std::abs(now - last.wallMs) < kAwaitedAgeMaxMs;
}

}  // namespace

GuestRequests::GuestRequests(const WorkerSeat& seat, PartitionEngine engine)
    : seat_(seat), engine_(std::move(engine))
{
}

void GuestRequests::onControl(std::function<void(ControlDriver&)> work)
{
    engine_.withControl(lifetime_.guard(std::move(work)));
}

void GuestRequests::assign(const PartitionAssignment& row)
{
    onControl([this, row](ControlDriver&) {
        row_ = row;
        if (row.isWarmingUp()) lookSoon();
    });
}

void GuestRequests::submit(const std::string& client, const SharedBytes& command)
{
    onControl([this, client, command](ControlDriver& control) {
        const Result<Message> message = decode(command);
        const auto* const asked = message.ok() ? std::get_if<Command>(&*message) : nullptr;
        GuestWishes wishes;
        if (asked != nullptr) wishes = wishesOf(asked->body, engine_.log->state().assignment);
        std::erase(wishes.nodes, seat_.self.node);
        std::erase(wishes.nodes, kAnyNode);
        if (isMet(wishes, {}) || held_.size() >= kHeldMax)
            return seat_.env.network.send(client, kOutsideDoor, command);
        const bool isRepeat = std::ranges::any_of(
            held_, [&](const Held& one) { return one.client == client && one.id == asked->id; });
        if (isRepeat) return;
        held_.push_back(
            {client, command, asked->id, std::move(wishes), seat_.env.strand.now() + kHeldAtMost});
        act(usageOf(control.snapshot()), row_.version);
    });
}

void GuestRequests::refused(const GuestWishes& unmet)
{
    onControl([this, unmet](ControlDriver&) {
        release([&unmet](const Held& one) {
            return (one.wishes.any && unmet.any) || (one.wishes.standby && unmet.standby)
                   || std::ranges::find_first_of(one.wishes.nodes, unmet.nodes)
                          != one.wishes.nodes.end();
        });
    });
}

GuestRequests::Usage GuestRequests::usageOf(const ClusterSnapshot& status)
{
    Usage usage;
    usage.isSettled = status.state == EngineState::kRunning;
    usage.balances = status.balance == BalanceMode::kAuto;
    for (const NodeSnapshot& node : status.nodes) {
        usage.inService.insert(node.id);
        if (node.state == NodeState::kUp) usage.up.insert(node.id);
    }
    double waiting = 0;
    for (const ShardSnapshot& shard : status.shards) {
        waiting += shard.waiting;
        usage.inUse.insert(shard.node);
        if (shard.hasStandby) usage.inUse.insert(shard.standby);
        const Ppm ahead = shard.ahead.empty() ? shard.predicted : shard.ahead.back().p50;
        usage.operatorLoad = std::min(kLoadMax, usage.operatorLoad + ahead);
        usage.isSettled = usage.isSettled && shard.state == ShardState::kLive;
        if (awaitsCheckpoint(shard, status.wallMs)) usage.unsaved.insert({shard.id, shard.epoch});
    }
    usage.saturated = usage.isSettled && status.flow.shardsBlocked == 0 && waiting > kOneNode;
    for (const MoveSnapshot& move : status.moves)
        if (!isOver(move.phase)) usage.inUse.insert(move.to);
    return usage;
}

void GuestRequests::observe(const ClusterSnapshot& status)
{
    onControl([this, usage = usageOf(status)](ControlDriver& control) {
        double outlook = 0;
        for (const auto& [id, shard] : engine_.log->state().assignment.shards)
            if (control.state() == EngineState::kRunning) outlook += control.loads().of(id).outlook;
        outlook_ = clampPpm(outlook);
        act(usage, std::exchange(observedVersion_, row_.version));
    });
}

void GuestRequests::lookSoon()
{
    if (std::exchange(looks_, true)) return;
    seat_.env.strand.postAfter(kLookAtNodesEvery, lifetime_.guard([this] {
        onControl([this](ControlDriver& control) {
            looks_ = false;
            act(usageOf(control.snapshot()), row_.version);
        });
    }));
}

void GuestRequests::act(const Usage& usage, LogIndex version)
{
    report(usage, version);
    const Instant now = seat_.env.strand.now();
    release([&](const Held& one) { return now >= one.until || isMet(one.wishes, usage); });
    const PartitionGuest* const target = row_.isWarmingUp() ? row_.guest(row_.target) : nullptr;
    if (target != nullptr && usage.isSettled && usage.unsaved.empty()
        && usage.up.contains(target->node) && !usage.inService.contains(seat_.self.node))
        seat_.services.send({target->machine, seat_.partition}, kHandOverService,
                            encodePartitionMessage({HandOver{row_.epoch}}));
    // The interval may be minutes long.
    for (const auto& shard : usage.unsaved)
        if (target != nullptr && usage.isSettled && hurried_.insert(shard).second)
            seat_.env.network.send(
                "worker", "control",
                encode(Command{.actor = "coordinator", .body = CheckpointCommand{shard.first}}));
    // Only the partition's own planner can split the shards that are too busy for one node.
    if (!usage.balances && std::ranges::any_of(row_.guests, &PartitionGuest::lent))
        seat_.env.network.send(
            "worker", "control",
            encode(Command{.actor = "coordinator", .body = BalanceCommand{BalanceMode::kAuto}}));
    if (target != nullptr || !held_.empty()) lookSoon();
}

bool GuestRequests::isMet(const GuestWishes& wishes, const Usage& usage) const
{
    const auto serves = [&](const PartitionGuest& guest) {
        return !guest.leaving && usage.up.contains(guest.node);
    };
    const auto isThere = [&](NodeId node) {
        const auto guest = std::ranges::find(row_.guests, node, &PartitionGuest::node);
        return guest != row_.guests.end() && serves(*guest);
    };
    return std::ranges::all_of(wishes.nodes, isThere)
           && ((!wishes.any && !wishes.standby) || std::ranges::any_of(row_.guests, serves));
}

void GuestRequests::release(const std::function<bool(const Held&)>& isDue)
{
    const bool hasNodeZero = std::ranges::count(row_.guests, NodeId{}, &PartitionGuest::node) > 0;
    for (Held& one : std::exchange(held_, {})) {
        if (isDue(one))
            seat_.env.network.send(
                one.client, kOutsideDoor,
                hasNodeZero ? one.command : withNodeZeroAs(seat_.self.node, one.command));
        else
            held_.push_back(std::move(one));
    }
}

void GuestRequests::report(const Usage& usage, LogIndex version) const
{
    const AssignmentState& assignment = engine_.log->state().assignment;
    GuestReport made{row_.epoch, version};
    made.inService.assign(usage.inService.begin(), usage.inService.end());
    made.inUse.assign(usage.inUse.begin(), usage.inUse.end());
    for (const auto& [index, plan] : assignment.open)
        addTargets(plan.left, made.inUse);
    made.operatorLoad = std::max(usage.operatorLoad, outlook_);
    made.saturated = usage.saturated;
    GuestWishes& wishes = made.wishes;
    wishes.standby = wantsStandby(assignment, engine_.standby);
    for (const Held& one : held_) {
        wishes.nodes.insert(wishes.nodes.end(), one.wishes.nodes.begin(), one.wishes.nodes.end());
        wishes.any = wishes.any || one.wishes.any;
        wishes.standby = wishes.standby || one.wishes.standby;
    }
    const bool isBusy = usage.saturated || made.operatorLoad > GuestCore::kCalm;
    if (!row_.guests.empty() || !isMet(wishes, {}) || isBusy)
        seat_.services.send({}, kGuestService, encodePartitionMessage({std::move(made)}));
}

}  // namespace foreshard
