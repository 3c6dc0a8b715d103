#include "engine/common/model/plan_score.h"

#include <cmath>

namespace foreshard {

ProposalEffect proposalEffect(const ProposalSnapshot& proposal)
{
    constexpr double kLeastGain = 50'000;
    constexpr Ppm kBusyNode = 800'000;
    if (proposal.awayMs > 0 || proposal.prepares) return ProposalEffect::kUnmeasured;
    if (proposal.state == ProposalState::kVain) return ProposalEffect::kNone;
    if (proposal.state != ProposalState::kGood) return ProposalEffect::kUnmeasured;
    if (proposal.has + kLeastGain <= proposal.without)
        return proposal.has < kOneNode ? ProposalEffect::kHelped : ProposalEffect::kStillOverloaded;
    if (proposal.has >= kBusyNode) return ProposalEffect::kNone;
    return proposal.idle < kBusyNode ? ProposalEffect::kUnmeasured : ProposalEffect::kNotNeeded;
}

PlanScore scoreOf(const std::vector<ProposalSnapshot>& proposals)
{
    PlanScore score;
    double sum = 0;
    for (const ProposalSnapshot& one : proposals) {
        const ProposalEffect effect = proposalEffect(one);
        if (effect == ProposalEffect::kUnmeasured) continue;
        const bool good =
            effect == ProposalEffect::kHelped || effect == ProposalEffect::kStillOverloaded;
        ++score.plans;
        score.helped += good ? 1U : 0U;
        sum += static_cast<double>(one.without) - static_cast<double>(one.has);
    }
    if (score.plans > 0)
        score.gain = static_cast<Ppm>(std::lround(sum / static_cast<double>(score.plans)));
    return score;
}

std::string describe(const PlanScore& score)
{
    if (score.plans == 0) return {};
    const auto percent = std::lround(std::abs(score.gain) * 100.0 / kOneNode);
    const std::string plans =
        score.plans == 1
            ? std::string("The last plan ") + (score.helped == 1 ? "helped" : "did not help")
            : std::to_string(score.helped) + " of the last " + std::to_string(score.plans)
                  + " plans helped";
    return plans + ": the busiest node's load was " + std::to_string(percent) + " % "
           + (score.gain >= 0 ? "lower" : "higher");
}

}  // namespace foreshard
