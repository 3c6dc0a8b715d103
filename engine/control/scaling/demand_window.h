#pragma once
// DemandWindow smooths the measured demand over a few seconds, so that a single batch of records
// or a short stall does not order a node.
#include "engine/control/scaling/capacity_inputs.h"

#include <deque>

namespace foreshard {

class DemandWindow {
public:
    void add(const CapacityInputs& inputs);

    bool isFull() const { return full_; }
    // The mean over the window.
    double load() const { return load_; }
    // The minimum over the window: the work that the nodes have not been able to clear.
    double knownWork() const { return knownWork_; }
    // An exponential mean over about a minute.
    double usualLoad() const { return usualLoad_; }

private:
    std::deque<CapacityInputs> samples_;
    std::int64_t observedMs_ = 0;
    bool full_ = false;
    double load_ = 0;
    double knownWork_ = 0;
    double usualLoad_ = 0;
};

}  // namespace foreshard
