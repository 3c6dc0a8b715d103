#pragma once
// A queue model of a cluster that is sized as the engine sizes a real one. Tuning, the estimate of
// savings and the benchmark all use it. Pure.
#include "engine/forecast/capacity/fluid_cluster.h"
#include "engine/forecast/capacity/node_target.h"

namespace foreshard {

// Whatever a rule plans, the nodes cover the measured demand and clear the backlog within a lead.
inline double nodesNeeded(double planned, double demand, double backlogPerLead)
{
    return std::max(demand + backlogPerLead, planned);
}

class ModelCluster {
public:
    // `nodeSpeed`: the share of the planned work that a node delivers.
    ModelCluster(const CapacityTerms& terms, int stepMinutes, int nodes, double nodeSpeed = 1)
        : stepMinutes_(stepMinutes), queue_(nodes, 1, 0, nodeSpeed), target_(nodes, 0)
    {
        setTerms(terms);
    }

    // Keeps the nodes and the queue.
    void setTerms(const CapacityTerms& terms)
    {
        const auto lead = static_cast<int>(leadStepsOf(terms, stepMinutes_));
        queue_.retune(lead, static_cast<double>(terms.lateAfterMs) / static_cast<double>(stepMs()));
        catchUpRate_ = 1.0 / lead;
        terms_ = terms;
        // An order follows a step, and counts as made at that step's start.
        terms_.leadMs = (lead - 1) * stepMs();
    }

    // Advances by one step. Returns the late work that more nodes could have prevented.
    double serve(double demand)
    {
        const double lateBefore = queue_.totals().lateWork;
        queue_.serve(demand);
        demand_ = demand;
        nowMs_ += stepMs();
        const bool isAtLimit = queue_.liveNodes() >= static_cast<int>(terms_.maxNodes);
        return isAtLimit ? 0 : queue_.totals().lateWork - lateBefore;
    }

    // `correction`: see LatenessFeedback.
    void follow(double planned, double correction = 1)
    {
        const double needed = nodesNeeded(planned, demand_, queue_.queue() * catchUpRate_);
        target_.follow(correction * needed, nowMs_, terms_);
        queue_.resize(static_cast<int>(target_.nodes()));
    }

    // For other autoscalers: only the minimum lifetime applies.
    void resize(int nodes)
    {
        target_.follow(nodes, nodes, nowMs_, terms_.leadMs);
        queue_.resize(static_cast<int>(target_.nodes()));
    }

    const FluidCluster& queue() const { return queue_; }
    void resetTotals() { queue_.resetTotals(); }

private:
    std::int64_t stepMs() const { return stepMinutes_ * kCapacityMinuteMs; }

    int stepMinutes_;
    CapacityTerms terms_;
    FluidCluster queue_;
    NodeTarget target_;
    double catchUpRate_ = 1;
    double demand_ = 0;
    std::int64_t nowMs_ = 0;
};

}  // namespace foreshard
