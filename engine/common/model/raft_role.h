#pragma once
// What a member of the replicated control log is at the moment.
#include "engine/common/base/names.h"
#include "engine/common/base/time.h"

#include <array>
#include <cstdint>

namespace foreshard {

enum class RaftRole : std::uint8_t {
    kLeader = 0,
    kFollower = 1,
    kCandidate = 2,  // also while it only tries whether it would be elected
    kLearner = 3,
    kNotRunning = 4,  // known from the files of a data directory only
    kNotAsked = 5     // the same, while an engine runs on them
};
template <>
inline constexpr std::array kNames<RaftRole> = {"leader",  "follower",    "candidate",
                                                "learner", "not running", "not asked"};

// One member's time as the leader of the control log.
struct LeaderTerm {
    std::uint64_t term = 0;
    std::uint32_t leader = 0;
    WallMillis fromMs = 0;
    WallMillis untilMs = 0;  // 0: the term continues, or no later leader saw it end
    friend bool operator==(const LeaderTerm&, const LeaderTerm&) = default;
};

}  // namespace foreshard
