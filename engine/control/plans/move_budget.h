#pragma once
// MoveBudget bounds how much state plans bring to other nodes in a second. What was begun counts at
// once and whole: the next begins when its time has passed. Pure.
#include "engine/common/base/time.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace foreshard {

class MoveBudget {
public:
    static constexpr std::size_t kStepsAtOnce = 4;  // of all plans, on one machine

    // `bytesPerSecond` 0: no limit. `machines`: nodes that have one of their own; one in four of
    // them may be busy with a step.
    explicit MoveBudget(std::uint64_t bytesPerSecond, std::size_t machines = 0)
        : bytesPerSecond_(bytesPerSecond), stepsAtOnce_(std::max(kStepsAtOnce, machines / 4))
    {
    }

    std::size_t stepsAtOnce() const { return stepsAtOnce_; }
    void setMachines(std::size_t machines) { stepsAtOnce_ = std::max(kStepsAtOnce, machines / 4); }
    void pass(Instant now) { now_ = now; }
    bool allows() const { return now_ >= paidAt_; }
    void take(std::uint64_t bytes) { paidAt_ = std::max(paidAt_, now_) + timeFor(bytes); }
    // Until the next may begin.
    Nanos owed() const { return std::max(Nanos{0}, paidAt_ - now_); }
    Nanos timeFor(std::uint64_t bytes) const
    {
        if (bytesPerSecond_ == 0) return Nanos{0};
        const double seconds = static_cast<double>(bytes) / static_cast<double>(bytesPerSecond_);
        return Nanos{static_cast<std::int64_t>(std::min(seconds, kSecondsMax) * 1e9)};
    }

private:
    static constexpr double kSecondsMax = 1e9;

    std::uint64_t bytesPerSecond_;
    std::size_t stepsAtOnce_;
    Instant now_;
    Instant paidAt_;
};

}  // namespace foreshard
