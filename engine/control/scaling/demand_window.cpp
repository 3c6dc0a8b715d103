#include "engine/control/scaling/demand_window.h"

namespace foreshard {

void DemandWindow::add(const CapacityInputs& inputs)
{
    constexpr double kWindowMs = 5000;
    constexpr double kRealWindowMsMin = 300;  // three edge reports, on a compressed clock
    const auto span =
        static_cast<std::int64_t>(std::max(kWindowMs, kRealWindowMsMin * inputs.speed));
    const std::int64_t elapsed = samples_.empty() ? 0 : inputs.steadyMs - samples_.back().steadyMs;
    samples_.push_back(inputs);
    for (; inputs.steadyMs - samples_.front().steadyMs > span; samples_.pop_front())
        full_ = true;

    load_ = 0;
    knownWork_ = inputs.knownWork;
    for (const CapacityInputs& sample : samples_) {
        load_ += sample.load;
        knownWork_ = std::min(knownWork_, sample.knownWork);
    }
    load_ /= static_cast<double>(samples_.size());

    // The first measurements after a start are too low, so they are left out.
    if (!full_ || elapsed <= 0) return;
    observedMs_ = std::min(observedMs_, std::max(kCapacityMinuteMs, span)) + elapsed;
    usualLoad_ += (inputs.load - usualLoad_) * static_cast<double>(elapsed)
                  / static_cast<double>(observedMs_);
}

}  // namespace foreshard
