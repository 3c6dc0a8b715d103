#pragma once
// What the planner has found to do, and what became of it.
#include "engine/common/base/names.h"
#include "engine/common/base/time.h"
#include "engine/common/model/assignment.h"
#include "engine/common/model/load.h"
#include "engine/common/model/plan_forecast.h"

#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

enum class ProposalState : std::uint8_t {
    kOpen = 0,      // nobody has answered it yet
    kMade = 1,      // it is carried out, or was a moment ago: the verdict is to come
    kGood = 2,      // it has brought something
    kVain = 3,      // it has brought nothing, or was refused
    kRejected = 4,  // by somebody
    kPassed = 5     // nobody has answered it
};
template <>
inline constexpr std::array kNames<ProposalState> = {"open", "made",     "good",
                                                     "vain", "rejected", "passed"};

struct ProposalSnapshot {
    std::uint64_t id = 0;  // 1, 2, 3...
    WallMillis wallMs = 0;
    ProposalState state = ProposalState::kOpen;
    std::string need;     // "node 2 has 91 % of what it can do ahead"
    std::string command;  // as `ctl` takes it
    // The busiest node's load: if nothing is done, and with the plan.
    Ppm idle = 0;
    Ppm after = 0;
    PlanForecast forecast = {};
    // Later: what the busiest node has, and what it would have with every shard where it was.
    Ppm has = 0;
    Ppm without = 0;
    std::string verdict = {};  // in words; empty: it is still to come
    // Of its plan; none when it deals out the records of one key.
    std::vector<PlanStep> steps = {};
    // Of a standby: how long its shard is away if its node dies; if nothing is done, and with it.
    std::uint32_t awayMs = 0;
    std::uint32_t awayAfterMs = 0;
    bool withdrawn = false;  // with kPassed: the figures above stopped holding
    bool prepares = false;   // `idle` and `after` describe a later peak
    // Of a proposal without steps: the shard that gets a standby, or that has the hot key.
    ShardId shard = kNoShard;
    std::string key = {};
    std::uint32_t over = 0;  // shards that share `key`
};

}  // namespace foreshard
