#pragma once
// Models a cluster as one queue that all its nodes serve, in equal time steps. Load is in nodes. A
// node is paid for from its order and works after the lead. Pure; inline because tuning a rule
// takes millions of steps.
#include <algorithm>
#include <cstddef>
#include <vector>

namespace foreshard {

struct FluidTotals {
    double nodeSteps = 0;
    double work = 0;
    double lateWork = 0;
    double starts = 0;

    double lateShare() const { return work > 0 ? lateWork / work : 0; }
};

class FluidCluster {
public:
    // Work is late if the queue ahead of it takes longer than `patienceSteps`.
    FluidCluster(int nodes, int leadSteps, double patienceSteps, double nodeSpeed = 1)
        : arrivals_(static_cast<std::size_t>(std::max(leadSteps, 1))),
          patience_(patienceSteps),
          nodeSpeed_(nodeSpeed),
          live_(std::max(nodes, 1)),
          paid_(live_)
    {
    }

    // Advances by one step.
    void serve(double load)
    {
        if (++slot_ == arrivals_.size()) slot_ = 0;
        live_ += arrivals_[slot_];
        arrivals_[slot_] = 0;
        const double capacity = live_ * nodeSpeed_;
        const double next = queue_ + load - capacity;
        const double limit = capacity * patience_;
        const double high = std::max(queue_, next);
        if (high > limit) {
            // The queue changes linearly within the step.
            const double low = std::min(queue_, next);
            totals_.lateWork += low >= limit ? load : load * (high - limit) / (high - low);
        }
        served_ = capacity + std::min(next, 0.0);
        queue_ = std::max(next, 0.0);
        totals_.work += load;
        totals_.nodeSteps += paid_;
    }

    // An order cannot be cancelled, so nothing is released while nodes are starting.
    void resize(int nodes)
    {
        const int change = std::max(nodes, 1) - paid_;
        if (change > 0) {
            arrivals_[slot_] += change;
            paid_ += change;
            totals_.starts += change;
            totals_.nodeSteps += change;  // serve() charges the other steps of the lead
        } else if (live_ == paid_) {
            live_ = paid_ += change;
        }
    }

    // Keeps the nodes and the queue. Open orders arrive within the new lead.
    void retune(int leadSteps, double patienceSteps)
    {
        std::vector<int> arrivals(static_cast<std::size_t>(std::max(leadSteps, 1)));
        for (std::size_t ahead = 1; ahead <= arrivals_.size(); ++ahead)
            arrivals[ahead < arrivals.size() ? ahead : 0] +=
                arrivals_[(slot_ + ahead) % arrivals_.size()];
        arrivals_.swap(arrivals);
        slot_ = 0;
        patience_ = patienceSteps;
    }

    double queue() const { return queue_; }                    // in node-steps
    double busyNodes() const { return served_ / nodeSpeed_; }  // in the last step
    int nodes() const { return paid_; }                        // live or ordered
    int liveNodes() const { return live_; }
    const FluidTotals& totals() const { return totals_; }
    void resetTotals() { totals_ = {}; }

private:
    std::vector<int> arrivals_;  // a ring with one slot for each step of the lead
    std::size_t slot_ = 0;
    double patience_;
    double nodeSpeed_;
    int live_;
    int paid_;
    double queue_ = 0;
    double served_ = 0;
    FluidTotals totals_;
};

}  // namespace foreshard
