#include "engine/forecast/predict/interval_policy.h"

#include "engine/common/base/check.h"

#include <algorithm>
#include <cstdio>

namespace foreshard {
namespace {

IntervalDecision decideClasses(const IntervalInputs& inputs)
{
    IntervalDecision decision;
    decision.code = IntervalCode::kLoadClass;
    switch (inputs.loadClass) {
        case LoadClass::kHigh:
            decision.ms = 100;
            break;
        case LoadClass::kMedium:
            decision.ms = 500;
            break;
        case LoadClass::kLow:
            decision.ms = 1000;
            break;
    }
    decision.reason = std::string(nameOf(inputs.loadClass)) + ": predicted "
                      + loadShareText(static_cast<double>(inputs.predicted) / kOneNode)
                      + " of a node";
    if (inputs.apart > 1.2) {
        char times[48];
        std::snprintf(times, sizeof times, ", %.1f times the mean shard", inputs.apart);
        decision.reason += times;
    }
    if (inputs.closeTo) decision.reason += std::string(", close to ") + nameOf(*inputs.closeTo);
    return decision;
}

}  // namespace

std::string loadShareText(double share)
{
    char text[32];
    const double value = share * 100;
    std::snprintf(text, sizeof text, value < 1 && value > 0 ? "%.2g %%" : "%.0f %%", value);
    return text;
}

IntervalDecision decideInterval(const IntervalPolicySetting& policy, const IntervalInputs& inputs)
{
    if (inputs.overrideMs > 0)
        return {.ms = inputs.overrideMs,
                .reason = "override: set manually",
                .code = IntervalCode::kOverride};
    FS_CHECK(policy.kind != PolicyKind::kPromise);
    if (policy.kind == PolicyKind::kClasses) return decideClasses(inputs);
    return {.ms = std::max<std::uint32_t>(policy.fixedMs, 1),
            .reason = "fixed: " + std::to_string(policy.fixedMs) + " ms",
            .code = IntervalCode::kFixed};
}

}  // namespace foreshard
