#include "ui/forecast/capacity_scene.h"

#include "ui/bridge/capacity_time.h"
#include "ui/bridge/commands/scaling_effect.h"
#include "ui/theme/formatting.h"

#include <QObject>

namespace foreshard::ui {
namespace {

QString nodeChangeLabel(const PlannedAction& action)
{
    if (action.kind == CapacityActionKind::kPrepareShard) return u' ' + shardName(action.shard);
    // Differences would not add up when a crowded chart leaves a mark out.
    return QStringLiteral("%1\u2192%2").arg(action.fromNodes).arg(action.toNodes);
}

void addPastLines(const CapacitySnapshot& capacity, ForecastScene& scene)
{
    const std::int64_t fromMs = scene.range.fromMs - 5 * CapacityTime::kMsPerMinute;
    for (const CapacitySample& sample : capacity.past) {
        const std::int64_t atMs = sample.minute * CapacityTime::kMsPerMinute;
        if (atMs < fromMs || atMs >= *scene.nowMs) continue;
        scene.actual.push_back({atMs, sample.load});
        // Nodes count from their order, so that the area between the lines is the saving.
        const auto mean = [&sample](double nodeMinutes, Ppm otherwise) {
            return sample.comparedMinutes > 0
                       ? clampPpm(kOneNode * nodeMinutes / sample.comparedMinutes)
                       : otherwise;
        };
        scene.capacity.push_back({atMs, mean(sample.nodeMinutes, capacityValue(sample.nodes))});
        scene.reactive.push_back({atMs, mean(sample.reactiveNodeMinutes, ScenePoint::kGap)});
        if (sample.forecast > 0)
            scene.earlier.push_back({atMs, sample.forecast, sample.forecast, sample.forecast});
    }
    scene.actual.push_back({*scene.nowMs, capacity.offeredLoad});
    if (!scalingEffectOf(capacity).forecastActed) scene.reactive.clear();
    if (!scene.reactive.empty())
        scene.reactive.push_back({*scene.nowMs, scene.reactive.back().value});
}

void addPlannedLine(const ClusterSnapshot& now, ForecastScene& scene)
{
    const std::uint32_t nodes = plannedNodesAt(now, 0) + now.capacity.starting;
    const ScenePoint current{*scene.nowMs, capacityValue(nodes)};
    scene.capacity.push_back(current);
    SceneLine& line = now.capacity.mode == AutoscaleMode::kAuto ? scene.planned : scene.capacity;
    line.push_back(current);
    for (const PlannedAction& action : now.capacity.planned) {
        if (action.kind != CapacityActionKind::kPrepareShard && action.atMs < scene.range.toMs)
            line.push_back(
                {std::max(action.atMs, line.back().atMs), capacityValue(action.toNodes)});
    }
    line.push_back({scene.range.toMs, line.back().value});
}

std::vector<PlannedAction> mergedActions(const ClusterSnapshot& now, std::int64_t mergeMs)
{
    const std::int64_t nowMs = now.capacity.nowMs;
    std::vector<PlannedAction> merged;
    std::int64_t previousMs = 0;
    const auto add = [&](const PlannedAction& next) {
        const PlannedAction* last = merged.empty() ? nullptr : &merged.back();
        if (last != nullptr && last->kind == next.kind && last->shard == next.shard
            && next.atMs - previousMs < mergeMs && (last->atMs > nowMs) == (next.atMs > nowMs))
            merged.back().toNodes = next.toNodes;
        else
            merged.push_back(next);
        previousMs = next.atMs;
    };
    for (const CapacityAction& one : now.capacity.actions) {
        if (one.kind != CapacityActionKind::kPrepareShard)
            add({one.kind, one.cause, one.takenMs, one.readyMs, one.fromNodes, one.toNodes});
    }
    for (const FutureAction& one : plannedActions(now))
        add(one.action);
    // Where marks overlap, the first is drawn.
    std::ranges::stable_sort(merged, std::greater<>(), [](const PlannedAction& one) {
        return std::max(one.fromNodes, one.toNodes) - std::min(one.fromNodes, one.toNodes);
    });
    return merged;
}

void addFailureMarks(const ClusterSnapshot& now, std::vector<ForecastMark>& marks)
{
    constexpr WallMillis kSameFailureMs = 1000;
    for (const RecoverySnapshot& one : now.recoveries) {
        if (one.cause != RestoreCause::kNodeKilled && one.cause != RestoreCause::kNodeSilent)
            continue;
        const WallMillis at = one.wallMs - std::clamp<WallMillis>(one.totalMs, 0, one.wallMs);
        // The last shard to recover represents the failure.
        if (!marks.empty() && std::abs(marks.back().atMs - at) < kSameFailureMs) marks.pop_back();
        marks.push_back({at, ForecastMarkKind::kFailure, u' ' + QObject::tr("Node failure"),
                         QObject::tr("A node failed; its shards recovered in %1")
                             .arg(formatMillis(static_cast<double>(one.totalMs)))});
    }
}

}  // namespace

Ppm capacityValue(std::uint32_t nodes)
{
    return nodes == 0 ? ScenePoint::kGap : clampPpm(static_cast<double>(nodes) * kOneNode);
}

std::vector<ForecastMark> forecastMarks(const ClusterSnapshot& now, std::int64_t mergeMs)
{
    const CapacityTime time(now);
    std::vector<ForecastMark> marks;
    addFailureMarks(now, marks);
    for (const LoadExpectation& one : now.capacity.expectations) {
        const QString factor = tenthsText(one.factor) + QChar(0xD7);
        marks.push_back({time.toWall(one.fromMs), ForecastMarkKind::kEvent, u' ' + factor,
                         QObject::tr("%1 the load is expected until %2")
                             .arg(factor, clockMinuteText(one.untilMs))});
    }
    for (const PlannedAction& one : mergedActions(now, mergeMs)) {
        const auto kind =
            one.atMs > now.capacity.nowMs ? ForecastMarkKind::kPlanned : ForecastMarkKind::kScaling;
        marks.push_back({time.toWall(one.atMs), kind, nodeChangeLabel(one), plannedText(one)});
    }
    for (const ProposalSnapshot& one : now.proposals)
        marks.push_back(
            {one.wallMs, ForecastMarkKind::kProposal, {}, QObject::tr("Proposal %1").arg(one.id)});
    for (const PlanSnapshot& one : now.plans)
        marks.push_back({one.wallMs, ForecastMarkKind::kMove, {}, engineText(one.reason, 100)});
    return marks;
}

ForecastScene capacityScene(const ClusterSnapshot& now, std::int64_t pastMs, std::int64_t aheadMs)
{
    const CapacityTime time(now);
    const std::int64_t nowMs = time.toClock(now.wallMs);
    ForecastScene scene;
    scene.title = QObject::tr("Job load and capacity");
    if (hasLongForecast(now) && now.capacity.advice.curve.empty())
        scene.title = QObject::tr("Job load and capacity, with declared events only");
    scene.nowMs = nowMs;
    scene.range = {nowMs - pastMs, nowMs + aheadMs};
    scene.speed = time.speed();
    if (now.capacity.mode != AutoscaleMode::kOff) scene.leadMs = now.capacity.terms.leadMs;
    addPastLines(now.capacity, scene);
    addPlannedLine(now, scene);
    if (hasLongForecast(now)) scene.future = clusterFuture(now);
    for (FuturePoint& point : scene.future)
        point.wallMs = time.toClock(point.wallMs);
    const FuturePoint last = futureAt(scene.future, scene.range.toMs);
    if (std::erase_if(scene.future,
                      [&](const FuturePoint& one) { return one.wallMs >= last.wallMs; })
        > 0)
        scene.future.push_back(last);
    scene.marks = forecastMarks(now, scene.range.lengthMs() / 24);
    for (ForecastMark& mark : scene.marks)
        mark.atMs = time.toClock(mark.atMs);
    return scene;
}

}  // namespace foreshard::ui
