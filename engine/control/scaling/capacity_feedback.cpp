#include "engine/control/scaling/capacity_feedback.h"

#include "engine/common/model/scaling/autoscale_text.h"

#include <utility>

namespace foreshard {

void CapacityFeedback::checkForecast(const CapacityInputs& inputs, double usualLoad,
                                     CapacityAdvice& advice, Effects& effects)
{
    const Minute minute = inputs.nowMs / kCapacityMinuteMs;
    if (!informsIntervals(advice.gate)) return;
    const auto point = std::ranges::find(advice.curve, minute, &ForecastPoint::minute);
    if (point != advice.curve.end()) checkPoint(inputs, usualLoad, *point, effects);
    if (!check_.isTrusted()) advice.gate = CapacityGate::kRecentLoss;
}

void CapacityFeedback::checkPoint(const CapacityInputs& inputs, double usualLoad,
                                  const ForecastPoint& point, Effects& effects)
{
    const ForecastCheck::Range forecast{nodesOfLoad(point.p10), nodesOfLoad(point.p90)};
    const ForecastCheck::Range measured{std::min(inputs.load, usualLoad),
                                        std::max(inputs.load, usualLoad)};
    if (!check_.observe(inputs.steadyMs, forecast, measured)) return;
    if (check_.isTrusted())
        return effects.say(EventSeverity::kInfo, EventCode::kForecastRestored,
                           "the capacity forecast matches the measured load again");
    effects.say(EventSeverity::kWarning, EventCode::kForecastIgnored,
                ignoredForecastText("capacity", nodesOfLoad(point.p50), inputs.load));
}

void CapacityFeedback::countRecords(const CapacityInputs& inputs, const CapacityTerms& terms)
{
    minute_.records += static_cast<double>(inputs.records);
    // More headroom cannot help a cluster that has all of its nodes.
    if (inputs.live < terms.maxNodes) minute_.late += static_cast<double>(inputs.lateRecords);
}

void CapacityFeedback::closeMinute(const MinuteLoad& minute,
                                   std::optional<double> reactiveLateShare,
                                   const CapacityTerms& terms)
{
    const Counts counts = std::exchange(minute_, {});
    if (minute.load == MinuteLoad::kMissing) return;
    hour_.work += counts.records;
    hour_.late += counts.late;
    hour_.reactiveLate += reactiveLateShare ? *reactiveLateShare * counts.records : counts.late;
    if (++minutes_ % 60 == 0) lateness_.addHour(std::exchange(hour_, {}), terms);
}

}  // namespace foreshard
