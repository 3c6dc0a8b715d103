#pragma once
// The recent leaders of a replicated control log, stored in that log as a blob (FORMAT.md). Pure.
#include "engine/common/model/raft_role.h"
#include "engine/storage/control_log/control_state.h"

#include <vector>

namespace foreshard {

struct LeaderHistory {
    static constexpr char kKey[] = "leaders";
    static constexpr std::size_t kTermsMax = 64;

    std::vector<LeaderTerm> terms;  // newest last
    WallMillis drillMs = 0;         // when a failover drill killed the newest leader; 0: none did
    friend bool operator==(const LeaderHistory&, const LeaderHistory&) = default;
};

Bytes encodeLeaderHistory(const LeaderHistory& history);
// Empty if the blob is missing, damaged or of another version.
LeaderHistory leaderHistoryOf(const ControlState& state);
// Adds what a new leader has observed to the stored terms. The last term of the result is open.
std::vector<LeaderTerm> mergeTerms(std::vector<LeaderTerm> stored,
                                   const std::vector<LeaderTerm>& observed);

}  // namespace foreshard
