#include "ui/bridge/capacity_time.h"
#include "ui/bridge/commands/checkpoint_effect.h"
#include "ui/bridge/commands/scaling_effect.h"
#include "ui/forecast/forecast_cards.h"
#include "ui/forecast/rate_backtest.h"
#include "ui/theme/formatting.h"

#include <QObject>

namespace foreshard::ui {
namespace {

ForecastCard backtestCard(const RateBacktest& backtest)
{
    ForecastCard card{QObject::tr("Forecast error")};
    const std::optional<BacktestScore> score = scoreOf(backtest);
    if (!score) {
        card.lines << QObject::tr("No forecast has been scored yet.");
        return card;
    }
    const auto percent = [](double share) { return formatPercent(clampPpm(share * kOneNode)); };
    card.state = QObject::tr("Backtest over %1").arg(roundedSpanText(score->spanMs));
    card.rows = {{QObject::tr("Forecast, %1 ahead").arg(roundedSpanText(backtest.horizonMs)),
                  percent(score->forecast)},
                 {QObject::tr("Repeating the last value"), percent(score->lastValue)}};
    if (score->yesterday)
        card.rows.push_back({QObject::tr("Repeating yesterday"), percent(*score->yesterday)});
    return card;
}

ForecastCard checkpointCard(const ClusterSnapshot& now, const SnapshotHistory& history)
{
    const IntervalGain& gain = now.intervalGain;
    ForecastCard card{QObject::tr("Checkpoints")};
    const QStringList rate{QObject::tr("Per second"), checkpointRateText(now, history)};
    if (!gain.isKnown()) {
        card.rows = {rate};
        card.footnote =
            now.policy.kind == PolicyKind::kFixed
                ? QObject::tr("The interval is fixed, so the forecast does not affect it.")
                : QObject::tr("The comparison with one fixed interval needs 20 s of steady input.");
        return card;
    }
    card.rows = {rate};
    card.footnote = sameIntervalText(now);
    if (!card.footnote.isEmpty()) return card;
    card.rows = {{QString(), QObject::tr("This job"),
                  QObject::tr("Fixed at %1").arg(formatMillis(gain.singleIntervalMs))},
                 {QObject::tr("Written"), estimateText(formatByteRate(gain.bytesPerSecond)),
                  estimateText(formatByteRate(gain.singleBytesPerSecond))}};
    card.footnote = QObject::tr(
        "The fixed interval is the longest that recovers as fast at the last hour's peak.");
    card.rows.insert(card.rows.begin() + 1,
                     rate + QStringList{estimateText(tenthsText(gain.singleCheckpointsPerSecond))});
    const auto add = [&card](const QString& name, std::int64_t ownMs, std::int64_t fixedMs) {
        QStringList& row = card.rows.emplace_back(name);
        for (const std::int64_t ms : {ownMs, fixedMs})
            row << estimateText(formatNumber(static_cast<double>(ms)) + QStringLiteral(" ms"));
    };
    const RecoveryParts parts = recoveryPartsOf(now);
    add(QObject::tr("Detect and load"), parts.restoreMs, parts.restoreMs);
    add(QObject::tr("+ Replay an interval"), parts.replayMs, parts.fixedReplayMs);
    add(QObject::tr("= Recovery time"), parts.restoreMs + parts.replayMs,
        parts.restoreMs + parts.fixedReplayMs);
    return card;
}

ForecastCard scalingCard(const ClusterSnapshot& now)
{
    const ScalingEffect effect = scalingEffectOf(now.capacity);
    ForecastCard card{QObject::tr("Scaling")};
    if (!effect.forecastActed) {
        card.footnote = savedText(now);
        return card;
    }
    card.state =
        QObject::tr("Over %1").arg(roundedSpanText(effect.minutes * CapacityTime::kMsPerMinute));
    card.rows = {{QString(), QObject::tr("This job"), QObject::tr("Reactive scaling")},
                 {QObject::tr("Late records"), formatPercent(effect.lateShare),
                  estimateText(formatPercent(effect.reactiveLateShare))},
                 {QObject::tr("Node-hours"), nodeHoursText(effect.usedTenths),
                  estimateText(nodeHoursText(effect.reactiveTenths))},
                 {effect.savedTenths() >= 0 ? QObject::tr("Node-hours saved")
                                            : QObject::tr("Extra node-hours"),
                  estimateText(nodeHoursText(effect.savedTenths()))}};
    return card;
}

}  // namespace

std::vector<ForecastCard> effectCards(const ClusterSnapshot& now, const SnapshotHistory& history)
{
    return {backtestCard(historyBacktest(now.capacity)), checkpointCard(now, history),
            scalingCard(now)};
}

}  // namespace foreshard::ui
