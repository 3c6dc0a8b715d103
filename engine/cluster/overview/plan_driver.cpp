#include "engine/cluster/overview/plan_driver.h"

#include "engine/cluster/partition/coordinator/cluster_numbers.h"
#include "engine/common/base/error_catalog.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/scaling/release_command.h"
#include "engine/control/plans/plan_core.h"
#include "engine/control/view/command_reply.h"

#include <algorithm>
#include <set>

namespace foreshard {
namespace {

// The sender of later phases. The coordinator has authorized the plan as a whole.
constexpr char kPlanClient[] = "peer:plans";
constexpr Nanos kTableCommitsWithin = 6s;
constexpr Nanos kPhasePatience = 60s;
constexpr Nanos kPhaseRetryEvery = 500ms;
constexpr std::uint32_t kHandOverMs = 400;
constexpr std::uint32_t kWarmUpMs = 2000;
constexpr std::uint64_t kMovedBytesPerMs = 40'000;

std::string countedNoun(std::size_t count, const std::string& noun)
{
    return std::to_string(count) + ' ' + noun + (count == 1 ? "" : "s");
}

// Empty: the command starts no plan in a partition.
std::string shardReason(const CommandBody& body)
{
    if (isRelease(body)) return {};
    if (const auto* move = std::get_if<MoveCommand>(&body))
        return "move " + countedNoun(move->shards.size(), "shard") + " to " + nameOf(move->to);
    if (const auto* rescale = std::get_if<RescaleCommand>(&body))
        return "rescale each partition to " + countedNoun(rescale->shards, "shard");
    if (const auto* isolate = std::get_if<IsolateCommand>(&body))
        return "isolate '" + printable(isolate->key.substr(0, 40)) + "'";
    const auto* plan = std::get_if<PlanCommand>(&body);
    if (plan == nullptr || plan->steps.empty()) return {};
    return "change " + countedNoun(plan->steps.size(), "shard");
}

std::string partitionReason(const std::vector<PlannedPartitionMove>& moves)
{
    if (moves.size() > 1) return "move " + countedNoun(moves.size(), "partition");
    return "move " + partitionName(moves.front().partition) + " to " + nameOf(moves.front().to);
}

// Whatever a partition has accepted is not sent again.
void noteMembers(PlanPhase& phase, const PartitionReplies& replies)
{
    for (const auto& entry : replies) {
        const std::uint32_t id = entry.first;
        if (!entry.second.ok) continue;
        if (entry.second.plan != 0) phase.members.push_back(numberInCluster(id, entry.second.plan));
        std::erase_if(phase.steps, [id](auto& step) { return partitionOfShard(step.shard) == id; });
        std::erase_if(phase.reverts, [id](auto plan) { return plan / kNumbersPerPartition == id; });
    }
}

template <class Body>
void addPlanRoute(CommandRoutes& routes, LogIndex plan)
{
    routes.emplace(static_cast<std::uint32_t>(plan / kNumbersPerPartition),
                   Body{plan % kNumbersPerPartition});
}

Result<Command> moveCommand(const ClusterSnapshot& status, std::uint32_t partition, NodeId to)
{
    std::string machine = machineOfNode(status, to);
    if (machine.empty()) return errorOf(ErrorReason::kNoSuchNode, {to.value});
    return Command{.body = MovePartitionCommand{partition, std::move(machine)}};
}

bool isHeadingThere(const PlannedPartitionMove& move, const ClusterSnapshot& status)
{
    if (move.partition >= status.partitions.size()) return false;
    const PartitionSnapshot& row = status.partitions[move.partition];
    return nodeOfMachine(status, row.target.empty() ? row.owner : row.target) == move.to;
}

}  // namespace

PlanDriver::PlanDriver(const CoordinatorPort& port, CommandRelay& relay, JournalStore& store)
    : port_(port), relay_(relay), store_(store), plans_(store.journal().plans)
{
}

bool PlanDriver::hasOpenPlan() const { return std::ranges::any_of(plans_, &ClusterPlan::isOpen); }

void PlanDriver::recordBalancing()
{
    for (const PartitionAssignment& row : port_.view.table().rows) {
        const CoordinatorView::Host* const from = port_.view.host(row.owner);
        const CoordinatorView::Host* const to = port_.view.host(row.target);
        if (!row.isBalanced || from == nullptr || to == nullptr) continue;
        // Only one such move runs at a time. A cancellation reaches the table a moment later.
        const auto isItsPlan = [now = port_.env.strand.wallNow()](const ClusterPlan& plan) {
            const WallMillis endedAgo = now - plan.head.wallMs - plan.head.tookMs;
            return plan.head.actor == kPlannerActor
                   && (plan.isOpen() || endedAgo * 1ms < kTableCommitsWithin);
        };
        if (std::ranges::any_of(plans_, isItsPlan)) return;
        Request request{kPlanClient, {.actor = kPlannerActor, .body = {}}};
        request.partitions = {{{row.partition, from->machine.node, to->machine.node}}, true};
        request.reason = partitionReason(request.partitions.moves);
        add(request, {request.partitions});
        store_.write();
    }
}

ClusterPlan* PlanDriver::find(LogIndex number)
{
    const auto found = std::ranges::find(plans_, number, [](auto& one) { return one.head.index; });
    return found == plans_.end() ? nullptr : &*found;
}

PlanDriver::Progress& PlanDriver::progressOf(const ClusterPlan& plan)
{
    return progress_.try_emplace(plan.head.index, Progress{port_.view.now()}).first->second;
}

Result<bool> PlanDriver::take(const std::string& client, const Command& command,
                              const ClusterSnapshot& status)
{
    ClusterPlan* const plan = find(planNamedBy(command.body, status));
    Request request{client, command};
    if (plan == nullptr) return begin(std::move(request), status);
    request.reason = "undo plan " + std::to_string(plan->head.index);
    FS_TRY_STATUS(std::holds_alternative<UndoCommand>(command.body)
                      ? undo(request, *plan, status).during(request.reason)
                      : cancel(request, *plan, status));
    return true;
}

Status PlanDriver::checkRoom() const
{
    const auto open = std::ranges::count_if(plans_, &ClusterPlan::isOpen);
    if (static_cast<std::size_t>(open) < kOpenPlansMax) return {};
    return Error{Errc::kBusy, "too many plans are in progress: wait for one, or cancel it"};
}

Result<bool> PlanDriver::begin(Request request, const ClusterSnapshot& status)
{
    CommandBody body = request.command.body;
    if (const auto* plan = std::get_if<ClusterPlanCommand>(&request.command.body)) {
        body = PlanCommand{plan->steps};
        for (const PartitionStep& step : plan->partitions)
            FS_TRY_STATUS(addMove(request, step, status));
    }
    request.reason = shardReason(body);
    CommandRoutes routes;
    if (!request.reason.empty()) {
        FS_TRY(routes, routeCommand(body, status));
    }
    const std::vector<PlannedPartitionMove>& moves = request.partitions.moves;
    if (moves.empty() && routes.size() <= 1) return false;
    FS_TRY_STATUS(checkRoom());
    if (!moves.empty()) request.reason += (routes.empty() ? "" : "; ") + partitionReason(moves);
    if (routes.empty()) {
        begun(request, {});
        return true;
    }
    FS_TRY_STATUS(relay_.ask(request.client, request.command, routes,
                             std::bind_front(&PlanDriver::begun, this, request)));
    return true;
}

Status PlanDriver::addMove(Request& request, const PartitionStep& step,
                           const ClusterSnapshot& status) const
{
    FS_TRY(Command trial, moveCommand(status, step.partition, step.to));
    trial.dryRun = true;
    FS_TRY_STATUS(port_.execute(trial));
    const PartitionSnapshot& row = status.partitions.at(step.partition);
    std::vector<PlannedPartitionMove>& moves = request.partitions.moves;
    const std::string name = partitionName(row.id);
    if (!row.target.empty())
        return Error{Errc::kBusy, name + " is already moving: wait until that finishes"};
    const NodeId from = nodeOfMachine(status, row.owner);
    if (from == step.to)
        return Error{Errc::kInvalid, name + " is already there: choose another machine"};
    if (std::ranges::count(moves, row.id, &PlannedPartitionMove::partition) > 0)
        return Error{Errc::kInvalid, name + " is named twice: remove one of its steps"};
    moves.push_back({row.id, from, step.to});
    PlanForecast& forecast = request.forecast;
    forecast.bytes += row.stateBytes;
    forecast.pauseMs = std::max(forecast.pauseMs, static_cast<std::uint32_t>(row.movePauseMs));
    forecast.durationMs = kWarmUpMs + static_cast<std::uint32_t>(forecast.bytes / kMovedBytesPerMs);
    return {};
}

void PlanDriver::begun(const Request& request, const PartitionReplies& replies)
{
    CommandReply total = replies.empty() ? CommandReply{} : combineReplies(replies);
    const std::vector<PlannedPartitionMove>& moves = request.partitions.moves;
    const bool isDry = request.command.dryRun;
    if (total.ok && !moves.empty()) total.message = (isDry ? "dry run: " : "") + request.reason;
    if (isDry) {
        total.forecast.steps += static_cast<std::uint32_t>(moves.size());
        total.forecast.bytes += request.forecast.bytes;
        total.forecast.durationMs += request.forecast.durationMs;
        total.forecast.pauseMs = std::max(total.forecast.pauseMs, request.forecast.pauseMs);
        for (const PlannedPartitionMove& move : moves)
            total.partitions.push_back({move.partition, move.to});
        return reply(request, std::move(total));
    }
    std::vector<PlanPhase> phases(1);
    noteMembers(phases.front(), replies);
    if (phases.front().members.empty()) phases.clear();
    if (total.ok && !moves.empty()) phases.push_back(request.partitions);
    if (!phases.empty()) {
        ClusterPlan& plan = add(request, std::move(phases));
        if (!total.ok) plan.head.outcome = "stopped: " + total.message;
        total.plan = plan.head.index;
    }
    reply(request, std::move(total));
}

ClusterPlan& PlanDriver::add(const Request& request, std::vector<PlanPhase> phases)
{
    const LogIndex number = plans_.empty() ? kFirstClusterPlan : plans_.back().head.index + 1;
    const auto oldest = std::ranges::find_if_not(plans_, &ClusterPlan::isOpen);
    if (plans_.size() >= CommandJournal::kKept && oldest != plans_.end()) plans_.erase(oldest);
    plans_.push_back({{number, request.command.actor, request.reason, port_.env.strand.wallNow()},
                      std::move(phases)});
    return plans_.back();
}

void PlanDriver::reply(const Request& request, CommandReply reply)
{
    reply.id = request.command.id;
    reply.version = port_.view.table().version;
    const auto send = [this, to = request.client, reply] { port_.clients.send(to, reply); };
    request.command.dryRun ? send() : store_.write(send);
}

Status PlanDriver::undo(const Request& request, const ClusterPlan& plan,
                        const ClusterSnapshot& status)
{
    if (std::string why = describePlan(plan, status, known_).obstacle; !why.empty())
        return Error{plan.isOpen() ? Errc::kBusy : Errc::kStale, std::move(why)};
    const auto undoesIt = [&](const ClusterPlan& one) {
        return one.isOpen() && one.head.undoes && one.head.index > plan.head.index;
    };
    if (std::ranges::any_of(plans_, undoesIt))
        return Error{Errc::kBusy, "another undo is in progress: wait until it finishes"};
    FS_TRY_STATUS(checkRoom());
    const bool isDry = request.command.dryRun;
    if (!isDry) add(request, inversePhases(plan, known_)).head.undoes = true;
    reply(request, accepted({}, request.command, (isDry ? "dry run: " : "") + request.reason));
    return {};
}

Status PlanDriver::cancel(const Request& request, ClusterPlan& plan, const ClusterSnapshot& status)
{
    if (!plan.isOpen()) return errorOf(ErrorReason::kNoOpenPlan);
    const std::string text = "cancelled by " + request.command.actor;
    if (request.command.dryRun) {
        reply(request, accepted({}, request.command, "dry run: " + text));
        return {};
    }
    PlanPhase& phase = plan.phases[plan.current];
    for (const LogIndex member : phase.members) {
        CommandRoutes route;
        addPlanRoute<CancelCommand>(route, member);
        // A member that has finished refuses, and one that is unreachable can be undone later.
        static_cast<void>(relay_.ask(request.client, request.command, route, [](const auto&) {}));
    }
    std::erase_if(phase.moves, [&](const PlannedPartitionMove& move) {
        if (!phase.hasBegun || move.partition >= status.partitions.size()) return true;
        const std::string& owner = status.partitions[move.partition].owner;
        return nodeOfMachine(status, owner) != move.to
               && port_.execute({.body = MovePartitionCommand{move.partition, owner}}).ok();
    });
    stopPlan(plan, text);
    plan.head.tookMs = port_.env.strand.wallNow() - plan.head.wallMs;
    progress_.erase(plan.head.index);
    reply(request, accepted({}, request.command, text));
    return {};
}

void PlanDriver::advance(const ClusterSnapshot& status)
{
    for (ClusterPlan& plan : plans_) {
        if (!plan.isOpen()) continue;
        const Result<bool> isOver = plan.phases[plan.current].moves.empty()
                                        ? changeShards(plan, status)
                                        : movePartitions(plan, status);
        if (!isOver.ok()) stop(plan, isOver.error());
        if (!isOver.ok() || !*isOver) continue;
        ++plan.current;
        plan.head.tookMs = port_.env.strand.wallNow() - plan.head.wallMs;
        progress_.erase(plan.head.index);
        store_.write();
    }
}

void PlanDriver::stop(ClusterPlan& plan, const Error& error)
{
    stopPlan(plan, "stopped: " + error.message);
    progress_.erase(plan.head.index);
    port_.note({EventSeverity::kWarning, EventCode::kMoveCancelled,
                "plan " + std::to_string(plan.head.index) + ": " + plan.head.outcome});
    store_.write();
}

Result<bool> PlanDriver::movePartitions(ClusterPlan& plan, const ClusterSnapshot& status)
{
    PlanPhase& phase = plan.phases[plan.current];
    const Nanos age = port_.view.now() - progressOf(plan).since;
    if (!std::exchange(phase.hasBegun, true)) {
        for (PlannedPartitionMove& move : std::exchange(phase.moves, {})) {
            FS_TRY(const Command command, moveCommand(status, move.partition, move.to));
            FS_TRY_STATUS(port_.execute(command));
            for (const ShardSnapshot& shard : status.shards)
                if (partitionOfShard(shard.id) == move.partition && shard.node == move.to)
                    move.guests.push_back(shard.id);
            phase.moves.push_back(std::move(move));
        }
        store_.write();
    }
    const auto strays = [&](const auto& move) { return !isHeadingThere(move, status); };
    const auto stray = std::ranges::find_if(phase.moves, strays);
    if (stray == phase.moves.end() || age < kTableCommitsWithin)
        return std::ranges::all_of(phase.moves, [&](auto& one) { return hasArrived(one, status); });
    const std::string name = partitionName(stray->partition);
    std::erase_if(phase.moves, strays);
    return Error{Errc::kUnavailable, name + " did not reach its target: the events have the cause"};
}

Result<bool> PlanDriver::changeShards(ClusterPlan& plan, const ClusterSnapshot& status)
{
    const PlanPhase& phase = plan.phases[plan.current];
    Progress& progress = progressOf(plan);
    const Nanos now = port_.view.now();
    const bool isLate = now - progress.since > kPhasePatience;
    if (progress.awaitsReplies || now < progress.retryAt) return false;
    CommandRoutes routes;
    if (!phase.steps.empty()) {
        FS_TRY(routes, routeCommand(PlanCommand{phase.steps}, status));
    }
    for (const LogIndex revert : phase.reverts)
        addPlanRoute<UndoCommand>(routes, revert);
    if (!routes.empty()) {
        const Status asked =
            relay_.ask(kPlanClient, {.actor = plan.head.actor, .body = {}}, routes,
                       std::bind_front(&PlanDriver::sent, this, plan.head.index, plan.current));
        if (!asked.ok() && isLate) return asked.error();
        progress.awaitsReplies = asked.ok();
        progress.retryAt = now + kPhaseRetryEvery;
        return false;
    }
    for (const LogIndex member : phase.members) {
        const auto found = known_.find(member);
        if (found == known_.end() ? !isLate : found->second.left > 0) return false;
        if (found != known_.end() && plan.head.outcome.empty())
            plan.head.outcome = found->second.outcome;
    }
    return true;
}

void PlanDriver::sent(LogIndex number, std::size_t phase, const PartitionReplies& replies)
{
    ClusterPlan* const plan = find(number);
    if (plan == nullptr) return;
    noteMembers(plan->phases[phase], replies);
    if (!plan->isOpen()) return store_.write();
    Progress& progress = progressOf(*plan);
    progress.awaitsReplies = false;
    const CommandReply total = combineReplies(replies);
    const bool mayPass = (total.code == Errc::kBusy || total.code == Errc::kUnavailable)
                         && port_.view.now() - progress.since < kPhasePatience;
    if (total.ok || mayPass) return store_.write();
    stop(*plan, total.error());
}

void PlanDriver::complete(ClusterSnapshot& status)
{
    for (PartitionSnapshot& row : status.partitions)
        if (row.state == PartitionState::kRunning)
            row.movePauseMs = kHandOverMs + status.movePauseMs;
    known_.clear();
    for (const PlanSnapshot& plan : status.plans)
        known_[plan.index] = plan;
    std::set<LogIndex> members;
    for (const ClusterPlan& plan : plans_) {
        for (const PlanPhase& phase : plan.phases)
            members.insert(phase.members.begin(), phase.members.end());
        status.plans.push_back(describePlan(plan, status, known_));
    }
    // The node pool follows the coordinator, and would repeat a drain that was undone.
    std::erase_if(status.plans, [&members](const PlanSnapshot& plan) {
        return members.contains(plan.index)
               || (plan.actor == kPoolActor && !plan.reason.starts_with("fill"));
    });
    std::ranges::stable_sort(status.plans, {}, &PlanSnapshot::wallMs);
}

}  // namespace foreshard
