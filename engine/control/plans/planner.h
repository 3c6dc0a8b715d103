#pragma once
// Planner draws up plans of several steps from what shards and nodes have to do, and says what a
// plan is expected to bring. It changes nothing; PlanCore carries plans out. Pure.
#include "engine/control/plans/move_budget.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/load_tracker.h"
#include "engine/control/view/step_figures.h"
#include "engine/common/model/assignment.h"
#include "engine/common/model/command.h"

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace foreshard {

class Planner {
public:
    static constexpr std::size_t kStepsAtOnce = MoveBudget::kStepsAtOnce;
    // Roughly how fast a node loads a checkpoint.
    static constexpr double kLoadBytesPerMs = 200'000;

    Planner(const ControlView& view, const LoadTracker& loads, const MoveBudget& budget)
        : view_(view), loads_(loads), budget_(budget)
    {
    }

    // Every shard of the node goes to another one. kInvalid: there is none.
    Result<std::vector<PlanStep>> drain(NodeId node) const;
    // Moves from the busiest to the idlest node, while that brings them closer; none: they are.
    // Shards that `stay` were moved a moment ago.
    std::vector<PlanStep> rebalance(const std::map<ShardId, Instant>& stay = {}) const;
    // Splits of the busiest or merges of the idlest shards, until there are `shards`; in a
    // pipeline, until each stage has that many.
    Result<std::vector<PlanStep>> rescale(std::uint32_t shards) const;

    PlanForecast forecast(const std::vector<PlanStep>& steps, const StepFigures& usual) const;
    // The idlest node for a shard that nobody has placed.
    std::optional<NodeId> idlestNode() const;

private:
    struct Load {
        double p10 = 0, p50 = 0, p90 = 0;
        void add(const Load& other, double share)
        {
            p10 += other.p10 * share;
            p50 += other.p50 * share;
            p90 += other.p90 * share;
        }
    };
    using NodeLoads = std::map<NodeId, Load>;

    Load loadOf(ShardId shard) const;
    NodeLoads nodeLoads() const;
    // What the shard's load is multiplied by on that node: see NodeSpeeds.
    double costOn(ShardId shard, NodeId node) const;
    // The one that has least with `share` of the shard. REQUIRES: there is one.
    NodeLoads::iterator bestFor(NodeLoads& nodes, ShardId shard, double share) const;
    // Work that lies there undone.
    double waitingMs(NodeId node) const;
    // Those that may get shards.
    NodeLoads open(NodeLoads nodes) const;
    // How much of the load a split takes away.
    double leavingShare(const ShardAssignment& shard, const PlanStep& step) const;
    std::vector<PlanStep> splits(std::uint32_t stage, std::uint32_t more, NodeLoads& nodes) const;
    std::vector<PlanStep> merges(std::uint32_t stage, std::uint32_t fewer) const;

    const ControlView& view_;
    const LoadTracker& loads_;
    const MoveBudget& budget_;
};

}  // namespace foreshard
