#include "engine/control/plans/plan_trust.h"

#include <algorithm>
#include <numeric>

namespace foreshard {

std::optional<std::string> PlanTrust::made(double gain, bool vain)
{
    refused_ = 0;
    vains_ = vain ? std::min(vains_ + 1, kVainMax) : 0;
    if (vains_ >= kVainMax) return std::to_string(kVainMax) + " consecutive plans were ineffective";
    // Loads wander, and a single plan can be unlucky.
    gains_.push_back(gain);
    if (gains_.size() < kWindow) return std::nullopt;
    const double sum = std::accumulate(gains_.begin(), gains_.end(), 0.0);
    gains_.pop_front();
    if (sum > 0) return std::nullopt;
    return "the last " + std::to_string(kWindow) + " plans were ineffective overall";
}

std::optional<std::string> PlanTrust::refused()
{
    if (++refused_ < kRefusedMax) return std::nullopt;
    return std::to_string(kRefusedMax) + " consecutive plans were refused";
}

}  // namespace foreshard
