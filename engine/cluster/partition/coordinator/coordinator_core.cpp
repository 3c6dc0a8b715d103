#include "engine/cluster/partition/coordinator/coordinator_core.h"

#include "engine/common/base/error_catalog.h"
#include "engine/common/base/overloaded.h"
#include "engine/common/model/scaling/release_command.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr Nanos kMoveWaitMax = 4s;  // for the old worker; the partition log fences it anyway
constexpr Nanos kWarmUpWaitMax = 10min;
constexpr Nanos kSummaryOverdue = 3s;
constexpr std::uint32_t kTargetExitsMax = 2;
// More than the exits that one poison record causes.
constexpr std::uint32_t kExitsBeforeRelocation = 4;
constexpr Nanos kDiskPatience = 3s;
constexpr Nanos kBrokerPatience = 12s;  // longer than a broker's leader election
constexpr Nanos kFirstBackOff = 10s;
constexpr Nanos kBackOffMax = 10min;
constexpr Nanos kBalanceEvery = 1s;
constexpr Nanos kImbalanceLasts = 20s;
constexpr double kImbalanceMin = 0.25;
constexpr Epoch kPlausibleEpochMax{1ULL << 48U};

bool isListed(const std::vector<std::string>& names, const std::string& name)
{
    return std::ranges::find(names, name) != names.end();
}

void setListed(std::vector<std::string>& names, const std::string& name, bool listed)
{
    if (!listed) std::erase(names, name);
    if (listed && !isListed(names, name)) names.push_back(name);
}

void releasePins(PartitionTable& table)
{
    for (PartitionAssignment& row : table.rows)
        row.isPinned = false;
}

Error noOtherMachine() { return errorOf(ErrorReason::kNoMachineAvailable); }

Error notForCoordinator(const CommandBody& body)
{
    if (std::holds_alternative<StopCommand>(body))
        return {Errc::kInvalid, "a partitioned cluster stops with its machines: send each SIGTERM"};
    if (std::holds_alternative<MemberCommand>(body))
        return {Errc::kInvalid,
                "a cluster's members are its machines: use `cluster join` and `cluster leave`"};
    return errorOf(ErrorReason::kNeedsPartition);
}

}  // namespace

CoordinatorCore::CoordinatorCore(CoordinatorView& view, std::uint32_t awaitedMachines)
    : view_(view),
      wait_(view, awaitedMachines),
      draft_(view.table()),
      proposed_(draft_),
      timers_(draft_.rows.size())
{
}

CoordinatorCore::Fitness CoordinatorCore::fitness(const std::string& machine) const
{
    return PartitionPlacement::fitness(view_, draft_, machine);
}

void CoordinatorCore::decide(bool preparesGeneration)
{
    // The view describes the committed table, so the rules wait until the draft has caught up.
    if (!view_.isComplete() || !view_.hearsQuorum() || !isCommitted()) return;
    if (wait_.continues(view_, events_)) return;
    forgetAbsentMachines();
    overtakeEpochs();
    for (PartitionAssignment& row : draft_.rows) {
        if (view_.isLost(row.owner))
            failOver(row);
        else if (!row.target.empty())
            continueMove(row);
        else if (view_.isLeaving(view_.hosts().at(row.owner))
                 || isListed(draft_.draining, row.owner))
            evacuate(row);
        else
            relocateIfFailing(row);
        if (!view_.isLost(row.owner)) guests_.decide(draft_, row, events_);
    }
    if (preparesGeneration) return;
    fillNewMachines();
    balance();
}

void CoordinatorCore::forgetAbsentMachines()
{
    const auto removed = [this](const std::string& name) { return view_.host(name) == nullptr; };
    std::erase_if(draft_.cordoned, removed);
    std::erase_if(draft_.draining, removed);
    std::erase_if(draft_.filled, [this](const std::string& name) {
        return view_.isLost(name) || view_.isLeaving(view_.hosts().at(name))
               || isListed(draft_.draining, name);
    });
}

// A control log that was restored from a backup has older epochs than the partition logs.
void CoordinatorCore::overtakeEpochs()
{
    for (const auto& [name, host] : view_.hosts()) {
        if (!host.machine.is(MachineRole::kNode)) continue;
        for (const WorkerReport& worker : host.report.workers) {
            const Epoch used = std::max(worker.epoch, worker.fencedBy);
            if (worker.partition >= draft_.rows.size() || used > kPlausibleEpochMax) continue;
            Epoch& epoch = draft_.rows[worker.partition].epoch;
            if (used > epoch) epoch.value = used.value + 1;
        }
    }
}

