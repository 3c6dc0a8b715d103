#pragma once
// NodeTarget turns a fluctuating demand into a stable node count. The count rises immediately. It
// falls once the demand has been lower for a while, but not while an order is within its lead.
#include "engine/control/scaling/capacity_inputs.h"

#include <map>

namespace foreshard {

class NodeTarget {
public:
    // Forgets earlier demand.
    void reset(std::uint32_t nodes, std::int64_t untilMs) { heldUntil_ = {{nodes, untilMs}}; }

    void demand(std::uint32_t count, std::int64_t steadyMs, std::int64_t leadMs)
    {
        // The longer a node takes to return, the more a premature release costs.
        const std::int64_t holdMs = std::max(kCapacityMinuteMs, leadMs / 4);
        const std::int64_t until = steadyMs + holdMs + (count > nodes() ? leadMs : 0);
        heldUntil_[count] = std::max(heldUntil_[count], until);
        std::erase_if(heldUntil_, [steadyMs](const auto& held) { return held.second <= steadyMs; });
    }

    // 0 before the first demand.
    std::uint32_t nodes() const { return heldUntil_.empty() ? 0 : heldUntil_.rbegin()->first; }

private:
    std::map<std::uint32_t, std::int64_t> heldUntil_;
};

}  // namespace foreshard
