#include "engine/common/model/scaling/autoscale_text.h"

#include "engine/common/model/job/event_time.h"
#include "engine/common/model/plain_text.h"

#include <cmath>

namespace foreshard {
namespace {

std::string roundedText(double value, double scale = 10)
{
    return plainDecimal(std::round(value * scale) / scale + 0.0);  // adding 0 removes a minus zero
}

std::string loadInNodes(Ppm load) { return roundedText(static_cast<double>(load) / kOneNode, 100); }

std::string actionReason(const CapacityAction& action)
{
    std::string measured = "the measured load is " + loadInNodes(action.load);
    switch (action.cause) {
        case CapacityCause::kForecast:
            return "a load of " + loadInNodes(action.expectedLoad) + " is forecast and " + measured;
        case CapacityCause::kExpectation:
            return "a load of " + loadInNodes(action.expectedLoad) + " is declared and " + measured;
        case CapacityCause::kBacklog:
            return "there is a backlog and " + measured;
        case CapacityCause::kLimits:
            return "the limits apply and " + measured;
        case CapacityCause::kLoad:
            break;
    }
    return measured;
}

std::string relativeTo(const CapacityAction& action, std::int64_t ms)
{
    if (ms == action.takenMs) return "at the same time";
    return ms < action.takenMs ? capacitySpanText(action.takenMs - ms) + " earlier"
                               : capacitySpanText(ms - action.takenMs) + " later";
}

}  // namespace

std::string capacityTimeText(std::int64_t ms)
{
    if (!isEventTime(ms)) return std::to_string(ms) + " ms";
    const std::string iso = isoMoment(ms);
    return iso.substr(0, 10) + " " + iso.substr(11, 8);
}

std::string capacitySpanText(std::int64_t ms)
{
    const double seconds = static_cast<double>(ms) / 1000;
    if (seconds < 1) return std::to_string(ms) + " ms";
    if (seconds < 60) return roundedText(seconds) + " s";
    if (seconds < 3600) return roundedText(seconds / 60) + " min";
    return ms < 2 * kDayMs ? roundedText(seconds / 3600) + " h"
                           : roundedText(seconds / 86'400) + " days";
}

std::string ignoredForecastText(const std::string& kind, double forecast, double measured)
{
    return "the " + kind + " forecast is ignored until it matches the measured load: it is "
           + roundedText(forecast, 100) + " nodes, but the load is " + roundedText(measured, 100);
}

std::string nodeCountText(std::uint32_t nodes)
{
    return std::to_string(nodes) + (nodes == 1 ? " node" : " nodes");
}

std::string describe(const AutoscaleSettings& settings)
{
    if (settings.mode == AutoscaleMode::kOff) return "off";
    return std::string(nameOf(settings.mode)) + ", " + std::to_string(settings.minNodes) + " to "
           + nodeCountText(settings.maxNodes) + ", at most "
           + roundedText(100 * settings.lateShare, 1e4) + " % of the records may wait over "
           + capacitySpanText(settings.lateAfterMs);
}

std::string describe(const LoadExpectation& expectation)
{
    return "expectation " + std::to_string(expectation.id) + ": " + plainDecimal(expectation.factor)
           + " times the load from " + capacityTimeText(expectation.fromMs) + " UTC for "
           + capacitySpanText(expectation.untilMs - expectation.fromMs);
}

std::string describe(const CapacityAdvice& advice)
{
    const std::string saved = roundedText(100 * advice.savedShare) + " % of the node-hours in a "
                              + "replay of " + capacitySpanText(advice.replayedMinutes * 60'000);
    switch (advice.gate) {
        case CapacityGate::kNoPredictor:
            return "gate closed: no forecast yet, or no predictor";
        case CapacityGate::kShortHistory:
            return "gate closed: the load history is too short";
        case CapacityGate::kNoSaving:
            return "gate closed: the forecast saved only " + saved;
        case CapacityGate::kRecentLoss:
            return "gate closed: the forecast recently did worse than the reactive rule";
        case CapacityGate::kOpen:
            break;
    }
    return "gate open: the forecast saved " + saved;
}

std::string describe(const CapacityAction& action)
{
    if (action.kind == CapacityActionKind::kPrepareShard) return action.text;
    return "scale from " + std::to_string(action.fromNodes) + " to " + nodeCountText(action.toNodes)
           + ": " + actionReason(action) + "; the reactive rule wants "
           + std::to_string(action.reactiveNodes);
}

std::string timelineOf(const CapacityAction& action)
{
    std::string text = "taken at " + capacityTimeText(action.takenMs);
    const auto add = [&](std::int64_t ms, const std::string& happened, const std::string& missing) {
        if (ms != 0) {
            text += "; " + happened + " " + relativeTo(action, ms);
        } else if (action.evaluated && !missing.empty()) {
            text += "; " + missing;
        }
    };
    add(action.forecastMs, action.cause == CapacityCause::kExpectation ? "declared" : "forecast",
        "");
    add(action.readyMs, "complete", "not completed");
    if (action.kind != CapacityActionKind::kRelease)
        add(action.loadCameMs, "the load came", "the load did not come");
    add(action.reactiveMs, "the reactive rule would have acted",
        "the reactive rule would not have acted");
    return text;
}

}  // namespace foreshard