void CoordinatorCore::failOver(PartitionAssignment& row)
{
    // A guest has a running worker, and may have standbys. A cordoned machine is better than none.
    const auto isGuest = [&row](const std::string& name) { return row.guest(name) != nullptr; };
    std::string to = fitness(row.target) != Fitness::kUnavailable
                         ? row.target
                         : placement().leastLoadedOf(Fitness::kHealthy, isGuest);
    if (to.empty()) to = placement().leastLoaded(Fitness::kCordoned);
    if (to.empty()) return;
    const std::string name = partitionName(row.partition);
    if (row.owner.empty()) {
        events_.push_back(
            {EventSeverity::kInfo, EventCode::kPartitionAssigned, name + " is assigned to " + to});
    } else {
        ++draft_.failovers;
        events_.push_back({EventSeverity::kWarning, EventCode::kPartitionFailover,
                           name + " fails over from " + row.owner + " to " + to});
    }
    row.isPinned = row.isPinned && to == row.target;
    assign(row, std::move(to));
}

void CoordinatorCore::continueMove(PartitionAssignment& row)
{
    if (fitness(row.target) == Fitness::kUnavailable || isListed(draft_.draining, row.target))
        return beginMove(row, row.owner, "the target is unavailable");
    if (row.live) return continueLiveMove(row);
    const AgentReport& report = view_.hosts().at(row.owner).report;
    const bool stopped =
        report.version >= row.version
        && std::ranges::count(report.workers, row.partition, &WorkerReport::partition) == 0;
    if (!stopped && view_.now() - timers_[row.partition].moveBegan < kMoveWaitMax) return;
    ++draft_.moves;
    assign(row, row.target);
}

void CoordinatorCore::continueLiveMove(PartitionAssignment& row)
{
    Nanos& began = timers_[row.partition].moveBegan;
    if (!row.isWarmingUp()) began = view_.now();
    // The owner stops, and the target restores the shards that it has not received.
    if (!canMoveLive(row.partition) || view_.now() - began > kWarmUpWaitMax) {
        row.live = false;
        began = view_.now();
        return;
    }
    if (row.isWarmingUp() || hasBudgetFor(row.partition)) guests_.invite(row, row.target);
    for (const WorkerReport& worker : view_.hosts().at(row.target).report.workers) {
        if (worker.partition != row.partition || worker.failures < kTargetExitsMax) continue;
        view_.suspect(row.target, kFirstBackOff);
        beginMove(row, row.owner, "the target's worker fails: " + worker.problem);
        events_.back().severity = EventSeverity::kWarning;
        return;
    }
}

bool CoordinatorCore::canMoveLive(std::uint32_t partition) const
{
    const CoordinatorView::Partition& known = view_.partitions()[partition];
    const PartitionState state = view_.workerState(partition);
    return known.worker.alive && !known.replaced
           && view_.now() - known.summarizedAt < view_.stretch(kSummaryOverdue)
           && (state == PartitionState::kRunning || state == PartitionState::kStarting);
}

bool CoordinatorCore::hasBudgetFor(std::uint32_t partition) const
{
    const auto isLarge = [this](std::uint32_t id) {
        return view_.partitions()[id].summary.partitions.front().stateBytes >= kLargeStateBytes;
    };
    std::size_t all = 0;
    std::size_t large = 0;
    for (const PartitionAssignment& row : draft_.rows) {
        if (!row.isWarmingUp()) continue;
        ++all;
        if (isLarge(row.partition)) ++large;
    }
    return all < kLiveMovesMax && (large < kLargeMovesMax || !isLarge(partition));
}

GuestWishes CoordinatorCore::heard(const ServicePeer& from, const GuestReport& report)
{
    if (from.partition >= draft_.rows.size() || view_.isLost(from.machine)) return {};
    const PartitionAssignment& row = draft_.rows[from.partition];
    if (row.owner != from.machine || row.epoch != report.epoch || !view_.isComplete()) return {};
    return guests_.heard(draft_, from.partition, report);
}

void CoordinatorCore::heard(const ServicePeer& from, const HandOver& ready)
{
    if (from.partition >= draft_.rows.size() || view_.isLost(from.machine)) return;
    PartitionAssignment& row = draft_.rows[from.partition];
    if (!row.isWarmingUp() || row.target != from.machine || row.epoch != ready.epoch) return;
    // The owner exits first. Its machine then reports where the log ends, so that the target does
    // not continue from a log whose tail the broker has just lost.
    row.live = false;
    timers_[row.partition].moveBegan = view_.now();
}

void CoordinatorCore::evacuate(PartitionAssignment& row)
{
    const std::string to = placement().leastLoaded(Fitness::kSuspect, row.owner);
    if (!to.empty()) beginMove(row, to, "the machine is being drained");
}

