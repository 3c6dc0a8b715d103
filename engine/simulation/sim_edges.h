#pragma once
// The machines with the role edge of a simulated cluster. Each is a process with a data directory
// of its own and a member of the replicated control log. One reads at a time: the one that leads
// starts the engine on its copy of the log, as after a crash, and the others stand by.
//
// Simpler than a real cluster: there is neither JetStream nor a repository, so a successor finds
// boxes and checkpoints complete and at once, as its predecessor left them. And the nodes live in
// the engine's process, so they end with it and begin again with the next. One thread; called from
// no strand.
#include "engine/storage/control_log/control_member.h"
#include "engine/common/env/sim/world.h"
#include "engine/simulation/sim_engine.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace foreshard::sim {

class SimEdges {
public:
    // `engine`: but for its data directory and host. Its `onState` hears of failed members, too.
    // `run`: does what a process does as it begins, for whoever measures that.
    SimEdges(World& world, std::uint32_t count, SimEngine::Options engine, ControlSeats::Run run);
    ~SimEdges();
    SimEdges(const SimEdges&) = delete;
    SimEdges& operator=(const SimEdges&) = delete;

    // On what its disk has. REQUIRES: it does not run.
    Status start(std::uint32_t edge);
    // Without any message; nothing when it does not run.
    void kill(std::uint32_t edge);
    Status restart(std::uint32_t edge);
    bool runs(std::uint32_t edge) const { return edges_.at(edge).member != nullptr; }
    // How many more may end before the others are no majority.
    std::uint32_t spare() const;

    // Null while none leads.
    SimEngine* engine() { return engine_.get(); }
    // Of the edge that leads, or led last; before that, of the first.
    std::uint32_t leader() const { return leader_; }
    std::string dataDirectory() const;
    // REQUIRES: it runs.
    const ControlState& state() const { return edges_[leader_].member->state(); }
    const Strand& controlStrand() const { return edges_[leader_].env->strand; }
    // Every one that runs has the leader's copy of the log, with nothing on its way to the disk.
    bool agree() const;

private:
    struct Edge {
        ProcessId process;
        std::unique_ptr<Env> env;
        std::unique_ptr<ControlMember> member;
        bool leads = false;
    };

    void followLead(std::uint32_t edge);
    Status takeOver(std::uint32_t edge);
    void fail(const Error& error) const { options_.onState(EngineState::kFailed, &error); }

    World& world_;
    SimEngine::Options options_;
    ControlSeats::Run run_;
    std::vector<Edge> edges_;
    std::uint32_t leader_ = 0;
    std::unique_ptr<SimEngine> engine_;
    Lifetime lifetime_;
};

}  // namespace foreshard::sim
