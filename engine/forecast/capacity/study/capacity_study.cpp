#include "engine/forecast/capacity/study/capacity_study.h"

#include "engine/forecast/capacity/lateness_feedback.h"
#include "engine/forecast/capacity/study/rival_rules.h"

#include <limits>
#include <utility>

namespace foreshard {
namespace {

constexpr int kScoringBisections = 14;

// The capacity that is planned after each step.
struct Plans {
    std::vector<double> reactive;
    std::vector<double> forecast;
    std::array<std::vector<double>, kCapacityModels> models;  // each alone, without the gate
    GateVerdict firstVerdict;
    std::vector<bool> isOpen;  // the gate
};

Plans plansOf(const ForecastRun& run, const CapacityTerms& terms)
{
    const auto isForecast = [](double peak) { return !std::isnan(peak); };
    const bool hasNetwork = std::ranges::any_of(run.peaks[kNetworkModel], isForecast);
    OutcomeGate gate(terms, run.stepMinutes, hasNetwork ? 2 : 1);
    Plans plans;
    for (std::size_t step = 0; step < run.loads.size(); ++step) {
        if (step == run.scoredFrom) plans.firstVerdict = gate.verdict();
        gate.add(run.record().at(step));
        const RuleBlend& rules = gate.rules();
        const bool isOpen = gate.verdict().gate == CapacityGate::kOpen;
        plans.reactive.push_back(rules.capacity({}));
        plans.forecast.push_back(isOpen ? rules.capacity(gate.trusted()) : plans.reactive.back());
        plans.models[kLinearModel].push_back(rules.capacity({false, {true, false}}));
        plans.models[kNetworkModel].push_back(rules.capacity({false, {false, true}}));
        plans.isOpen.push_back(isOpen);
    }
    return plans;
}

// As in the engine, measured lateness corrects the plan from the second day on.
FluidTotals replayUnattended(const ReplayPeriod& period, const Plans& plans, bool usesForecast,
                             std::vector<int>& nodes)
{
    const std::size_t hourSteps = stepsIn(60, period.stepMinutes);
    ModelCluster cluster = period.clusterAt(0);
    ModelCluster reactive(period.terms, period.stepMinutes, cluster.queue().liveNodes());
    LatenessFeedback feedback;
    LatenessFeedback::Hour hour;
    std::size_t served = 0;
    for (std::size_t step = 0; step < period.loads.size(); ++step) {
        if (step == period.from) cluster.resetTotals();
        nodes.push_back(cluster.queue().liveNodes());
        if (std::isnan(period.loads[step])) continue;
        const double late = cluster.serve(period.loads[step]);
        const double modelledLate = reactive.serve(period.loads[step]);
        const bool isOpen = usesForecast && plans.isOpen[step];
        nodes.back() = cluster.queue().liveNodes();
        if (++served > 24 * hourSteps) {
            hour.work += period.loads[step];
            hour.late += late;
            hour.reactiveLate += isOpen ? modelledLate : late;
        }
        if (served % hourSteps == 0) feedback.addHour(std::exchange(hour, {}), period.terms);
        cluster.follow((isOpen ? plans.forecast : plans.reactive)[step],
                       feedback.correction(isOpen));
        reactive.follow(plans.reactive[step], feedback.correction(false));
    }
    return cluster.queue().totals();
}

class CapacityScorer {
public:
    CapacityScorer(const ForecastRun& run, const CapacityTerms& terms)
        : run_(run),
          scored_{run.loads, run.scoredFrom, run.stepMinutes, terms, run.nodeSpeed},
          plans_(plansOf(run, terms))
    {
    }

