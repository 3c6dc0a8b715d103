#pragma once
// EngineParts is the one wiring of an engine: it maps the options of the whole to those of each
// part, starts the parts in the one order that is safe, starts nodes again, and ends everything.
// The program and the simulation both use it; they differ in the strands and doors they give, and
// in how work gets onto a strand. Called by its owner, but for what NodeSupervisor says.
#include "engine/job/archive/query_driver.h"
#include "engine/job/assembly/control_seats.h"
#include "engine/dataflow/edge/edge_driver.h"
#include "engine/common/env/env.h"
#include "engine/dataflow/node/node_driver.h"
#include "engine/query/operator/hang_watch.h"
#include "engine/forecast/predict/advice_service.h"
#include "engine/forecast/predict/predictor_service.h"

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

namespace foreshard {

struct EngineOptions {
    // Its data directory, nodes and shards are those of all parts.
    ControlOptions control;
    EdgeOptions edge;
    // For every node; EngineParts sets its id, incarnation and watch.
    NodeOptions node;
    OperatorSpec operatorSpec;    // of the nodes
    Nanos operatorTimeout = 10s;  // for one record; beyond that it counts as hung
    std::size_t frameOutputBytes = 0;  // see compileJob(); small in simulations; 0: as usual
    RestorePast restorePast = {};  // may be empty
};

// Where the parts live, and what only the owner can do for them. All of it outlives the parts.
struct EngineSeats {
    std::vector<Env*> control;  // one for each member of the control log
    Env* edge = nullptr;
    Env* query = nullptr;
    std::vector<Env*> nodes;
    // In place of `nodes` and all below that is about them: they are processes of their own.
    NodeSupervisor* nodesElsewhere = nullptr;
    // Does `work` on the strand of `env` and returns its outcome once it is done.
    std::function<Status(Env& env, const std::function<Status()>& work)> run;
    // How a node is seen from outside; see NodeSupervisor.
    std::function<NodePulse(NodeId node)> pulse;
    // What watches the node's operator; may be empty.
    std::function<OperatorWatch(NodeId node)> watchOf;
    // A node that was ended is to be started again, by startNode() on its strand: now, or later.
    std::function<void(NodeId node)> startAgain;
    // Called when control runs, for those who wait for it. May be empty.
    std::function<void()> controlRuns;
    // A node that cannot be started again ends the engine.
    std::function<void(const Error&)> nodeFailed;
};

class EngineParts final : public NodeSupervisor {
public:
    EngineParts(EngineOptions options, EngineSeats seats);
    ~EngineParts() override;
    EngineParts(const EngineParts&) = delete;
    EngineParts& operator=(const EngineParts&) = delete;

    // Everything but the predictor, in order; the first error ends it.
    Status start();
    // On the predictor's strand. Without it the reactive estimate decides.
    void startPredictor(Env& env, std::unique_ptr<ForecastModel> model, Nanos loadDelay = {},
                        AdviceOptions advice = {});
    // dropControl() ends control without any message, as a crash would; startControlAgain() starts
    // a fresh one on the same log, on the strand of `env`. Edge and nodes live on.
    void dropControl() { control_->drop(); }
    Status startControlAgain(Env& env) { return control_->startAgain(env); }
    void dropPredictor() { predictor_.reset(); }
    bool predicts() const { return predictor_ != nullptr; }
    // Calls `hung` for an operator that hangs; on the strand of `env`: see HangWatch.
    void watchHangs(Env& env, std::vector<WitnessSlot*> slots,
                    std::function<void(WitnessSlot&)> hung);
    void dropHangWatch() { hangs_.reset(); }
    // On the node's strand. Reports an error with nodeFailed.
    void startNode(NodeId node);
    // Ends the node without any message, as a crash would.
    void dropNode(NodeId node) { nodes_.at(node.value).driver.reset(); }
    // The same by itself, on any strand: control is told as a process hears of the end of its
    // child.
    void killNode(NodeId node);
    // Ends all parts, in order. REQUIRES: no strand of a part runs any more.
    void close();

    // Null before start() has come that far.
    ControlSeats* controlSeats() { return control_.get(); }
    // The same, and null while there is no control. For the one strand of a simulation.
    ControlDriver* control() { return control_ ? control_->driver() : nullptr; }
    EdgeDriver* edge() { return edge_.get(); }
    QueryDriver* query() { return query_.get(); }
    bool began() const { return began_; }  // control was started and may have written
    // Changes while the node's strand runs; may be read on any thread.
    std::uint64_t beatOf(NodeId node) const
    {
        return nodes_.at(node.value).beat.load(std::memory_order_relaxed);
    }

    void restart(NodeId node) override;
    std::uint32_t newestIncarnation(NodeId node) const override
    {
        return nodes_.at(node.value).incarnation;
    }
    NodePulse pulse(NodeId node) const override { return seats_.pulse(node); }
    void drill(DrillKind kind, std::uint32_t member, const StandStill& still) override;
    void changeMember(const MemberCommand& change) override { control_->change(change); }
    std::uint32_t membersLeaving() const override { return control_->leaving(); }

private:
    struct Node {
        std::unique_ptr<NodeDriver> driver;
        std::atomic<std::uint32_t> incarnation{0};  // of its newest start; 0 before the first
        std::atomic<std::uint64_t> beat{0};
    };

    EdgeOptions edgeOptions() const;
    NodeOptions nodeOptions(NodeId node);
    Status tryStartNode(NodeId node);

    EngineOptions options_;
    EngineSeats seats_;
    std::unique_ptr<CompiledJob> job_;
    std::vector<Node> nodes_;
    std::unique_ptr<ControlSeats> control_;
    std::unique_ptr<EdgeDriver> edge_;
    std::unique_ptr<QueryDriver> query_;
    std::unique_ptr<PredictorService> predictor_;
    std::unique_ptr<HangWatch> hangs_;
    bool began_ = false;
    Lifetime lifetime_;
};

}  // namespace foreshard
