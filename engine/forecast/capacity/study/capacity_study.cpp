#include "engine/forecast/capacity/study/capacity_study.h"

#include "engine/forecast/capacity/reactive_policy.h"
#include "engine/forecast/capacity/study/rival_rules.h"

#include <limits>

namespace foreshard {
namespace {

constexpr int kScoringBisections = 14;

class CapacityScorer {
public:
    CapacityScorer(const ForecastRun& run, const CapacityTerms& terms)
        : run_(run),
          scored_{run.loads, run.scoredFrom, run.stepMinutes, terms},
          checkSteps_(stepsIn(kGateCheckMinutes, run.stepMinutes))
    {
        for (std::size_t step = run.scoredFrom; step < run.loads.size(); step += checkSteps_) {
            const ForecastRecord record = run.record().slice(0, step);
            const bool isReview = verdicts_.size() % (kGateReviewMinutes / kGateCheckMinutes) == 0;
            reactive_.push_back(isReview ? tuneReactiveRule(before(step)).setting
                                         : reactive_.back());
            verdicts_.push_back(checkLateness(
                isReview ? judgeOutcomes(record, terms) : verdicts_.back(), record, terms));
        }
    }

    CapacityStudy score() const
    {
        const RuleSetting& reactive = reactive_.front();
        const std::vector<std::pair<const char*, HeadroomReplay>> rivals{
            {"fixed", tuned({fixedRule()})},
            {"flink", tuned({flinkRules().front()})},
            {"flink_tuned", tuned(flinkRules())},
            {"hpa", tuned(hpaRules())},
            {"reactive", following(run_.loads, reactive)}};
        CapacityStudy study;
        double baseline = std::numeric_limits<double>::infinity();
        for (const auto& rival : rivals)
            baseline = std::min(baseline, fit(rival.second).nodeSteps);
        for (const auto& [name, replay] : rivals)
            study.policies.push_back(scoreOf(name, replay, baseline));
        study.baseline = std::ranges::min(study.policies, {}, &PolicyScore::nodeHours);
        study.policies.push_back(scoreOf("forecast", gated(reactive), baseline));
        study.policies.push_back(scoreOf("oracle", tuned(oracleRules()), baseline));
        for (const std::size_t model : {kLinearModel, kNetworkModel}) {
            const std::vector<double>& peaks = run_.peaks[model];
            if (std::isnan(peaks[scored_.from])) continue;
            const ReplayPeriod period =
                before(scored_.from).last(verdicts_.front().replayedMinutes);
            study.models.push_back(
                scoreOf(model == kLinearModel ? "linear" : "network",
                        following(peaks, tuneForecastRule(period, peaks).setting), baseline));
        }
        study.verdict = verdicts_.front();
        study.openShare = static_cast<double>(std::ranges::count(verdicts_, CapacityGate::kOpen,
                                                                 &GateVerdict::gate))
                          / static_cast<double>(verdicts_.size());
        study.unattendedReactive = unattended(false);
        study.unattendedForecast = unattended(true);
        return study;
    }

private:
    // The history that the engine would have at `step`.
    ReplayPeriod before(std::size_t step) const
    {
        return ReplayPeriod{scored_.loads.first(step), 0, run_.stepMinutes, scored_.terms}
            .last(kLoadHistoryMinutes)
            .warmedUp();
    }

    double hours(double steps) const { return steps * run_.stepMinutes / 60; }

    std::size_t checkOf(std::size_t step) const
    {
        return (std::max(step, scored_.from) - scored_.from) / checkSteps_;
    }

    HeadroomFit fit(const HeadroomReplay& replay) const
    {
        return fitHeadroom(replay, scored_.terms.lateShare, kScoringBisections);
    }

    CapacityCurve curveOf(std::span<const double> signal, const RuleSetting& setting) const
    {
        return {signal, run_.stepMinutes, setting.shape, setting.meanLoad};
    }

    HeadroomReplay tuned(const std::vector<RivalRule>& rules) const
    {
        const ReplayPeriod period = before(scored_.from);
        std::vector<double> costs(rules.size());
        std::ranges::transform(rules, costs.begin(), [&](const RivalRule& rule) {
            return fitHeadroom(std::bind_front(rule, period), period.terms.lateShare).nodeSteps;
        });
        return std::bind_front(*(rules.begin() + (std::ranges::min_element(costs) - costs.begin())),
                               scored_);
    }

    HeadroomReplay following(std::span<const double> signal, const RuleSetting& setting) const
    {
        return [this, curve = curveOf(signal, setting)](double headroom) {
            return replayCapacity(scored_,
                                  [&](std::size_t step) { return curve.at(step, headroom); });
        };
    }

    // The gate keeps deciding during the scored part. The forecast rule keeps the setting with
    // which the gate first opened, and both rules' capacities are varied in proportion.
    HeadroomReplay gated(const RuleSetting& reactive) const
    {
        const auto open = std::ranges::find(verdicts_, CapacityGate::kOpen, &GateVerdict::gate);
        if (open == verdicts_.end()) return following(run_.loads, reactive);
        const double ratio = (1 + open->forecast.headroom) / (1 + reactive.headroom);
        return [this, ratio, fallback = curveOf(run_.loads, reactive),
                forecast = curveOf(run_.peaks[open->model], open->forecast)](double headroom) {
            return replayCapacity(scored_, [&](std::size_t step) {
                return verdicts_[checkOf(step)].gate == CapacityGate::kOpen
                           ? forecast.at(step, (1 + headroom) * ratio - 1)
                           : fallback.at(step, headroom);
            });
        };
    }

    UnattendedScore unattended(bool usesForecast) const
    {
        std::optional<CapacityCurve> curve;
        std::size_t check = 0;
        RuleSetting setting;
        const FluidTotals totals = replayCapacity(scored_, [&](std::size_t step) {
            if (!curve || check != checkOf(step)) {
                check = checkOf(step);
                const GateVerdict& verdict = verdicts_[check];
                const bool follows = usesForecast && verdict.gate == CapacityGate::kOpen;
                setting = follows ? verdict.forecast : reactive_[check];
                curve = curveOf(follows ? run_.peaks[verdict.model] : run_.loads, setting);
            }
            return curve->at(step, setting.headroom);
        });
        return {hours(totals.nodeSteps), totals.lateShare()};
    }

    PolicyScore scoreOf(const char* name, const HeadroomReplay& replay, double baseline) const
    {
        const HeadroomFit atTarget = fit(replay);
        const double days = static_cast<double>(scored_.measuredMinutes()) / kMinutesPerDay;
        PolicyScore score{name, hours(atTarget.nodeSteps), replay(atTarget.headroom).starts / days,
                          1};
        bisectHeadroom(kScoringBisections, [&](double headroom) {
            const FluidTotals totals = replay(headroom);
            if (totals.nodeSteps > baseline)
                return headroom > atTarget.headroom || atTarget.nodeSteps >= baseline;
            score.lateShareAtBaseline = std::min(score.lateShareAtBaseline, totals.lateShare());
            return false;
        });
        return score;
    }

    const ForecastRun& run_;
    ReplayPeriod scored_;
    std::size_t checkSteps_;
    std::vector<GateVerdict> verdicts_;  // one for each check
    std::vector<RuleSetting> reactive_;
};

}  // namespace

CapacityStudy studyCapacity(const ForecastRun& run, const CapacityTerms& terms)
{
    return CapacityScorer(run, terms).score();
}

}  // namespace foreshard
