#pragma once
// What each interval policy has cost and bought while the console watched it. Pure.
#include "ui/bridge/snapshot_history.h"

#include <vector>

namespace foreshard::ui {

struct PolicyScore {
    IntervalPolicySetting policy;
    WallMillis spanMs = 0;  // for so long it was in force
    std::uint64_t checkpoints = 0;
    std::int64_t awayMs = 0;  // the longest that a node's death would have taken
};

// Of the remembered time up to `until`; the one in force last comes first.
std::vector<PolicyScore> policyScores(const SnapshotHistory& history, WallMillis until);

}  // namespace foreshard::ui
