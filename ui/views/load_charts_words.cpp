#include "ui/views/load_charts_words.h"

#include "ui/theme/formatting.h"
#include "ui/views/load_charts_panel.h"

namespace foreshard::ui {

namespace {

QString coloured(const QColor& colour, const QString& word)
{
    return QStringLiteral("<span style='color:%1'>%2</span>").arg(colour.name(), word);
}

}  // namespace

void ChartWords::sayLoad(LoadChartsPanel& panel, ShardId chosen,
                         std::optional<NodeId> chosenNode) const
{
    const QString when = formatTime(atMs).left(10);
    Ppm actual = 0;
    Ppm predicted = 0;
    QString band;
    if (chosenNode) {
        const auto* node = sampleAt(bridge.history().samples(*chosenNode), atMs);
        if (node == nullptr) return panel.setWords({}, {});
        actual = node->load;
        predicted = node->predicted;
    } else {
        const auto* shard = sampleAt(bridge.history().samples(chosen), atMs);
        if (shard == nullptr) return panel.setWords({}, {});
        actual = shard->actual;
        predicted = shard->predicted;
        if (bridge.live())
            band = QObject::tr("p10 to p90 %1 to %2")
                       .arg(formatPercent(shard->p10), formatPercent(shard->p90));
    }
    const QString solid = QObject::tr("\u2014 actual %1").arg(formatPercent(actual));
    const QString dashed = QObject::tr("\u254C predicted %1").arg(formatPercent(predicted));
    QStringList parts{coloured(tokens.textSoft, when), coloured(tokens.actual, solid),
                      coloured(tokens.predicted, dashed)};
    if (!band.isEmpty()) parts << coloured(tokens.textSoft, band);
    panel.setWords(parts.join(QStringLiteral("&nbsp;&nbsp;&nbsp;")),
                   QObject::tr("At %1 UTC actual load %2, predicted %3. %4")
                       .arg(when, formatPercent(actual), formatPercent(predicted), band));
}

void ChartWords::sayInterval(LoadChartsPanel& panel, ShardId chosen, bool newest) const
{
    const auto* sample = sampleAt(bridge.history().samples(chosen), atMs);
    if (sample == nullptr) return;
    const QString interval = formatInterval(sample->intervalMs);
    QString reason;
    // The reason is known for now only; it is not said for another moment.
    if (newest && bridge.live())
        for (const ShardSnapshot& shard : bridge.snapshot()->shards)
            if (shard.id == chosen) reason = engineText(shard.intervalReason, 120);
    QString words = coloured(tokens.accent, QObject::tr("\u2014 %1").arg(interval));
    const int room = panel.width() / 2;
    reason = panel.fontMetrics().elidedText(reason, Qt::ElideRight, room);
    if (!reason.isEmpty())
        words += QStringLiteral("&nbsp;&nbsp;&nbsp;")
                 + coloured(tokens.textSoft, reason.toHtmlEscaped());
    panel.setWords(words, QObject::tr("Interval %1. %2").arg(interval, reason));
}

void ChartWords::sayFigure(LoadChartsPanel& panel, ShardId chosen,
                           std::optional<ShardMetric> metric) const
{
    QString words;
    if (metric) {
        const auto* sample = sampleAt(bridge.history().samples(chosen), atMs);
        if (sample != nullptr) words = metricText(*metric, metricOf(*metric, *sample));
    } else if (const auto* total = sampleAt(bridge.history().cluster(), atMs); total != nullptr) {
        words = QObject::tr("\u2014 p50 %1   \u254C p99 %2")
                    .arg(total->latency.p50 > 0 ? formatMicros(total->latency.p50) : unknownText(),
                         formatMicros(total->latency.p99));
    }
    panel.setWords(coloured(tokens.actual, words), words);
}

void drawLatency(LoadChartsPanel& panel, const SnapshotHistory& history, WallMillis fromMs,
                 WallMillis nowMs, std::int64_t limitMs)
{
    constexpr double kMicros = 1000;
    const auto line = [&](auto value) {
        return decimate(history.cluster(), fromMs, nowMs, kChartPointsMax, value);
    };
    const auto p50 = line(
        [](const ClusterSample& one) { return static_cast<double>(one.latency.p50) / kMicros; });
    const auto p99 = line(
        [](const ClusterSample& one) { return static_cast<double>(one.latency.p99) / kMicros; });
    panel.setTitle(QObject::tr("Latency of records, ms"));
    panel.setHighest(axisEnd(highestOf(p99), 1));
    // What files tell, which comes first, has no median.
    const auto known =
        std::find_if(p50.begin(), p50.end(), [](const ChartPoint& one) { return one.value > 0; });
    panel.setLine(0, {known, p50.end()});
    panel.setLine(1, p99);
    panel.setLimit(static_cast<double>(limitMs));
}

}  // namespace foreshard::ui
