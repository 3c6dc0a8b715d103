#include "engine/cluster/partition/capacity/machine_sizer.h"

#include "engine/cluster/membership/roster_core.h"

namespace foreshard {
namespace {

// A released machine normally removes itself.
constexpr Nanos kRemoveReleasedMachineAfter = 2s;

bool isRunning(const CoordinatorView::Host& host)
{
    return host.state == NodeState::kUp && !host.report.leaving;
}

}  // namespace

MachineSizer::MachineSizer(const CoordinatorView& view, Ordinal ordinal, Nanos timeout)
    : view_(view), ordinal_(std::move(ordinal)), timeout_(timeout), orders_(timeout)
{
}

MachineSizer::Steps MachineSizer::tick(Instant now, const Wish& wish,
                                       const std::optional<Status>& outcome, Effects& effects)
{
    provisioned_.clear();
    for (const auto& [name, host] : view_.hosts())
        if (const auto ordinal = ordinal_(host.machine)) provisioned_[*ordinal] = &host;
    const Target goal = target(wish);
    Steps steps;
    status_.starting = 0;
    if (wish.machines == 0) {
        orders_.suspend();
    } else {
        announce(now, effects);
        const ProvisionOrders::Demand demand = demandOf(goal);
        status_.starting = static_cast<std::uint32_t>(demand.missing.size());
        steps.scale = orders_.step(now, demand, outcome);
    }
    draining_ = goal.surplus;
    for (const std::string& name : draining_)
        steps.drain.push_back(view_.hosts().at(name).machine);
    steps.remove = stoppedMachines(now);
    report(wish, goal, effects);
    return steps;
}

bool MachineSizer::isCordoned(const Host& host) const
{
    return std::ranges::count(view_.table().cordoned, host.machine.name) > 0;
}

// A surplus machine counts, although this class has marked it as leaving.
bool MachineSizer::isLive(const Host& host) const
{
    return host.machine.is(MachineRole::kNode) && isRunning(host) && !isCordoned(host)
           && (ordinal_(host.machine) || !view_.isLeaving(host));
}

bool MachineSizer::hasWork(const Host& host) const
{
    if (view_.others.used.contains(host.machine.name)) return true;
    return std::ranges::any_of(view_.table().rows, [&name = host.machine.name](const auto& row) {
        return row.owner == name || row.target == name || row.guest(name) != nullptr;
    });
}

bool MachineSizer::isFilled(const Host& host) const
{
    const std::string& name = host.machine.name;
    const auto isArriving = [&](const PartitionAssignment& row) {
        return row.target == name
               || (row.owner == name
                   && view_.workerState(row.partition) == PartitionState::kStarting);
    };
    // Without a deployed job, this table assigns nothing.
    const bool onlyOthersRun =
        view_.table().rows.front().owner.empty() && !view_.others.used.empty();
    return isRunning(host) && (onlyOthersRun || std::ranges::count(view_.table().filled, name) > 0)
           && std::ranges::none_of(view_.table().rows, isArriving);
}

MachineSizer::Target MachineSizer::target(const Wish& wish) const
{
    Target goal{.limit = wish.limit};
    if (wish.machines == 0) return goal;
    std::uint32_t planned = 0;
    std::uint32_t live = 0;
    auto scaleMax = static_cast<std::uint32_t>(kMachinesMax);
    for (const auto& [name, host] : view_.hosts()) {
        if (isLive(host)) ++live;
        if (ordinal_(host.machine)) continue;
        --scaleMax;
        const bool starts = host.state == NodeState::kStarting && !isCordoned(host)
                            && host.machine.is(MachineRole::kNode);
        if (starts || isLive(host)) ++planned;
    }
    for (; planned < wish.machines && goal.scale < scaleMax; ++goal.scale) {
        const auto found = provisioned_.find(goal.scale);
        if (found == provisioned_.end() || !isCordoned(*found->second)) ++planned;
    }
    if (planned < wish.machines)
        goal.limit = "the provisioner is at its limit of " + std::to_string(scaleMax)
                     + " nodes: use larger machines";
    for (const auto& [ordinal, host] : provisioned_) {
        if (ordinal < goal.scale) break;
        if (isLive(*host)) {
            if (live <= wish.machines) break;  // stands in for a lower ordinal that is not up
            --live;
        }
        goal.surplus.insert(host->machine.name);
    }
    return goal;
}

ProvisionOrders::Demand MachineSizer::demandOf(const Target& target) const
{
    ProvisionOrders::Demand demand;
    demand.scale = target.scale;
    for (std::uint32_t ordinal = 0; ordinal < target.scale; ++ordinal)
        demand.missing.insert(ordinal);
    demand.absent = demand.missing;
    for (const auto& [ordinal, host] : provisioned_) {
        demand.absent.erase(ordinal);
        if (isRunning(*host)) demand.missing.erase(ordinal);
        if (ordinal < target.scale || host->state == NodeState::kDead) continue;
        const std::string& name = host->machine.name;
        // A machine that has only now become surplus may be receiving a partition.
        const bool isNew = isRunning(*host) && !draining_.contains(name);
        if (!target.surplus.contains(name) || isNew || hasWork(*host))
            demand.scale = std::max(demand.scale, ordinal + 1);
        else if (!orders_.isRequested(ordinal))
            demand.lingering.insert(ordinal);
    }
    return demand;
}

void MachineSizer::announce(Instant now, Effects& effects)
{
    for (const auto& [ordinal, host] : provisioned_) {
        const auto lead = isFilled(*host) ? orders_.delivered(now, ordinal) : std::nullopt;
        if (!lead) continue;
        effects.say(EventSeverity::kInfo, EventCode::kNodeJoined,
                    "machine " + host->machine.name + " has joined and is in service, "
                        + std::to_string(*lead / 1ms) + " ms after the request");
    }
}

std::vector<std::string> MachineSizer::stoppedMachines(Instant now)
{
    std::vector<std::string> due;
    const std::map<std::string, Instant> before = std::exchange(stoppedSince_, {});
    for (const auto& [ordinal, host] : provisioned_) {
        if (host->state != NodeState::kDead || hasWork(*host)) continue;
        const std::string& name = host->machine.name;
        const Instant since = before.contains(name) ? before.at(name) : now;
        const bool isDue =
            now - since >= (orders_.isReleased(ordinal) ? kRemoveReleasedMachineAfter : timeout_);
        stoppedSince_[name] = isDue ? now : since;
        if (isDue) due.push_back(name);
    }
    return due;
}

void MachineSizer::report(const Wish& wish, const Target& target, Effects& effects)
{
    status_.live = status_.draining = 0;
    for (const auto& [name, host] : view_.hosts()) {
        if (host.state != NodeState::kUp || !host.machine.is(MachineRole::kNode)) continue;
        if (isLive(host) && !target.surplus.contains(name))
            ++status_.live;
        else if (target.surplus.contains(name) || view_.isLeaving(host))
            ++status_.draining;
    }
    status_.lead = orders_.lead();
    status_.leadsMeasured = orders_.leadsMeasured();
    const std::string& problem = orders_.problem().empty() ? target.limit : orders_.problem();
    if (problem == status_.problem) return;
    status_.problem = problem;
    if (!problem.empty())
        effects.say(EventSeverity::kWarning, EventCode::kProvisionerProblem, problem);
    else if (wish.machines > 0)
        effects.say(EventSeverity::kInfo, EventCode::kProvisionerRecovered,
                    "the provisioner has recovered");
}

}  // namespace foreshard
