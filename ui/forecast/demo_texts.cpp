#include "ui/forecast/demo_texts.h"

#include "ui/forecast/capacity_scene.h"
#include "ui/theme/formatting.h"

namespace foreshard::ui {
namespace {

QString demoOrderCaption(const DemoState& state, const CapacitySnapshot& capacity)
{
    const auto first = std::ranges::find_if(capacity.actions, [&](const CapacityAction& one) {
        return one.kind == CapacityActionKind::kOrder && one.takenMs > state.evening.fromMs;
    });
    if (first == capacity.actions.end()) return QObject::tr("No node was ordered.");
    return (first->cause == CapacityCause::kForecast
                ? QObject::tr("A node takes %1 to start. From %2, the engine orders nodes for the "
                              "load that it expects.")
                : QObject::tr("A node takes %1 to start. The first was ordered at %2 for measured "
                              "load, not by the forecast."))
        .arg(roundedSpanText(capacity.terms.leadMs), clockMinuteText(first->takenMs));
}

QString demoPeakCaption(const ClusterSnapshot& now)
{
    std::int64_t longestMs = -1;
    for (const RecoverySnapshot& one : now.recoveries)
        if (one.cause == RestoreCause::kNodeKilled) longestMs = std::max(longestMs, one.totalMs);
    if (longestMs < 0) return QObject::tr("Demand has quadrupled. Next, the demo kills a node.");
    return QObject::tr(
               "Demand quadrupled, and a node was killed. Its shards recovered in %1 of "
               "real time.")
        .arg(formatMillis(static_cast<double>(longestMs)));
}

}  // namespace

QString demoStepTitle(DemoStep step)
{
    const QStringList titles{QObject::tr("1. Forecast"), QObject::tr("2. Scale ahead"),
                             QObject::tr("3. Serve the peak"), QObject::tr("4. Compare")};
    return titles.at(static_cast<int>(step));
}

QString demoCaption(DemoStep step, const DemoState& state, const ClusterSnapshot& now)
{
    const bool hasBegun = step <= state.step;
    switch (step) {
        case DemoStep::kForecast:
            return QObject::tr(
                "A SQL job totals a shop's sales. The predictor learns the evening "
                "peak from twelve generated days.");
        case DemoStep::kScaleAhead:
            if (!hasBegun)
                return QObject::tr("Nodes take time to start, so they must be ordered early.");
            return demoOrderCaption(state, now.capacity);
        case DemoStep::kPeak:
            if (!hasBegun) return QObject::tr("Demand will quadruple, and a node will be killed.");
            return demoPeakCaption(now);
        case DemoStep::kResult:
            break;
    }
    if (!hasBegun) return QObject::tr("Would reactive scaling have done as well?");
    return savedText(now);
}

QString demoStatusText(const DemoState& state)
{
    if (!state.problem.empty()) return engineText(state.problem);
    QString text;
    switch (state.clock) {
        case DemoClock::kAwaitsEngine:
            text = QObject::tr("The clock waits for the job and its nodes to start.");
            break;
        case DemoClock::kAwaitsForecast:
            text = QObject::tr("The clock waits for the forecast. The model is learning.");
            break;
        case DemoClock::kRuns:
            text = QObject::tr("An evening in an online shop.");
            break;
        case DemoClock::kEnded:
            text = QObject::tr("The evening is over. The job keeps running: try the other pages.");
            break;
    }
    if (!state.onCluster) return text;
    return text + u' ' + QObject::tr("Each node is a machine. Closing this demo stops them all.");
}

QString demoModelText(const ClusterSnapshot& now)
{
    const CapacityAdvice& advice = now.capacity.advice;
    if (now.flow.lagMs > 5000)
        return QObject::tr(
            "The job is not keeping up. Records that still wait are not counted yet.");
    if (advice.model.empty()) return {};
    if (advice.gate != CapacityGate::kOpen)
        return QObject::tr("The engine is not following the forecast at the moment.");
    if (advice.model != "linear") return QObject::tr("Forecast by the TorchScript network.");
    return advice.problem.empty()
               ? QObject::tr("Forecast by the linear model, which beat the TorchScript network.")
               : QObject::tr("Forecast by the linear model: LibTorch or its network is missing.");
}

ForecastScene demoScene(const DemoState& state, const ClusterSnapshot& now)
{
    const std::int64_t nowMs = now.capacity.nowMs;
    // Until there is a forecast, the chart shows the last day that the model learns from.
    const bool isLearning = nowMs <= state.evening.fromMs && now.capacity.advice.curve.empty();
    const WallRange range{state.evening.fromMs - (isLearning ? 24h / 1ms : 0),
                          std::max(state.evening.toMs, nowMs)};
    ForecastScene scene = capacityScene(now, nowMs - range.fromMs, range.toMs - nowMs);
    if (now.capacity.past.empty()) scene.emptyText = QObject::tr("The job is starting.");
    scene.range = range;
    scene.leastTop = 6 * kOneNode;
    scene.leadMs = 0;
    scene.planned.clear();
    scene.marks.clear();
    const QString text = QObject::tr("Node failure");
    if (state.killedMs != 0)
        scene.marks.push_back({state.killedMs, ForecastMarkKind::kFailure, u' ' + text, text});
    return scene;
}

}  // namespace foreshard::ui
