#include "engine/forecast/capacity/study/rival_rules.h"

#include "engine/forecast/capacity/sliding_max.h"

namespace foreshard {
namespace {

constexpr Minute kRivalWarmUpMinutes = 360;

double targetUtilisation(double headroom) { return std::clamp(1 / (1 + headroom), 0.02, 1.0); }

struct FlinkSetting {
    double boundary = 0.3;  // tolerance around the target utilisation
    Minute windowMinutes = 15;
    Minute stabilisationMinutes = 5;
    Minute scaleDownMinutes = 60;
};

class FlinkAutoscaler {
public:
    FlinkAutoscaler(const ReplayPeriod& period, const FlinkSetting& setting, double headroom)
        : period_(period),
          target_(targetUtilisation(headroom)),
          boundary_(setting.boundary),
          window_(stepsIn(setting.windowMinutes, period.stepMinutes)),
          pause_(window_
                 + static_cast<std::size_t>(setting.stabilisationMinutes / period.stepMinutes)),
          scaleDownSteps_(stepsIn(setting.scaleDownMinutes, period.stepMinutes)),
          recommended_(scaleDownSteps_)
    {
    }

    int operator()(std::size_t step, const FluidCluster& cluster)
    {
        const int nodes = cluster.nodes();
        if (step < nextDecision_ || step < window_) return nodes;
        // Flink reserves capacity to catch up, in 30 minutes, on the backlog and a 5-minute
        // restart.
        const double rate =
            meanLoadOf(period_.loads.subspan(step + 1 - window_, window_)) / period_.nodeSpeed;
        const double backlog = cluster.queue() * std::min(period_.stepMinutes / 30.0, 1.0);
        const double reserve = backlog + rate * 5 / 30;
        const int wanted =
            wholeNodes(std::max(rate / target_ + reserve, 0.4 * nodes), period_.terms);
        const int highest = static_cast<int>(recommended_.add(wanted));
        surplusSteps_ = wanted < nodes ? surplusSteps_ + 1 : 0;
        if (wanted > nodes && (nodes - backlog) * std::min(target_ + boundary_, 1.0) < rate) {
            nextDecision_ = step + period_.leadSteps() - 1 + pause_;
            return wanted;
        }
        const bool isUnderused = (nodes - reserve) * (target_ - boundary_) > rate;
        if (!isUnderused || surplusSteps_ <= scaleDownSteps_ || highest >= nodes) return nodes;
        nextDecision_ = step + pause_;
        surplusSteps_ = 0;
        return highest;
    }

private:
    ReplayPeriod period_;
    double target_;
    double boundary_;
    std::size_t window_;
    std::size_t pause_;
    std::size_t scaleDownSteps_;
    SlidingMax recommended_;
    std::size_t nextDecision_ = 0;
    std::size_t surplusSteps_ = 0;
};

RivalRule flinkRule(const FlinkSetting& setting)
{
    return [setting](const ReplayPeriod& period, double headroom) {
        return replayDecisions(period, stepsIn(kRivalWarmUpMinutes, period.stepMinutes),
                               FlinkAutoscaler(period, setting, headroom));
    };
}

RivalRule hpaRule(Minute stabilisationMinutes)
{
    return [stabilisationMinutes](const ReplayPeriod& period, double headroom) {
        const double target = targetUtilisation(headroom);
        SlidingMax recommended(stepsIn(stabilisationMinutes, period.stepMinutes));
        const auto decide = [&](std::size_t, const FluidCluster& cluster) {
            const double wanted = cluster.busyNodes() / target;
            const bool isTolerated = std::abs(wanted - cluster.nodes()) <= 0.1 * cluster.nodes();
            const bool isOrdered = wanted > cluster.liveNodes() && wanted < cluster.nodes();
            return wholeNodes(recommended.add(isTolerated || isOrdered ? cluster.nodes() : wanted),
                              period.terms);
        };
        return replayDecisions(period, stepsIn(kRivalWarmUpMinutes, period.stepMinutes), decide);
    };
}

RivalRule oracleRule(Minute holdMinutes)
{
    return [holdMinutes](const ReplayPeriod& period, double headroom) {
        const std::size_t lead = period.leadSteps();
        SlidingMax peak(lead + stepsIn(holdMinutes, period.stepMinutes) - 1);
        const auto decide = [&](std::size_t step, const FluidCluster& cluster) {
            const double coming =
                std::fmax(period.loads[std::min(step + lead, period.loads.size() - 1)], 0);
            const double backlog = cluster.queue() / static_cast<double>(lead + 1);
            return wholeNodes(peak.add(coming) * (1 + headroom) + backlog, period.terms);
        };
        return replayDecisions(period, 3 * lead, decide);
    };
}

}  // namespace

RivalRule fixedRule()
{
    return [](const ReplayPeriod& period, double headroom) {
        const int nodes = wholeNodes(meanLoadOf(period.loads.subspan(period.from)) * (1 + headroom),
                                     period.terms);
        return replayDecisions(period, 2 * period.leadSteps(),
                               [nodes](std::size_t, const FluidCluster&) { return nodes; });
    };
}

std::vector<RivalRule> flinkRules()
{
    std::vector<RivalRule> rules{flinkRule({})};
    for (const double boundary : {0.05, 0.1, 0.3})
        for (const Minute window : {1, 5, 15})
            for (const Minute scaleDown : {5, 15, 60})
                rules.push_back(flinkRule({boundary, window, 1, scaleDown}));
    return rules;
}

std::vector<RivalRule> hpaRules() { return {hpaRule(5), hpaRule(15), hpaRule(60)}; }

std::vector<RivalRule> oracleRules() { return {oracleRule(1), oracleRule(5), oracleRule(15)}; }

FluidTotals replayFlinkDefaults(const ReplayPeriod& period)
{
    return flinkRule({})(period, 1 / 0.7 - 1);
}

FluidTotals replayHpaDefaults(const ReplayPeriod& period)
{
    return hpaRule(5)(period, 1 / 0.8 - 1);
}

}  // namespace foreshard
