#include "engine/cluster/partition/coordinator/guest_core.h"

#include <algorithm>

namespace foreshard {
namespace {

using Fitness = PartitionPlacement::Fitness;

constexpr Nanos kReportLasts = 3s;
constexpr Nanos kCalmLagMax = 3s;
// Beyond the capacity of its nodes, each second of waiting adds to a partition's lag.
constexpr Nanos kExcessLasts = 500ms;
constexpr double kNodeSizeMin = 0.05;

std::ptrdiff_t workingNodes(const PartitionAssignment& row)
{
    return 1 + std::ranges::count_if(row.guests, [](const PartitionGuest& guest) {
               return guest.lent && !guest.leaving;
           });
}

// The machine is lent, or its own partition needs others.
bool isTaken(const PartitionTable& table, const std::string& machine)
{
    return std::ranges::any_of(table.rows, [&machine](const PartitionAssignment& row) {
        const PartitionGuest* const guest = row.guest(machine);
        const bool borrows = std::ranges::any_of(row.guests, &PartitionGuest::lent);
        return (guest != nullptr && guest->lent) || (row.owner == machine && borrows);
    });
}

BalanceMode lendingMode(const CoordinatorView& view, const PartitionTable& table)
{
    return view.lends() ? BalanceMode::kAuto : table.balance;
}

std::string loadText(Ppm load) { return std::to_string(load / (kOneNode / 100)) + " %"; }

}  // namespace

GuestCore::GuestCore(const CoordinatorView& view)
    : view_(view), partitions_(view.table().rows.size())
{
}

PartitionGuest& GuestCore::invite(PartitionAssignment& row, const std::string& machine)
{
    partitions_[row.partition].usedAt[machine] = view_.now();
    auto guest = std::ranges::find(row.guests, machine, &PartitionGuest::machine);
    if (guest == row.guests.end()) {
        const Machine& host = view_.hosts().at(machine).machine;
        guest = row.guests.insert(guest, {machine, host.node, host.place});
    }
    guest->leaving = false;
    return *guest;
}

// A cordoned machine receives the shards that a command sends there, as a cordoned node does.
bool GuestCore::mayHost(const PartitionTable& draft, const std::string& machine) const
{
    return PartitionPlacement::fitness(view_, draft, machine) != Fitness::kUnavailable
           && std::ranges::count(draft.draining, machine) == 0;
}

bool GuestCore::inviteAny(PartitionTable& draft, PartitionAssignment& row, const Filter& passes)
{
    const auto fits = [&](const std::string& name) {
        return name != row.owner && passes(view_.hosts().at(name).machine);
    };
    const auto present = std::ranges::find_if(row.guests, [&](const PartitionGuest& guest) {
        return mayHost(draft, guest.machine) && fits(guest.machine);
    });
    const std::string machine =
        present != row.guests.end()
            ? present->machine
            : PartitionPlacement(view_, draft).leastLoadedOf(Fitness::kSuspect, fits);
    if (!machine.empty()) invite(row, machine);
    return !machine.empty();
}

bool GuestCore::inviteStandby(PartitionTable& draft, PartitionAssignment& row)
{
    const NodePlace& home = view_.hosts().at(row.owner).machine.place;
    const auto isOnOtherHost = [&home](const Machine& machine) {
        return home.host.empty() || machine.place.host != home.host;
    };
    const auto isInOtherZone = [&](const Machine& machine) {
        return isOnOtherHost(machine) && !machine.place.zone.empty()
               && machine.place.zone != home.zone;
    };
    return inviteAny(draft, row, isInOtherZone) || inviteAny(draft, row, isOnOtherHost);
}

GuestWishes GuestCore::heard(PartitionTable& draft, std::uint32_t partition,
                             const GuestReport& report)
{
    PartitionAssignment& row = draft.rows[partition];
    Partition& known = partitions_[partition];
    known.report = report;
    known.heard = view_.now();
    for (const PartitionGuest& guest : row.guests)
        if (std::ranges::count(report.inUse, guest.node) > 0)
            known.usedAt[guest.machine] = view_.now();
    GuestWishes refused;
    for (const NodeId node : report.wishes.nodes) {
        const auto host = std::ranges::find_if(view_.hosts(), [node](const auto& one) {
            return one.second.machine.is(MachineRole::kNode) && one.second.machine.node == node;
        });
        if (host == view_.hosts().end() || host->first == row.owner || !mayHost(draft, host->first))
            refused.nodes.push_back(node);
        else
            invite(row, host->first).lent = false;  // an operator's shards do not return
    }
    refused.any = report.wishes.any && !inviteAny(draft, row, [](const Machine&) { return true; });
    refused.standby = report.wishes.standby && !inviteStandby(draft, row);
    return refused;
}

void GuestCore::decide(PartitionTable& draft, PartitionAssignment& row, std::vector<Say>& events)
{
    release(draft, row);
    lend(draft, row, events);
    takeBack(draft, row, events);
}

bool GuestCore::isDrained(const PartitionAssignment& row, const PartitionGuest& guest) const
{
    const GuestReport& report = partitions_[row.partition].report;
    return guest.leaving && report.epoch == row.epoch && report.version >= row.version
           && std::ranges::count(report.inService, guest.node) == 0;
}

void GuestCore::release(const PartitionTable& draft, PartitionAssignment& row)
{
    Partition& known = partitions_[row.partition];
    const PartitionState state = view_.workerState(row.partition);
    const bool cannotDrain = state == PartitionState::kFailing || state == PartitionState::kDone;
    const bool isCommitted = row == view_.table().rows[row.partition];
    std::erase_if(row.guests, [&](const PartitionGuest& guest) {
        return view_.isLost(guest.machine) || (isCommitted && isDrained(row, guest))
               || (guest.leaving && cannotDrain);
    });
    for (PartitionGuest& guest : row.guests) {
        const bool isKept = guest.lent || guest.machine == row.target;
        const bool unused = !isKept && known.heard - known.usedAt[guest.machine] >= kUnusedFor;
        const CoordinatorView::Host& host = view_.hosts().at(guest.machine);
        if (unused || view_.isLeaving(host)
            || std::ranges::count(draft.draining, guest.machine) > 0)
            guest.leaving = true;
    }
    std::erase_if(known.usedAt,
                  [&row](const auto& one) { return row.guest(one.first) == nullptr; });
}

const GuestReport& GuestCore::currentReport(const PartitionAssignment& row) const
{
    static const GuestReport kNone;
    const Partition& known = partitions_[row.partition];
    const bool holds = known.report.epoch == row.epoch && view_.now() - known.heard < kReportLasts;
    return holds ? known.report : kNone;
}

void GuestCore::lend(PartitionTable& draft, PartitionAssignment& row, std::vector<Say>& events)
{
    Partition& known = partitions_[row.partition];
    const GuestReport& report = currentReport(row);
    const Ppm load = report.operatorLoad;
    const bool overloaded = report.saturated || load > kOverloaded * workingNodes(row);
    if (!overloaded || !row.target.empty() || lendingMode(view_, draft) == BalanceMode::kOff) {
        known.notOverloadedAt = view_.now();
        known.advised = known.advised && load > kCalm;
        return;
    }
    // A backlog says little about the load that follows it.
    const bool exceeds = !report.saturated && load > kOneNode * workingNodes(row);
    if (view_.now() - known.notOverloadedAt < (exceeds ? kExcessLasts : kOverloadLasts)) return;
    const PartitionPlacement placement(view_, draft);
    // Each processor is lent to one partition at a time, so that their planners cannot compete.
    const double busiest = placement.loadOf(row.owner) / 2;
    const std::string machine =
        placement.leastLoadedOf(Fitness::kHealthy, [&](const std::string& name) {
            return name != row.owner && !isTaken(draft, name) && placement.loadOf(name) < busiest;
        });
    if (machine.empty()) return;
    // The load of input that waits in the broker is unknown.
    const std::string need = "the operators of " + partitionName(row.partition)
                             + (report.saturated ? " are" : " are or will be") + " overloaded"
                             + (load > kOverloaded ? " at " + loadText(load) + " of a node" : "");
    if (lendingMode(view_, draft) == BalanceMode::kAuto) {
        const double perNode = load / static_cast<double>(kOneNode * workingNodes(row));
        known.nodeSize = report.saturated ? std::clamp(perNode, kNodeSizeMin, 1.0) : 1;
        invite(row, machine).lent = true;
        known.notOverloadedAt = known.notCalmAt = view_.now();
        events.push_back({EventSeverity::kInfo, EventCode::kMoveStarted,
                          need + ": its shards spread to " + machine});
    } else if (!std::exchange(known.advised, true)) {
        events.push_back({EventSeverity::kInfo, EventCode::kProposalOpened,
                          need + ": run `ctl balance auto` to spread its shards to " + machine});
    }
}

void GuestCore::takeBack(const PartitionTable& draft, PartitionAssignment& row,
                         std::vector<Say>& events)
{
    Partition& known = partitions_[row.partition];
    const std::ptrdiff_t others = workingNodes(row) - 1;
    const GuestReport& report = currentReport(row);
    // A report never says `saturated` while a shard moves, which takes long with a backlog.
    const ClusterSnapshot& summary = view_.partitions()[row.partition].summary;
    const bool lags = summary.partitions.front().lagMs >= kCalmLagMax / 1ms;
    const bool isCalm =
        !report.saturated && !lags
        && report.operatorLoad < known.nodeSize * static_cast<double>(kCalm * others);
    if (!isCalm || lendingMode(view_, draft) != BalanceMode::kAuto
        || view_.now() - known.heard >= kReportLasts) {
        known.notCalmAt = view_.now();
        return;
    }
    if (view_.now() - known.notCalmAt < kCalmLasts) return;
    known.notCalmAt = view_.now();
    const auto guest = std::ranges::find_if(row.guests, [&row](const PartitionGuest& one) {
        return one.lent && !one.leaving && one.machine != row.target;
    });
    if (guest == row.guests.end()) return;
    guest->leaving = true;
    events.push_back({EventSeverity::kInfo, EventCode::kMoveStarted,
                      "the load of " + partitionName(row.partition)
                          + " has fallen: its shards return from " + guest->machine});
}

}  // namespace foreshard
