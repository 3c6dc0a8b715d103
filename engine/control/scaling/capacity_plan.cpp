#include "engine/control/scaling/capacity_plan.h"

#include "engine/common/model/job/event_time.h"
#include "engine/control/scaling/capacity_inputs.h"
#include "engine/control/scaling/expectations.h"
#include "engine/forecast/capacity/node_target.h"

#include <cmath>

namespace foreshard {
namespace {

// The highest capacity of the interpolated curve within [first, last].
double highestCapacity(const std::vector<ForecastPoint>& curve, Minute first, Minute last)
{
    FS_CHECK(!curve.empty());
    if (curve.back().minute <= first) return nodesOfLoad(curve.back().capacity);
    double highest = 0;
    for (std::size_t i = 1; i < curve.size() && curve[i - 1].minute <= last; ++i) {
        const ForecastPoint& from = curve[i - 1];
        const ForecastPoint& to = curve[i];
        if (to.minute < first || to.minute <= from.minute) continue;
        const auto start = static_cast<double>(from.minute);
        for (const Minute minute : {std::max(first, from.minute), std::min(last, to.minute)}) {
            const double part =
                (static_cast<double>(minute) - start) / (static_cast<double>(to.minute) - start);
            highest = std::max(
                highest, std::lerp(nodesOfLoad(from.capacity), nodesOfLoad(to.capacity), part));
        }
    }
    return highest;
}

std::pair<double, CapacityCause> projectedDemand(const CapacitySnapshot& now, Minute first,
                                                 Minute last)
{
    const std::int64_t leadMs = now.terms.leadMs;
    // The highest need at which the reactive rule keeps no more than its present nodes.
    const double steady = (now.reactiveWanted - 0.01) / NodeTarget::kKept / (1 + now.correction);
    std::pair<double, CapacityCause> demand{steady, CapacityCause::kLoad};
    for (const LoadExpectation& event : now.expectations)
        if (event.fromMs <= now.nowMs)
            demand.first = nodesOfLoad(event.baseLoad) / kUsableNodeShare;
    if (now.advice.gate == CapacityGate::kOpen && !now.advice.curve.empty()) {
        demand = {highestCapacity(now.advice.curve, first, last + leadMs / kCapacityMinuteMs),
                  CapacityCause::kForecast};
    }
    for (const LoadExpectation& event : now.expectations) {
        const bool due = (last + 1) * kCapacityMinuteMs > orderTimeOf(event, leadMs)
                         && first * kCapacityMinuteMs < event.untilMs;
        const double capacity = declaredLoad(event) / kUsableNodeShare;
        if (due && capacity > demand.first) demand = {capacity, CapacityCause::kExpectation};
    }
    return demand;
}

// Of the newest node.
std::int64_t lifetimeEndMs(const CapacitySnapshot& now)
{
    std::int64_t endMs = 0;
    for (const CapacityAction& action : now.actions)
        if (action.kind == CapacityActionKind::kOrder)
            endMs = action.takenMs + now.terms.leadMs + NodeTarget::kLifetimeMs;
    return endMs;
}

std::vector<PlannedAction> ordersInProgress(const CapacitySnapshot& now)
{
    std::vector<PlannedAction> orders;
    std::uint32_t nodes = now.live;
    for (const CapacityAction& action : now.actions) {
        const std::uint32_t to = std::min(action.toNodes, now.wanted);
        if (action.kind != CapacityActionKind::kOrder || action.readyMs != 0 || action.evaluated
            || to <= nodes)
            continue;
        const std::int64_t readyMs = std::max(action.takenMs + now.terms.leadMs, now.nowMs + 1000);
        orders.push_back({action.kind, action.cause, action.takenMs, readyMs, nodes, to});
        nodes = to;
    }
    return orders;
}

}  // namespace

std::vector<PlannedAction> planCapacity(const CapacitySnapshot& now)
{
    if (now.mode != AutoscaleMode::kAuto || now.wanted == 0) return {};
    std::vector<PlannedAction> plan = ordersInProgress(now);
    if (now.advice.gate != CapacityGate::kOpen && now.expectations.empty()) return plan;
    const std::int64_t leadMs = now.terms.leadMs;
    NodeTarget target(static_cast<int>(now.wanted), lifetimeEndMs(now));
    const Minute start = now.nowMs / kCapacityMinuteMs + 1;
    for (Minute minute = start; minute < start + kMinutesPerDay;) {
        const Minute step = minute - start < 30 ? 1 : minute - start < 360 ? 5 : 30;
        const Minute next = floorTo(minute, step) + step;
        const auto [capacity, cause] = projectedDemand(now, minute, next - 1);
        const std::int64_t atMs = minute * kCapacityMinuteMs;
        const std::uint32_t before = target.nodes();
        target.follow((1 + now.correction) * capacity, atMs, now.terms);
        const std::uint32_t after = target.nodes();
        if (after > before)
            plan.push_back({CapacityActionKind::kOrder, cause, atMs, atMs + leadMs, before, after});
        if (after < before)
            plan.push_back({CapacityActionKind::kRelease, cause, atMs, atMs, before, after});
        minute = next;
    }
    return plan;
}

}  // namespace foreshard
