#include "ui/bridge/future_texts.h"

#include "ui/bridge/capacity_time.h"
#include "ui/bridge/future_picture.h"
#include "ui/bridge/partition_texts.h"
#include "ui/theme/formatting.h"

#include <QObject>

#include <optional>

namespace foreshard::ui {
namespace {

bool isClearlyAbove(Ppm high, Ppm low) { return high > 1.2 * low + kOneNode / 100.0; }

// Where the next peak is nearly reached. Without a peak, the same for the lowest load.
std::optional<FuturePoint> nextTurn(const FutureCurve& curve)
{
    const Ppm load = curve.front().p50;
    const Ppm highest = std::ranges::max(curve, {}, &FuturePoint::p50).p50;
    // A bump that is small beside the day's highest load is not a peak.
    const auto rise = std::ranges::find_if(curve, [&](const FuturePoint& one) {
        return isClearlyAbove(one.p50, load) && one.p50 > load + (highest - load) / 3;
    });
    const bool rises = rise != curve.end();
    Ppm extreme = rises ? rise->p50 : std::ranges::min(curve, {}, &FuturePoint::p50).p50;
    if (!rises && !isClearlyAbove(load, extreme)) return std::nullopt;
    for (auto one = rise; one != curve.end() && !isClearlyAbove(extreme, one->p50); ++one)
        extreme = std::max(extreme, one->p50);
    FuturePoint turn = *std::ranges::find_if(curve, [&](const FuturePoint& one) {
        return std::abs(one.p50 - extreme) <= std::abs(load - extreme) / (rises ? 10 : 4);
    });
    if (rises) turn.p50 = extreme;
    return turn;
}

QString nextSecondsText(const ClusterSnapshot& now)
{
    const FutureCurve curve = clusterFuture(now, ForecastReach::kSeconds);
    const Ppm load = curve.front().p50;
    const Ppm next = curve.back().p50;
    const QString text = isClearlyAbove(next, load)
                             ? QObject::tr("Load is forecast to rise to %1 within %2.")
                         : isClearlyAbove(load, next)
                             ? QObject::tr("Load is forecast to fall to %1 within %2.")
                             : QObject::tr("Load is forecast to stay near %1 for the next %2.");
    return text.arg(nodeLoadText(next), roundedSpanText(kHorizonMs.back()));
}

QString longForecastStartText(const CapacitySnapshot& capacity)
{
    constexpr Minute kFirstForecastMinutes = 180;
    const Minute left = kFirstForecastMinutes - capacity.historyMinutes;
    if (left > 0) {
        return QObject::tr("The 24-hour forecast needs 3 h of load history and starts in %1.")
            .arg(roundedSpanText(left * CapacityTime::kMsPerMinute));
    }
    return capacity.advice.gate == CapacityGate::kNoPredictor
               ? QObject::tr(
                   "There is no 24-hour forecast: the predictor is starting or turned off.")
               : QObject::tr("The 24-hour forecast starts when more load has been recorded.");
}

QString forecastUseText(CapacityGate gate)
{
    switch (gate) {
        case CapacityGate::kNoPredictor:
            return QObject::tr("Autoscaling follows measured load until the predictor answers.");
        case CapacityGate::kShortHistory:
            return QObject::tr(
                "Autoscaling follows measured load until there are 36 h of history.");
        case CapacityGate::kNoSaving:
            return QObject::tr(
                "Autoscaling follows measured load, because the forecast saved too little in a "
                "replay.");
        case CapacityGate::kRecentLoss:
            return QObject::tr(
                "Autoscaling follows measured load, because the forecast recently did worse.");
        case CapacityGate::kOpen:
            break;
    }
    return QObject::tr("No change of the node count is planned.");
}

QString fixedCapacityText(const ClusterSnapshot& now)
{
    const double capacity = static_cast<double>(plannedNodesAt(now, now.wallMs)) * kOneNode;
    for (const FuturePoint& point : clusterFuture(now)) {
        if (point.p50 <= capacity) continue;
        return QObject::tr(
                   "Load exceeds the capacity by %1 UTC. Add nodes or turn on autoscaling on the "
                   "Cluster page.")
            .arg(clockMinuteText(CapacityTime(now).toClock(point.wallMs)));
    }
    return QObject::tr("The current nodes are enough for the forecast load.");
}

// An estimate deserves two significant digits.
QString estimatedCountText(double count)
{
    const double unit = std::pow(10, std::max(0.0, std::floor(std::log10(count)) - 1));
    return formatNumber(std::round(count / unit) * unit);
}

}  // namespace

QString tenthsText(double value)
{
    return formatNumber(std::abs(value) < 100 ? std::round(10 * value) / 10 : std::round(value));
}

QString nodeLoadText(Ppm load)
{
    if (load < 1.05 * kOneNode) return QObject::tr("%1 of a node").arg(formatPercent(load));
    return QObject::tr("%1 nodes").arg(tenthsText(static_cast<double>(load) / kOneNode));
}

QString clockMinuteText(std::int64_t ms) { return formatTime(ms).left(5); }

QString roundedSpanText(std::int64_t ms)
{
    if (ms < 1000) return formatSpan(ms);
    if (ms < 99'500 && ms != CapacityTime::kMsPerMinute)
        return QStringLiteral("%1 s").arg((ms + 500) / 1000);
    const Minute minutes = (ms + 30'000) / CapacityTime::kMsPerMinute;
    if (minutes < 60) return QStringLiteral("%1 min").arg(minutes);
    if (minutes >= 3 * kMinutesPerDay) return QStringLiteral("%1 d").arg(minutes / kMinutesPerDay);
    if (minutes >= 600 || minutes % 60 == 0) return QStringLiteral("%1 h").arg((minutes + 30) / 60);
    return QStringLiteral("%1 h %2 min").arg(minutes / 60).arg(minutes % 60);
}

QString plannedText(const PlannedAction& action)
{
    if (action.kind == CapacityActionKind::kPrepareShard)
        return QObject::tr("Prepare %1").arg(shardName(action.shard));
    if (action.toNodes == 1) return QObject::tr("Scale from %1 nodes to 1").arg(action.fromNodes);
    return QObject::tr("Scale from %1 to %2 nodes").arg(action.fromNodes).arg(action.toNodes);
}

QString nextExpectedText(const ClusterSnapshot& now)
{
    if (isWholeCluster(&now)) {
        const auto busiest =
            std::ranges::max_element(now.partitions, {}, &PartitionSnapshot::forecast);
        return QObject::tr("Partition %1 has the highest load forecast: %2.")
            .arg(busiest->id)
            .arg(formatPercent(busiest->forecast));
    }
    if (forecastEnd(now) == now.wallMs)
        return QObject::tr("There is no forecast while the job is not running.");
    if (!hasLongForecast(now)) return nextSecondsText(now);
    const CapacityTime time(now);
    const FutureCurve curve = clusterFuture(now);
    const std::optional<FuturePoint> turn = nextTurn(curve);
    if (!turn) {
        return QObject::tr("Load is forecast to stay near %1 for the next %2.")
            .arg(nodeLoadText(curve.front().p50),
                 roundedSpanText((curve.back().wallMs - now.wallMs) * time.speed()));
    }
    const QString text = turn->p50 > curve.front().p50
                             ? QObject::tr("Load is forecast to peak at %1 around %2, in %3.")
                             : QObject::tr("Load is forecast to fall to %1 by %2, in %3.");
    // The distant points of the curve are half an hour apart.
    const std::int64_t inMs = (turn->wallMs - now.wallMs) * time.speed();
    const std::int64_t unitMs =
        (inMs > 2 * CapacityTime::kMsPerHour ? 10 : 1) * CapacityTime::kMsPerMinute;
    const auto rounded = [unitMs](std::int64_t ms) {
        return ms < 2 * unitMs ? ms : (ms + unitMs / 2) / unitMs * unitMs;
    };
    // A compressed clock differs from the UTC clock in the header.
    const QString clock =
        time.speed() > 1 ? QObject::tr("%1 simulated time") : QStringLiteral("%1 UTC");
    return text.arg(nodeLoadText(turn->p50),
                    clock.arg(clockMinuteText(rounded(time.toClock(turn->wallMs)))),
                    roundedSpanText(rounded(inMs)));
}

QString nextActionText(const ClusterSnapshot& now)
{
    const CapacitySnapshot& capacity = now.capacity;
    if (forecastEnd(now) == now.wallMs) return {};
    if (!hasLongForecast(now)) return longForecastStartText(capacity);
    if (capacity.planned.empty()) {
        return capacity.mode == AutoscaleMode::kAuto ? forecastUseText(capacity.advice.gate)
                                                     : fixedCapacityText(now);
    }
    const PlannedAction& next = capacity.planned.front();
    if (next.atMs <= capacity.nowMs)
        return QObject::tr("In progress: %1, ready around %2.")
            .arg(plannedText(next), clockMinuteText(next.readyMs));
    return QObject::tr("Next action: %1 around %2.")
        .arg(plannedText(next), clockMinuteText(next.atMs));
}

PredictionSavings savingsOf(const ClusterSnapshot& now)
{
    if (isOnePartition(&now) || lacksShards(&now))
        return {QObject::tr("Not measured"), QObject::tr("A single partition has no autoscaling.")};
    const double late = now.capacity.totals.lateRecordsSaved;
    const double hours = now.capacity.totals.nodeHoursSaved;
    const bool lateDiffers = std::abs(late) >= 1;
    const bool hoursDiffer = std::abs(hours) >= 0.05;
    if (!lateDiffers && !hoursDiffer) {
        return {QObject::tr("Nothing yet"),
                now.capacity.mode == AutoscaleMode::kAuto
                    ? QObject::tr("Reactive scaling would have done the same.")
                    : QObject::tr(
                        "Savings need automatic scaling, which is off (see Cluster, Machines).")};
    }
    QString records = QObject::tr("equal lateness");
    if (lateDiffers) {
        records =
            (late > 0 ? QObject::tr("%1 fewer late records") : QObject::tr("%1 more late records"))
                .arg(estimatedCountText(std::abs(late)));
    }
    QString cost = QObject::tr("equal node-hours");
    if (hoursDiffer) {
        cost = (hours > 0 ? QObject::tr("%1 fewer node-hours") : QObject::tr("%1 more node-hours"))
                   .arg(tenthsText(std::abs(hours)));
    }
    // Lateness leads unless the difference is within the lateness target.
    const double tolerated =
        now.capacity.terms.lateShare * static_cast<double>(now.capacity.totals.records);
    const bool byRecords = lateDiffers && (!hoursDiffer || std::abs(late) > tolerated);
    return {byRecords ? records : cost,
            QObject::tr("and %1, compared with reactive scaling").arg(byRecords ? cost : records),
            true, (byRecords ? late : hours) > 0};
}

QString savedText(const ClusterSnapshot& now)
{
    const PredictionSavings savings = savingsOf(now);
    return (savings.estimated ? QObject::tr("%1 %2 (estimate).") : QStringLiteral("%1. %2"))
        .arg(savings.figure, savings.detail);
}

}  // namespace foreshard::ui
