#include "ui/bridge/capacity_time.h"
#include "ui/forecast/forecast_cards.h"
#include "ui/theme/formatting.h"

#include <QDateTime>
#include <QLocale>

#include <map>

namespace foreshard::ui {
namespace {

QString lateShareText(double late, double all)
{
    return formatPercent(all > 0 ? clampPpm(kOneNode * late / all) : 0);
}

QString incidentDayText(std::int64_t ms)
{
    return QLocale().toString(QDateTime::fromMSecsSinceEpoch(ms, Qt::UTC).date(), u"d MMM");
}

QStringList milestoneRow(const QString& name, std::int64_t atMs, std::int64_t loadMs, bool over)
{
    if (atMs == 0)
        return {name, unknownText(), over ? QObject::tr("did not happen") : QObject::tr("not yet")};
    if (loadMs == 0 || atMs == loadMs) return {name, clockMinuteText(atMs)};
    const QString distance =
        atMs < loadMs ? QObject::tr("%1 ahead") : QObject::tr("%1 after the load");
    // A longer span is the difference of the two times shown, which have no seconds.
    constexpr std::int64_t kMinute = CapacityTime::kMsPerMinute;
    std::int64_t spanMs = std::abs(loadMs - atMs);
    if (spanMs >= 2 * kMinute) spanMs = std::abs(loadMs / kMinute - atMs / kMinute) * kMinute;
    return {name, clockMinuteText(atMs), distance.arg(roundedSpanText(spanMs))};
}

QString incidentRecoveryText(const CapacityIncident& incident, bool compressed)
{
    QString took = formatMillis(static_cast<double>(incident.recoveryMs));
    if (compressed) took = QObject::tr("%1 of real time").arg(took);
    const QString failure = QObject::tr("A node failed at %1. Recovery took %2")
                                .arg(clockMinuteText(incident.failedMs), took);
    if (incident.recoveryTargetMs <= 0) return failure + u'.';
    return (incident.recoveryMs <= incident.recoveryTargetMs
                ? QObject::tr("%1, within the %2 target.")
                : QObject::tr("%1 and missed the %2 target."))
        .arg(failure, formatSpan(incident.recoveryTargetMs));
}

ForecastCard peakCard(const CapacityIncident& incident, const CapacitySnapshot& capacity)
{
    const bool over = incident.endedMs != 0;
    const std::int64_t loadMs = incident.loadCameMs;
    ForecastCard card{
        QObject::tr("Load peak from %1").arg(clockMinuteText(loadMs)),
        over ? QObject::tr("Ended %1, %2")
                   .arg(incidentDayText(incident.endedMs), clockMinuteText(incident.endedMs))
             : QObject::tr("In progress"),
        !over};
    if (loadMs == 0)
        card.title = over ? QObject::tr("Extra nodes not needed") : QObject::tr("Peak expected");
    const QString known = incident.cause == CapacityCause::kExpectation
                              ? QObject::tr("Declared at")
                              : QObject::tr("Forecast at");
    card.rows = {milestoneRow(known, incident.forecastMs, loadMs, true),
                 milestoneRow(QObject::tr("Acted at"), incident.actedMs, loadMs, over),
                 milestoneRow(QObject::tr("First node ready at"), incident.readyMs, loadMs, over),
                 milestoneRow(QObject::tr("Load arrived at"), loadMs, 0, over),
                 {QObject::tr("Nodes"),
                  QStringLiteral("%1 \u2192 %2").arg(incident.fromNodes).arg(incident.toNodes)}};
    if (incident.forecastMs == 0) card.rows.front().back() = QObject::tr("not forecast");
    const QString reactive = lateShareText(incident.reactive.lateWork, incident.reactive.work);
    card.rows.insert(card.rows.end() - 1,
                     QStringList{QObject::tr("Late records"),
                                 lateShareText(static_cast<double>(incident.lateRecords),
                                               static_cast<double>(incident.records)),
                                 QObject::tr("%1 if reactive").arg(estimateText(reactive))});
    if (incident.recoveredShards > 0)
        card.lines << incidentRecoveryText(incident, capacity.clockSpeed > 1);
    card.footnote = QObject::tr("A record is late if it waits longer than %1.")
                        .arg(roundedSpanText(capacity.terms.lateAfterMs));
    return card;
}

ForecastCard preparationCard(const CapacityAction& action)
{
    const bool over = action.evaluated;
    const std::int64_t loadMs = action.loadCameMs;
    return {QObject::tr("Peak on %1").arg(shardName(action.shard)),
            over ? incidentDayText(action.takenMs) : QObject::tr("In progress"),
            !over,
            {milestoneRow(QObject::tr("Forecast at"), action.forecastMs, loadMs, true),
             milestoneRow(QObject::tr("Acted at"), action.takenMs, loadMs, over),
             milestoneRow(QObject::tr("Shard ready at"), action.readyMs, loadMs, over),
             milestoneRow(QObject::tr("Load arrived at"), loadMs, 0, over),
             milestoneRow(QObject::tr("Reactive action at"), action.reactiveMs, loadMs, over)}};
}

}  // namespace

std::vector<ForecastCard> incidentCards(const ClusterSnapshot& now)
{
    const CapacitySnapshot& capacity = now.capacity;
    std::vector<CapacityAction> prepared = capacity.actions;
    std::erase_if(prepared, [](const CapacityAction& one) {
        return one.kind != CapacityActionKind::kPrepareShard;
    });
    std::multimap<std::int64_t, ForecastCard, std::greater<>> byTime;
    for (const CapacityIncident& incident : capacity.incidents) {
        ForecastCard card = peakCard(incident, capacity);
        const auto shards = std::erase_if(prepared, [&](const CapacityAction& one) {
            return one.takenMs >= incident.actedMs
                   && (incident.endedMs == 0 || one.takenMs <= incident.endedMs);
        });
        if (shards > 0) card.rows.back() << QObject::tr("shards prepared: %1").arg(shards);
        byTime.emplace(incident.actedMs, std::move(card));
    }
    for (const CapacityAction& action : prepared)
        byTime.emplace(action.takenMs, preparationCard(action));
    std::vector<ForecastCard> cards;
    cards.reserve(byTime.size());
    for (auto& [atMs, card] : byTime)
        cards.push_back(std::move(card));
    return cards;
}

}  // namespace foreshard::ui
