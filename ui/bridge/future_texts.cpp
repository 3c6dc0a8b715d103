#include "ui/bridge/future_texts.h"

#include "ui/bridge/capacity_time.h"
#include "ui/bridge/commands/scaling_effect.h"
#include "ui/bridge/future_picture.h"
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

// A compressed clock differs from the UTC clock in the header.
QString capacityClockText(const ClusterSnapshot& now, std::int64_t ms)
{
    return (now.capacity.clockSpeed > 1 ? QObject::tr("%1 simulated time")
                                        : QStringLiteral("%1 UTC"))
        .arg(clockMinuteText(ms));
}

}  // namespace

QString tenthsText(double value)
{
    return formatNumber(std::abs(value) < 100 ? std::round(10 * value) / 10 : std::round(value));
}

QString fineRateText(double perSecond)
{
    if (!(perSecond > 0 && perSecond < 10)) return formatRate(perSecond);
    if (perSecond < 0.01) return tenthsText(3600 * perSecond) + QStringLiteral(" rec/h");
    const double unit = std::pow(10, std::floor(std::log10(perSecond)) - 1);
    return formatNumber(std::round(perSecond / unit) * unit) + QStringLiteral(" rec/s");
}

QString nodeHoursText(std::int64_t tenths)
{
    const auto size = static_cast<std::uint64_t>(std::abs(tenths));
    const QChar point = formatNumber(0.5).at(1);
    return formatCount(size / 10) + point + QString::number(size % 10);
}

QString estimateText(const QString& figure) { return kEstimateSign + figure; }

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

QString nextLoadText(const ClusterSnapshot& now)
{
    if (forecastEnd(now) == now.wallMs)
        return QObject::tr("There is no forecast while the job is not running.");
    if (!hasLongForecast(now)) return longForecastStartText(now.capacity);
    const CapacityTime time(now);
    const FutureCurve curve = clusterFuture(now);
    const std::optional<FuturePoint> turn = nextTurn(curve);
    if (!turn) {
        return QObject::tr("Load is forecast to stay near %1 for the next %2.")
            .arg(estimateText(nodeLoadText(curve.front().p50)),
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
    return text.arg(estimateText(nodeLoadText(turn->p50)),
                    capacityClockText(now, rounded(time.toClock(turn->wallMs))),
                    roundedSpanText(rounded(inMs)));
}

QString nextExpectedText(const ClusterSnapshot& now)
{
    if (forecastEnd(now) == now.wallMs || !forecastsRate(now)) return nextLoadText(now);
    const std::vector<RatePoint>& future = now.capacity.advice.rates.future;
    if (future.empty()) return nextLoadText(now);
    const auto [low, high] = std::ranges::minmax(future, {}, &RatePoint::p50);
    const QString rate = estimateText(fineRateText(high.p50));
    if (!(high.p50 > 1.2 * low.p50)) {
        return QObject::tr("Input is forecast at %1 for the next %2.")
            .arg(rate, roundedSpanText(24 * CapacityTime::kMsPerHour));
    }
    const std::int64_t peakMs =
        std::max(high.minute * CapacityTime::kMsPerMinute, now.capacity.nowMs);
    return QObject::tr("Input is forecast to peak at %1 around %2.")
        .arg(rate, capacityClockText(now, peakMs));
}

QString nextActionText(const ClusterSnapshot& now)
{
    const CapacitySnapshot& capacity = now.capacity;
    if (forecastEnd(now) == now.wallMs || !hasLongForecast(now)) return {};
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

QString savedText(const ClusterSnapshot& now)
{
    const ScalingEffect effect = scalingEffectOf(now.capacity);
    if (!effect.forecastActed) {
        return now.capacity.mode == AutoscaleMode::kAuto
                   ? QObject::tr("Nothing yet: the forecast has not changed the node count.")
                   : QObject::tr("Nothing yet: autoscaling is off (see Cluster, Machines).");
    }
    const QString cost = effect.savedTenths() >= 0
                             ? QObject::tr("%1 fewer node-hours than reactive scaling in %2.")
                             : QObject::tr("%1 more node-hours than reactive scaling in %2.");
    return cost.arg(estimateText(nodeHoursText(effect.savedTenths())),
                    roundedSpanText(effect.minutes * CapacityTime::kMsPerMinute))
           + u' '
           + QObject::tr("%1 of the records were late, against %2.")
                 .arg(formatPercent(effect.lateShare),
                      estimateText(formatPercent(effect.reactiveLateShare)));
}

}  // namespace foreshard::ui
