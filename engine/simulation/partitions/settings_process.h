#pragma once
// The process of a simulated `cluster settings`, which asks the leader to change the roster.
#include "engine/simulation/partitions/sim_cluster.h"

namespace foreshard::sim {

class SettingsProcess {
public:
    using Answer = std::function<void(const Result<Roster>&)>;

    SettingsProcess(ClusterContext& context, SimCluster& cluster);

    ProcessId id() const { return id_; }
    Env& env() { return env_; }
    std::uint32_t below(std::uint64_t bound);
    // Runs the next command on another control machine, and returns the roster that is stored
    // there.
    const Roster& begin();
    std::uint32_t machine() const { return machine_; }
    // Repeats the question until it is answered or replaced by another.
    void ask(RosterWish wish, Answer answer);

private:
    void repeat(const RosterAsked& asked);
    void heard(const SharedBytes& bytes);

    ClusterContext& context_;
    SimCluster& cluster_;
    ProcessId id_;
    Env env_;
    std::string name_;
    std::uint32_t machine_ = 0;
    std::uint64_t question_ = 0;
    Answer answer_;
};

}  // namespace foreshard::sim