void CoordinatorCore::relocateIfFailing(PartitionAssignment& row)
{
    const CoordinatorView::Partition& partition = view_.partitions()[row.partition];
    Timers& timers = timers_[row.partition];
    const Nanos now = view_.now();
    if (!partition.failingSince || now < timers.relocated + timers.backOff) return;
    const ProblemCode code = partition.summary.source.problemCode;
    const bool disk = code == ProblemCode::kDiskFull || code == ProblemCode::kDiskLow;
    if (partition.worker.failures < kExitsBeforeRelocation
        && now - *partition.failingSince < (disk ? kDiskPatience : view_.stretch(kBrokerPatience)))
        return;
    // If the broker is down, every machine is suspect and nothing moves.
    const std::string to = placement().leastLoaded(Fitness::kHealthy, row.owner);
    if (to.empty()) return;
    const bool again = now - timers.relocated < 2 * timers.backOff + kBrokerPatience;
    timers.backOff = std::clamp(again ? 2 * timers.backOff : 0ns, kFirstBackOff, kBackOffMax);
    timers.relocated = now;
    view_.suspect(row.owner, 2 * timers.backOff);
    beginMove(row, to, view_.describe(row.partition).problem);
    events_.back().severity = EventSeverity::kWarning;
}

void CoordinatorCore::fillNewMachines()
{
    const bool restores = std::ranges::any_of(draft_.rows, [this](const PartitionAssignment& row) {
        return view_.workerState(row.partition) == PartitionState::kStarting;
    });
    std::vector<std::string> fresh;
    for (const auto& [name, host] : view_.hosts()) {
        // A machine that has returned from a failure would interrupt the restores that it caused.
        const bool waits = restores && host.suspectUntil != 0ns;
        if (!waits && !isListed(draft_.filled, name) && fitness(name) == Fitness::kHealthy)
            fresh.push_back(name);
    }
    // In turns, so that machines that arrive together do not take from each other.
    for (bool moved = true; std::exchange(moved, false);) {
        for (const std::string& name : fresh) {
            const auto next = placement().shareFor(name);
            if (next)
                beginMove(draft_.rows[next->partition], name, "the machine receives its share");
            moved = moved || next;
        }
    }
    draft_.filled.insert(draft_.filled.end(), fresh.begin(), fresh.end());
}

void CoordinatorCore::balance()
{
    const Nanos now = view_.now();
    if (now < nextBalance_) return;
    nextBalance_ = now + kBalanceEvery;
    const bool steady = std::ranges::all_of(draft_.rows, [this](const PartitionAssignment& row) {
        return view_.describe(row.partition).state == PartitionState::kRunning;
    });
    const auto next = steady && draft_.balance != BalanceMode::kOff
                          ? placement().bestMove(Fitness::kHealthy)
                          : std::nullopt;
    if (!next || next->imbalance < kImbalanceMin) {
        balancedAt_ = now;
        advised_ = false;
        return;
    }
    if (now - balancedAt_ < kImbalanceLasts) return;
    if (draft_.balance == BalanceMode::kAuto) {
        beginMove(draft_.rows[next->partition], next->to, "the forecast load is uneven");
        draft_.rows[next->partition].isBalanced = true;
        return;
    }
    if (std::exchange(advised_, true)) return;
    events_.push_back({EventSeverity::kInfo, EventCode::kProposalOpened,
                       "the forecast load is uneven: run `ctl rebalance`"});
}

std::string CoordinatorCore::moveText(std::uint32_t partition, const std::string& to) const
{
    const std::string& owner = draft_.rows[partition].owner;
    return partitionName(partition) + (to == owner ? " stays on " : " moves from " + owner + " to ")
           + to;
}

void CoordinatorCore::beginMove(PartitionAssignment& row, const std::string& to,
                                const std::string& reason)
{
    const bool cancels = to == row.owner;
    events_.push_back({EventSeverity::kInfo,
                       cancels ? EventCode::kMoveCancelled : EventCode::kMoveStarted,
                       moveText(row.partition, to) + ": " + reason});
    if (row.target.empty()) {
        timers_[row.partition].moveBegan = view_.now();
        row.live = canMoveLive(row.partition)
                   && view_.workerState(row.partition) == PartitionState::kRunning;
    }
    // The previous target returns the shards that it has received.
    for (PartitionGuest& guest : row.guests)
        guest.leaving = guest.leaving || guest.machine == row.target;
    balancedAt_ = view_.now();
    row.isPinned = row.isBalanced = false;
    row.live = row.live && !cancels;
    row.target = cancels ? std::string() : to;
}

