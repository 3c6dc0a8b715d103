#include "engine/common/model/plan_score.h"
#include "ui/bridge/capacity_time.h"
#include "ui/bridge/policy_scores.h"
#include "ui/forecast/forecast_cards.h"
#include "ui/theme/formatting.h"

#include <QObject>

namespace foreshard::ui {
namespace {

QString absoluteShareText(double share)
{
    return formatPercent(clampPpm(std::abs(share) * kOneNode));
}

// The current policy, and the previous one for comparison.
QString policiesText(const ClusterSnapshot& snapshot, const SnapshotHistory& history)
{
    constexpr qsizetype kNamed = 2;
    const std::vector<PolicyScore> scores = policyScores(history, snapshot.wallMs);
    QStringList said;
    if (scores.empty() || scores.front().policy != snapshot.policy)
        said << policyText(snapshot.policy);
    for (auto one = scores.begin(); one != scores.end() && said.size() < kNamed; ++one) {
        const double rate =
            1000 * static_cast<double>(one->checkpoints) / static_cast<double>(one->spanMs);
        said << QObject::tr("%1 (%2 checkpoints/s, highest recovery estimate %3)")
                    .arg(policyText(one->policy), formatNumber(std::round(10 * rate) / 10),
                         estimateText(formatMillis(static_cast<double>(one->awayMs))));
    }
    return said.join(QObject::tr("; previously: "));
}

ForecastCard capacityModelCard(const CapacitySnapshot& capacity)
{
    const CapacityAdvice& advice = capacity.advice;
    const bool used = advice.gate == CapacityGate::kOpen;
    ForecastCard card{QObject::tr("24-hour forecast"),
                      used ? QObject::tr("In use") : QObject::tr("Not in use")};
    const QString lead = roundedSpanText(capacity.terms.leadMs);
    card.rows = {{QObject::tr("Load history"),
                  roundedSpanText(capacity.historyMinutes * CapacityTime::kMsPerMinute)},
                 {QObject::tr("Lead time"), capacity.leadMeasured ? lead : estimateText(lead),
                  capacity.leadMeasured ? QObject::tr("measured") : QObject::tr("assumed")}};
    if (!advice.model.empty()) card.lines << QObject::tr("Model: %1").arg(plainText(advice.model));
    if (advice.replayedMinutes > 0) {
        const QString replay =
            advice.savedShare >= 0 ? QObject::tr(
                "In a replay of %1, the forecast needed %2 fewer node-hours than reactive scaling.")
                                   : QObject::tr(
                                       "In a replay of %1, the forecast needed %2 more node-hours "
                                       "than reactive scaling.");
        card.lines << replay.arg(
            roundedSpanText(advice.replayedMinutes * CapacityTime::kMsPerMinute),
            estimateText(absoluteShareText(advice.savedShare)));
    }
    if (!advice.problem.empty()) card.lines << engineText(advice.problem);
    card.footnote = QObject::tr("The lead time runs from ordering a node to its first live shard.");
    return card;
}

ForecastCard shardModelCard(const PredictorStatus& predictor)
{
    ForecastCard card{QObject::tr("Shard forecast")};
    card.lines << QObject::tr("Model: %1").arg(engineText(predictor.model));
    const GateCode code = predictor.gateCode;
    if (code == GateCode::kNoAnswer || code == GateCode::kFailed
        || code == GateCode::kInvalidForecast)
        card.lines << QObject::tr("Forecast model unavailable, using recent load");
    if (code == GateCode::kInaccurate)
        card.lines << QObject::tr("Forecast model inaccurate, using recent load");
    if (predictor.errorRatio <= 0) {
        card.lines << QObject::tr("No forecast has been scored yet.");
        return card;
    }
    const QString error = predictor.errorRatio <= 1
                              ? QObject::tr("Forecast error is %1 below a moving average.")
                              : QObject::tr("Forecast error is %1 above a moving average.");
    card.lines << error.arg(absoluteShareText(1 - predictor.errorRatio))
               << QObject::tr("%1 of the loads stayed below p90.")
                      .arg(absoluteShareText(predictor.coverageP90));
    card.footnote = QObject::tr("Forecaster weights: %1").arg(engineText(predictor.experts));
    return card;
}

}  // namespace

std::vector<ForecastCard> modelCards(const ClusterSnapshot& now, const SnapshotHistory& history)
{
    std::vector<ForecastCard> cards{capacityModelCard(now.capacity), shardModelCard(now.predictor)};
    cards.push_back(
        {.title = QObject::tr("Interval policy"), .lines = {policiesText(now, history)}});
    if (const std::string plans = describe(scoreOf(now.proposals)); !plans.empty())
        cards.push_back({.title = QObject::tr("Planner"), .lines = {engineText(plans) + u'.'}});
    return cards;
}

}  // namespace foreshard::ui
