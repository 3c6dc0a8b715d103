#pragma once
// What the planner's plans have brought lately, together. Pure.
#include "engine/common/model/load.h"
#include "engine/common/model/proposal.h"

#include <cstddef>
#include <string>
#include <vector>

namespace foreshard {

// What a proposal's state and measured figures say together.
enum class ProposalEffect : std::uint8_t {
    kUnmeasured,  // not applied or judged yet, or not meant to reduce the current load
    kHelped,
    kStillOverloaded,  // helped, but not enough
    kNotNeeded,        // the load passed by itself
    kNone
};
ProposalEffect proposalEffect(const ProposalSnapshot& proposal);

struct PlanScore {
    std::size_t plans = 0;   // that have their verdict
    std::size_t helped = 0;  // of them
    Ppm gain = 0;            // mean: how much less the busiest node had to do than without the plan
};
PlanScore scoreOf(const std::vector<ProposalSnapshot>& proposals);
// A sentence without its stop: "5 of the last 6 plans helped: the busiest node had 18 % less to
// do"; empty without any.
std::string describe(const PlanScore& score);

}  // namespace foreshard
