#include "ui/views/load_charts_words.h"

#include "ui/bridge/shard_names.h"
#include "ui/theme/formatting.h"
#include "ui/views/load_charts_panel.h"

namespace foreshard::ui {

namespace {

QString coloured(const QColor& colour, const QString& word)
{
    return QStringLiteral("<span style='color:%1'>%2</span>").arg(colour.name(), word);
}

using LegendPart = std::pair<QColor, QString>;

// Adds the capacity of the panel's outlook at that time.
void setLegend(LoadChartsPanel& panel, const ChartWords& words, std::vector<LegendPart> parts)
{
    const auto& capacity = panel.overlay()->content().outlook.capacity;
    const auto after = std::ranges::upper_bound(capacity, words.atMs, {}, &ChartPoint::timeMs);
    if (after != capacity.begin()) {
        const Ppm load = clampPpm(std::prev(after)->value * kOneNode / 100);
        parts.emplace_back(words.tokens.accent,
                           QObject::tr("\u2014 capacity %1").arg(formatPercent(load)));
    }
    QStringList shown;
    QStringList spoken;
    for (const auto& [colour, text] : parts) {
        shown << coloured(colour, text.toHtmlEscaped());
        spoken << text;
    }
    panel.setWords(shown.join(QStringLiteral("&nbsp;&nbsp; ")),
                   spoken.join(QStringLiteral(", ")));
}

QString forecastWords(const FuturePoint& point)
{
    QString words = QObject::tr("\u254C forecast %1").arg(formatPercent(point.p50));
    if (point.p10 < point.p90)
        words += u' '
                 + QObject::tr("(p10 %1, p90 %2)")
                       .arg(formatPercent(point.p10), formatPercent(point.p90));
    return words;
}

double recordsLagging(const ClusterSample& sample)
{
    return static_cast<double>(sample.behind + sample.flow.unreadRecords);
}

QString actualWords(Ppm load) { return QObject::tr("\u2014 actual %1").arg(formatPercent(load)); }

}  // namespace

void ChartWords::sayLoad(LoadChartsPanel& panel, ShardId chosen,
                         std::optional<NodeId> chosenNode) const
{
    const auto say = [&](Ppm actual, const FuturePoint& forecast) {
        setLegend(
            panel, *this,
            {{tokens.actual, actualWords(actual)}, {tokens.predicted, forecastWords(forecast)}});
    };
    if (chosenNode) {
        if (const auto* node = sampleAt(bridge.history().samples(*chosenNode), atMs))
            return say(node->load, {.p50 = node->predicted});
    } else if (const auto* shard = sampleAt(bridge.history().samples(chosen), atMs)) {
        return say(shard->actual, {atMs, shard->p10, shard->predicted, shard->p90});
    }
    panel.setWords({}, {});
}

void ChartWords::sayJob(LoadChartsPanel& panel) const
{
    const auto* total = sampleAt(bridge.history().cluster(), atMs);
    if (total == nullptr) return panel.setWords({}, {});
    setLegend(panel, *this,
              {{tokens.textSoft, momentText(total->wallMs, bridge.newest()->wallMs)},
               {tokens.textSoft, formatRate(total->recordsPerSecond)},
               {tokens.actual, actualWords(total->load)}});
}

void ChartWords::sayForecast(LoadChartsPanel& panel) const
{
    const ChartOverlay::Content& content = panel.overlay()->content();
    if (content.outlook.load.empty()) return panel.setWords({}, QObject::tr("Not forecast"));
    LegendPart what{tokens.predicted, forecastWords(futureAt(content.outlook.load, atMs))};
    if (const auto* action =
            actionNear(content.scale, content.outlook.actions, content.scale.xOf(atMs)))
        what = {tokens.accent,
                panel.fontMetrics().elidedText(action->text, Qt::ElideRight, panel.width() / 3)};
    setLegend(panel, *this, {{tokens.textSoft, momentText(atMs, bridge.newest()->wallMs)}, what});
}

void ChartWords::sayInterval(LoadChartsPanel& panel, ShardId chosen, bool newest) const
{
    const auto* sample = sampleAt(bridge.history().samples(chosen), atMs);
    if (sample == nullptr) return panel.setWords({}, {});
    const QString interval = formatInterval(sample->intervalMs);
    QString reason;
    // The reason is known for now only; it is not said for another moment.
    if (newest && bridge.live())
        for (const ShardSnapshot& shard : bridge.snapshot()->shards)
            if (shard.id == chosen)
                reason = withMachineWords(*bridge.snapshot(), engineText(shard.intervalReason));
    QString words = coloured(tokens.actual, QObject::tr("\u2014 %1").arg(interval));
    const int room = panel.width() / 2;
    // The inspector shows a reason that does not fit here.
    if (!reason.isEmpty() && panel.fontMetrics().horizontalAdvance(reason) <= room)
        words += QStringLiteral("&nbsp;&nbsp;&nbsp;")
                 + coloured(tokens.textSoft, reason.toHtmlEscaped());
    panel.setWords(words, QObject::tr("Interval %1. %2").arg(interval, reason));
}

void ChartWords::sayFigure(LoadChartsPanel& panel, ShardId chosen, ShardMetric metric) const
{
    const auto* sample = sampleAt(bridge.history().samples(chosen), atMs);
    const QString words =
        sample != nullptr ? metricText(metric, metricOf(metric, *sample)) : QString();
    setLegend(panel, *this, {{tokens.actual, words}});
}

void ChartWords::sayFigure(LoadChartsPanel& panel, JobMetric metric) const
{
    const auto* total = sampleAt(bridge.history().cluster(), atMs);
    if (total == nullptr) return panel.setWords({}, {});
    const auto say = [&](const QString& words) {
        setLegend(panel, *this, {{tokens.actual, words}});
    };
    switch (metric) {
        case JobMetric::kLatency:
            return say(
                QObject::tr("\u2014 p50 %1   \u254C p99 %2")
                    .arg(total->latency.p50 > 0 ? formatMicros(total->latency.p50) : unknownText(),
                         formatMicros(total->latency.p99)));
        case JobMetric::kThroughput:
            return say(formatRate(total->recordsPerSecond));
        case JobMetric::kLag:
            return say(metricText(ShardMetric::kWaiting, recordsLagging(*total)));
    }
}

void drawJobMetric(LoadChartsPanel& panel, const EngineBridge& bridge, JobMetric metric,
                   std::int64_t latencyLimitMs)
{
    constexpr double kMicros = 1000;
    const auto line = [&](auto value) {
        return lineAcross(bridge.history().cluster(), bridge.time().visible(), value);
    };
    if (metric != JobMetric::kLatency) {
        const bool lag = metric == JobMetric::kLag;
        const auto points = line([lag](const ClusterSample& one) {
            return lag ? recordsLagging(one) : one.recordsPerSecond;
        });
        panel.setTitle(lag ? QObject::tr("Lag of the job, records")
                           : QObject::tr("Throughput of the job, records/s"));
        panel.setHighest(axisEnd(highestOf(points), 100));
        panel.setLine(0, points);
        return panel.setLimit(0);
    }
    const auto p50 = line(
        [](const ClusterSample& one) { return static_cast<double>(one.latency.p50) / kMicros; });
    const auto p99 = line(
        [](const ClusterSample& one) { return static_cast<double>(one.latency.p99) / kMicros; });
    panel.setTitle(QObject::tr("Latency of records, ms"));
    panel.setHighest(axisEnd(highestOf(p99), 1));
    // The history of earlier releases has no median.
    const auto known =
        std::find_if(p50.begin(), p50.end(), [](const ChartPoint& one) { return one.value > 0; });
    panel.setLine(0, {known, p50.end()});
    panel.setLine(1, p99);
    panel.setLimit(static_cast<double>(latencyLimitMs));
}

}  // namespace foreshard::ui
