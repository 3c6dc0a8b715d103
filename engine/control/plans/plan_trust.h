#pragma once
// PlanTrust says whether the planner may go on acting by itself: no longer when its last plans
// together have brought nothing, or when they are refused. Pure.
#include "engine/common/base/time.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>

namespace foreshard {

class PlanTrust {
public:
    static constexpr std::uint32_t kRefusedMax = 3;  // in a row
    static constexpr std::size_t kWindow = 20;       // plans that must have brought something
    static constexpr std::uint32_t kVainMax = 6;     // in a row
    static constexpr Nanos kRest = 2s;
    static constexpr Nanos kRestVain = 15s;  // and twice as long each time

    // Of a plan that was made: the load that it has taken off the busiest node, and whether that is
    // too little. Returns why the planner is to act no longer; nothing: it may.
    std::optional<std::string> made(double gain, bool vain);
    // Another one was refused, or somebody was faster.
    std::optional<std::string> refused();
    // For how long nothing is done behind a plan: longer for each in a row that was in vain.
    Nanos rest() const { return vains_ == 0 ? kRest : kRestVain * (1 << (vains_ - 1)); }

private:
    std::uint32_t refused_ = 0;  // in a row
    std::uint32_t vains_ = 0;    // in a row
    std::deque<double> gains_;
};

}  // namespace foreshard