    CapacityStudy score() const
    {
        CapacityStudy study;
        study.unattended = {unattended("forecast", true), unattended("reactive", false),
                            unattended("flink", replayFlinkDefaults(scored_)),
                            unattended("hpa", replayHpaDefaults(scored_))};
        study.verdict = plans_.firstVerdict;
        const auto open =
            std::count(plans_.isOpen.begin() + static_cast<std::ptrdiff_t>(scored_.from),
                       plans_.isOpen.end(), true);
        study.openShare =
            static_cast<double>(open) / static_cast<double>(run_.loads.size() - scored_.from);
        addHindsight(study);
        return study;
    }

private:
    void addHindsight(CapacityStudy& study) const
    {
        const std::vector<std::pair<const char*, HeadroomReplay>> rivals{
            {"fixed", tuned({fixedRule()})},
            {"flink", tuned({flinkRules().front()})},
            {"flink_tuned", tuned(flinkRules())},
            {"hpa", tuned(hpaRules())},
            {"reactive", following(plans_.reactive)}};
        double baseline = std::numeric_limits<double>::infinity();
        for (const auto& rival : rivals)
            baseline = std::min(baseline, fit(rival.second).nodeSteps);
        for (const auto& [name, replay] : rivals)
            study.policies.push_back(scoreOf(name, replay, baseline));
        study.baseline = std::ranges::min(study.policies, {}, &PolicyScore::nodeHours);
        study.policies.push_back(scoreOf("forecast", following(plans_.forecast), baseline));
        study.policies.push_back(scoreOf("oracle", tuned(oracleRules()), baseline));
        for (const std::size_t model : {kLinearModel, kNetworkModel}) {
            if (std::isnan(run_.peaks[model][scored_.from])) continue;
            study.models.push_back(scoreOf(model == kLinearModel ? "linear" : "network",
                                           following(plans_.models[model]), baseline));
        }
    }

    double hours(double steps) const { return steps * run_.stepMinutes / 60; }

    double perDay(double count) const
    {
        return count * kMinutesPerDay / static_cast<double>(scored_.measuredMinutes());
    }

    UnattendedScore unattended(const char* name, const FluidTotals& totals) const
    {
        const double excess = std::max(0.0, totals.lateShare() - scored_.terms.lateShare);
        return {name, hours(totals.nodeSteps), totals.lateShare(),
                totals.nodeSteps / totals.work * (1 + 20 * excess), perDay(totals.starts)};
    }

    UnattendedScore unattended(const char* name, bool usesForecast) const
    {
        std::vector<int> nodes;
        UnattendedScore score =
            unattended(name, replayUnattended(scored_, plans_, usesForecast, nodes));
        score.nodes = std::move(nodes);
        return score;
    }

    HeadroomFit fit(const HeadroomReplay& replay) const
    {
        return fitHeadroom(replay, scored_.terms.lateShare, kScoringBisections);
    }

    // The setting that was cheapest on the history before the scored part.
    HeadroomReplay tuned(const std::vector<RivalRule>& rules) const
    {
        const ReplayPeriod period =
            ReplayPeriod{scored_.loads.first(scored_.from), 0, run_.stepMinutes, scored_.terms}
                .last(kLoadHistoryMinutes)
                .warmedUp();
        std::vector<double> costs(rules.size());
        std::ranges::transform(rules, costs.begin(), [&](const RivalRule& rule) {
            return fitHeadroom(std::bind_front(rule, period), period.terms.lateShare).nodeSteps;
        });
        return std::bind_front(*(rules.begin() + (std::ranges::min_element(costs) - costs.begin())),
                               scored_);
    }

    HeadroomReplay following(const std::vector<double>& plan) const
    {
        return [this, &plan](double headroom) {
            return replaySteps(scored_, 2 * scored_.leadSteps() + 2,
                               [&](std::size_t step, ModelCluster& cluster) {
                                   cluster.follow((1 + headroom) * plan[step]);
                               });
        };
    }

    PolicyScore scoreOf(const char* name, const HeadroomReplay& replay, double baseline) const
    {
        const HeadroomFit atTarget = fit(replay);
        PolicyScore score{name, hours(atTarget.nodeSteps), perDay(replay(atTarget.headroom).starts),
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
    Plans plans_;
};

}  // namespace

CapacityStudy studyCapacity(const ForecastRun& run, const CapacityTerms& terms)
{
    return CapacityScorer(run, terms).score();
}

}  // namespace foreshard
