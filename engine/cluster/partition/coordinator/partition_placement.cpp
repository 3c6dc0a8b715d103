#include "engine/cluster/partition/coordinator/partition_placement.h"

#include <algorithm>
#include <tuple>

namespace foreshard {
namespace {

// Added to each forecast, so that nearly idle partitions are spread by their number.
constexpr double kWorkerOverhead = kOneNode * 0.02;
// Of the moved load. Without this margin, noise would move a partition back and forth.
constexpr double kGainMin = 0.25;

}  // namespace

PartitionPlacement::PartitionPlacement(const CoordinatorView& view, const PartitionTable& table)
{
    double sum = 0;
    double known = 0;
    for (const CoordinatorView::Partition& partition : view.partitions()) {
        sum += partition.forecast.value_or(0);
        known += partition.forecast ? 1 : 0;
    }
    for (const auto& [name, host] : view.hosts())
        machines_[name].fitness = fitness(view, table, name);
    const double mean = sum / std::max(known, 1.0);
    for (const PartitionAssignment& row : table.rows) {
        weights_.push_back(kWorkerOverhead
                           + view.partitions()[row.partition].forecast.value_or(mean));
        Candidate& machine = machines_[destinationOf(row)];
        machine.load += weights_.back();
        ++machine.partitions;
        if (!row.isPinned) machine.movable.push_back(row.partition);
        for (const PartitionGuest& guest : row.guests) {
            const NodeSnapshot* const node = view.guestNode(row.partition, guest.node);
            if (node != nullptr && guest.machine != row.target)
                machines_[guest.machine].load += node->predicted;
        }
    }
    for (auto& [name, machine] : machines_) {
        if (machine.load > 0) own_[name] = {machine.load, machine.partitions};
        const auto other = view.others.shares.find(name);
        if (other == view.others.shares.end()) continue;
        machine.load += other->second.load;
        machine.partitions += other->second.partitions;
    }
}

PartitionPlacement::Fitness PartitionPlacement::fitness(const CoordinatorView& view,
                                                        const PartitionTable& table,
                                                        const std::string& machine)
{
    if (view.isLost(machine)) return Fitness::kUnavailable;
    const CoordinatorView::Host& host = view.hosts().at(machine);
    if (host.state != NodeState::kUp || view.isLeaving(host)) return Fitness::kUnavailable;
    if (std::ranges::count(table.cordoned, machine) > 0
        || std::ranges::count(view.others.cordoned, machine) > 0)
        return Fitness::kCordoned;
    return view.now() < host.suspectUntil ? Fitness::kSuspect : Fitness::kHealthy;
}

std::string PartitionPlacement::leastLoaded(Fitness worst, const std::string& except) const
{
    return leastLoadedOf(worst, [&except](const std::string& name) { return name != except; });
}

std::string PartitionPlacement::leastLoadedOf(
    Fitness worst, const std::function<bool(const std::string&)>& passes) const
{
    std::string chosen;
    const Candidate* best = nullptr;
    for (const auto& [name, one] : machines_) {
        if (one.fitness > worst || !passes(name)) continue;
        if (best != nullptr
            && std::tie(best->fitness, best->load) <= std::tie(one.fitness, one.load))
            continue;
        best = &one;
        chosen = name;
    }
    return chosen;
}

double PartitionPlacement::gain(std::uint32_t partition, const Candidate& from,
                                const Candidate& to) const
{
    return std::min(weights_[partition], from.load - to.load - weights_[partition]);
}

std::optional<PartitionPlacement::Move> PartitionPlacement::shareFor(
    const std::string& machine) const
{
    const Candidate& to = machines_.at(machine);
    const Candidate* from = &to;
    for (const auto& [name, one] : machines_) {
        const bool fuller =
            std::pair(one.partitions, one.load) > std::pair(from->partitions, from->load);
        if (one.fitness <= Fitness::kSuspect && fuller && !one.movable.empty()) from = &one;
    }
    if (from->partitions <= to.partitions + 1 || from->movable.empty()) return std::nullopt;
    const auto gainOf = [&](std::uint32_t id) { return gain(id, *from, to); };
    return Move{std::ranges::max(from->movable, {}, gainOf), machine};
}

std::optional<PartitionPlacement::Move> PartitionPlacement::bestMove(Fitness worst) const
{
    const auto lightest = std::ranges::min_element(machines_, {}, [worst](const auto& one) {
        return std::pair(one.second.fitness > worst, one.second.load);
    });
    if (lightest == machines_.end() || lightest->second.fitness > worst) return std::nullopt;
    const Candidate& to = lightest->second;
    std::optional<Move> best;
    std::pair<double, double> rank;  // the busiest machine first
    for (const auto& [name, from] : machines_) {
        if (from.fitness > Fitness::kSuspect) continue;
        for (const std::uint32_t id : from.movable) {
            const std::pair next(from.load, gain(id, from, to));
            if (next.second < kGainMin * weights_[id] || next <= rank) continue;
            rank = next;
            best = Move{id, lightest->first, 1 - to.load / from.load};
        }
    }
    return best;
}

}  // namespace foreshard
