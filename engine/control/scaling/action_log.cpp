#include "engine/control/scaling/action_log.h"

#include "engine/common/model/scaling/autoscale_text.h"

namespace foreshard {
namespace {

constexpr Minute kForecastEveryMinutes = 10;

// Interpolated; 0 outside the curve.
double upperForecastAt(const std::vector<ForecastPoint>& curve, Minute minute)
{
    const auto next =
        std::ranges::find_if(curve, [=](const auto& at) { return at.minute >= minute; });
    if (next == curve.end()) return 0;
    if (next == curve.begin()) return next->p90;
    const ForecastPoint& previous = *(next - 1);
    const double share = static_cast<double>(minute - previous.minute)
                         / static_cast<double>(next->minute - previous.minute);
    return (1 - share) * previous.p90 + share * next->p90;
}

// The load has come once it exceeds the previous nodes, or has made most of the expected rise.
bool hasLoadCome(const CapacityAction& action, double load)
{
    if (action.cause == CapacityCause::kLoad || action.cause == CapacityCause::kBacklog)
        return true;
    if (load > action.fromNodes) return true;
    const double before = nodesOfLoad(action.load);
    const double rise = nodesOfLoad(action.expectedLoad) - before;
    return rise > 0 && load >= before + 0.8 * rise;
}

void closeAction(CapacityAction& action, Effects& effects)
{
    action.evaluated = true;
    effects.say(EventSeverity::kInfo, EventCode::kCapacityEvaluated,
                "action " + std::to_string(action.id) + " (" + std::to_string(action.fromNodes)
                    + " to " + nodeCountText(action.toNodes) + "): " + timelineOf(action));
}

}  // namespace

void ActionLog::noteForecast(const CapacityAdvice& advice)
{
    if (advice.curve.empty()) return;
    if (!forecasts_.empty() && advice.at < forecasts_.back().at) forecasts_.clear();
    if (!forecasts_.empty() && advice.at < forecasts_.back().at + kForecastEveryMinutes) return;
    forecasts_.push_back(advice);
    while (forecasts_.front().at < advice.at - kMinutesPerDay)
        forecasts_.pop_front();
}

void ActionLog::explain(CapacityAction& action, const CapacityAdvice& advice,
                        std::int64_t leadMs) const
{
    const Minute horizon = advice.at + leadMs / kCapacityMinuteMs + 1;
    ForecastPoint highest{.minute = horizon};
    for (const ForecastPoint& point : advice.curve)
        if (point.minute <= horizon && point.p50 > highest.p50) highest = point;
    action.expectedLoad = highest.p50 > action.load ? highest.p50 : advice.peak;
    Minute since = advice.at;
    if (action.kind == CapacityActionKind::kOrder) {
        for (auto past = forecasts_.rbegin(); past != forecasts_.rend(); ++past) {
            if (upperForecastAt(past->curve, highest.minute) < action.expectedLoad) break;
            since = past->at;
        }
    }
    action.forecastMs = since * kCapacityMinuteMs;
}

void ActionLog::add(CapacityAction action, Effects& effects)
{
    action.id = actions_.empty() ? 1 : actions_.back().id + 1;
    if (actions_.size() >= kActionsKept) {
        if (!actions_.front().evaluated) closeAction(actions_.front(), effects);
        actions_.erase(actions_.begin());
    }
    effects.say(EventSeverity::kInfo,
                action.kind == CapacityActionKind::kOrder ? EventCode::kNodesOrdered
                                                          : EventCode::kNodesReduced,
                "action " + std::to_string(action.id) + ": " + describe(action));
    actions_.push_back(std::move(action));
}

bool ActionLog::observe(const CapacityInputs& inputs, std::uint32_t reactiveNodes,
                        std::int64_t leadMs, Effects& effects)
{
    const std::int64_t patienceMs = 3 * leadMs + 15 * kCapacityMinuteMs;
    bool evaluated = false;
    for (CapacityAction& action : actions_) {
        if (action.evaluated) continue;
        bool complete = true;
        const auto stamp = [&](std::int64_t& ms, bool reached) {
            if (ms == 0 && reached) ms = inputs.nowMs;
            complete = complete && ms != 0;
        };
        if (action.kind == CapacityActionKind::kOrder) {
            stamp(action.readyMs, inputs.live >= action.toNodes);
            stamp(action.reactiveMs,
                  reactiveNodes >= action.toNodes
                      || reactiveNodes > std::max(action.fromNodes, action.reactiveNodes));
            stamp(action.loadCameMs, hasLoadCome(action, inputs.load));
        } else {
            stamp(action.readyMs, inputs.paidFor() <= action.toNodes);
            stamp(action.reactiveMs,
                  reactiveNodes <= action.toNodes
                      || reactiveNodes < std::min(action.fromNodes, action.reactiveNodes));
        }
        if (!complete && inputs.nowMs < action.takenMs + patienceMs) continue;
        closeAction(action, effects);
        evaluated = true;
    }
    return evaluated;
}

}  // namespace foreshard