void CoordinatorCore::assign(PartitionAssignment& row, std::string owner)
{
    row.owner = std::move(owner);
    row.target.clear();
    row.live = false;
    std::erase_if(row.guests, [&row](const auto& guest) { return guest.machine == row.owner; });
    ++row.epoch.value;
    balancedAt_ = view_.now();
}

std::optional<CoordinatorCore::Change> CoordinatorCore::takeChange()
{
    if (draft_ == proposed_ && events_.empty()) return std::nullopt;
    ++draft_.version;
    draft_.logEnds = view_.logEnds();
    for (PartitionAssignment& row : draft_.rows)
        if (row != proposed_.rows[row.partition]) row.version = draft_.version;
    proposed_ = draft_;
    return Change{draft_, std::exchange(events_, {})};
}

bool CoordinatorCore::isDrained(const std::string& machine) const
{
    const auto uses = [&machine](const PartitionAssignment& row) {
        return row.owner == machine || row.guest(machine) != nullptr;
    };
    return std::ranges::none_of(view_.table().rows, uses)
           || (view_.isComplete() && placement().leastLoaded(Fitness::kSuspect, machine).empty());
}

Result<std::string> CoordinatorCore::execute(const Command& command)
{
    if (command.expectVersion != 0 && command.expectVersion != draft_.version)
        return errorOf(ErrorReason::kPartitionTableChanged);
    CoordinatorCore trial = *this;
    CoordinatorCore& core = command.dryRun ? trial : *this;
    using Text = Result<std::string>;
    if (isRelease(command.body)) {
        releasePins(core.draft_);
        return Text("the manual placements are released");
    }
    return std::visit(
        Overloaded{[&](const MovePartitionCommand& m) { return core.move(m); },
                   [&](const DrainCommand& m) { return core.cordon(m.node, false, true); },
                   [&](const CordonCommand& m) { return core.cordon(m.node, m.lift, false); },
                   [&](const RebalanceCommand&) { return Text(core.rebalance()); },
                   [&](const BalanceCommand& m) {
                       core.draft_.balance = m.mode;
                       return Text(std::string("planner: ") + nameOf(m.mode));
                   },
                   [&](const auto&) { return Text(notForCoordinator(command.body)); }},
        command.body);
}

Result<std::string> CoordinatorCore::move(const MovePartitionCommand& command)
{
    if (command.partition >= draft_.rows.size())
        return Error{Errc::kNotFound,
                     partitionName(command.partition) + ": no such partition: see `partitions`"};
    PartitionAssignment& row = draft_.rows[command.partition];
    const std::string to = command.machine.empty()
                               ? placement().leastLoaded(Fitness::kSuspect, row.owner)
                               : command.machine;
    if (to.empty()) return noOtherMachine();
    if (view_.host(to) == nullptr) return errorOf(ErrorReason::kNoSuchMachine);
    if (fitness(to) == Fitness::kUnavailable)
        return errorOf(ErrorReason::kMachineUnavailable, {to});
    if (isListed(draft_.draining, to)) return errorOf(ErrorReason::kMachineDrained, {to});
    if (to != destinationOf(row)) beginMove(row, to, "requested by an operator");
    row.isPinned = true;
    return moveText(row.partition, to);
}

Result<std::string> CoordinatorCore::cordon(NodeId node, bool lift, bool drain)
{
    const auto host = std::ranges::find_if(view_.hosts(), [node](const auto& one) {
        return one.second.machine.is(MachineRole::kNode) && one.second.machine.node == node;
    });
    if (host == view_.hosts().end()) return errorOf(ErrorReason::kNoSuchNode, {node.value});
    const std::string& name = host->first;
    if (drain && placement().leastLoaded(Fitness::kSuspect, name).empty()) return noOtherMachine();
    setListed(draft_.cordoned, name, !lift);
    if (drain || lift) setListed(draft_.draining, name, drain);
    if (drain) return "machine " + name + " is being drained";
    return "machine " + name + (lift ? " is uncordoned" : " is cordoned");
}

std::string CoordinatorCore::rebalance()
{
    const std::vector<PartitionAssignment> before = draft_.rows;
    releasePins(draft_);  // only for choosing the moves
    for (std::size_t step = 0; step < before.size(); ++step) {
        const auto next = placement().bestMove(Fitness::kSuspect);
        if (!next) break;
        draft_.rows[next->partition].target = next->to;
    }
    std::string text;
    for (const PartitionAssignment& planned : std::exchange(draft_.rows, before)) {
        const std::string& to = destinationOf(planned);
        if (to == destinationOf(before[planned.partition])) continue;
        beginMove(draft_.rows[planned.partition], to, "requested by an operator");
        text.append(text.empty() ? "" : "; ").append(moveText(planned.partition, to));
    }
    return text.empty() ? "the partitions are already balanced" : text;
}

}  // namespace foreshard
