#pragma once
// PartitionPlacement chooses machines for partitions by forecast load. It assumes machines of equal
// size, and counts a moving partition at its target. Pure; valid until the table changes.
#include "engine/cluster/partition/coordinator/coordinator_view.h"

namespace foreshard {

class PartitionPlacement {
public:
    // Better candidates come first.
    enum class Fitness : std::uint8_t {
        kHealthy,
        kSuspect,
        kCordoned,
        kUnavailable
    };
    struct Move {
        std::uint32_t partition = 0;
        std::string to;
        double imbalance = 0;  // between the two machines, as a share of the busier one's load
    };

    PartitionPlacement(const CoordinatorView& view, const PartitionTable& table);

    static Fitness fitness(const CoordinatorView& view, const PartitionTable& table,
                           const std::string& machine);
    // Empty: no other machine is at least that fit.
    std::string leastLoaded(Fitness worst, const std::string& except = {}) const;
    std::string leastLoadedOf(Fitness worst,
                              const std::function<bool(const std::string&)>& passes) const;
    double loadOf(const std::string& machine) const { return machines_.at(machine).load; }
    // Without the other jobs.
    const MachineShares& ownShares() const { return own_; }
    // The next move that gives `machine` an equal number of partitions.
    std::optional<Move> shareFor(const std::string& machine) const;
    // The move that evens out the load most, if the gain is worth a pause.
    std::optional<Move> bestMove(Fitness worst) const;

private:
    struct Candidate {
        Fitness fitness = Fitness::kUnavailable;
        double load = 0;
        std::size_t partitions = 0;
        std::vector<std::uint32_t> movable;  // those that are not pinned
    };

    // By how much the load of the busier machine falls.
    double gain(std::uint32_t partition, const Candidate& from, const Candidate& to) const;

    std::vector<double> weights_;
    MachineShares own_;
    std::map<std::string, Candidate> machines_;
};

inline const std::string& destinationOf(const PartitionAssignment& row)
{
    return row.target.empty() ? row.owner : row.target;
}

}  // namespace foreshard
