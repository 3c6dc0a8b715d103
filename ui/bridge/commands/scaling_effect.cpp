#include "ui/bridge/commands/scaling_effect.h"

#include <algorithm>
#include <cmath>

namespace foreshard::ui {

ScalingEffect scalingEffectOf(const CapacitySnapshot& capacity)
{
    const auto total = [&capacity](auto member) {
        double sum = 0;
        for (const CapacitySample& sample : capacity.past)
            sum += sample.*member;
        return sum;
    };
    const auto share = [](double part, double all) {
        return all > 0 ? clampPpm(kOneNode * part / all) : 0;
    };
    const auto followsForecast = [](const CapacityAction& action) {
        return action.kind != CapacityActionKind::kPrepareShard
               && action.cause == CapacityCause::kForecast;
    };
    using Sample = CapacitySample;
    const Minute minutes = std::llround(total(&Sample::comparedMinutes));
    return {minutes,
            minutes > 0 && std::ranges::any_of(capacity.actions, followsForecast),
            std::llround(total(&Sample::nodeMinutes) / 6),
            std::llround(total(&Sample::reactiveNodeMinutes) / 6),
            share(total(&Sample::lateRecords), total(&Sample::records)),
            share(total(&Sample::reactiveLateWork), total(&Sample::work))};
}

}  // namespace foreshard::ui
