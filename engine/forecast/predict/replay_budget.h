#pragma once
// Sets the checkpoint intervals of one node's shards for a recovery target. Pure.
//
// The shards of a node with load rho recover together. After R0 for detection and loading, they
// replay the work W since their checkpoints, the backlog q and what arrived meanwhile, beside new
// records. That takes R0 + (W + q + rho R0) / (1 - rho), so a target B leaves a replay budget of
//   W = (B - R0)(1 - rho) - rho R0 - q.
// Among intervals T_i whose sum of rho_i T_i is W, those proportional to sqrt(C_i / rho_i) have the
// lowest sum of C_i / T_i, where C_i is the cost of a checkpoint.
//
// The successor of a lost machine also rereads the log from the oldest checkpoint on. That cost
// counts as load of the shards with the longest intervals, which therefore share one interval.
#include "engine/common/base/time.h"
#include "engine/forecast/predict/interval_policy.h"

#include <span>

namespace foreshard {

inline constexpr std::uint32_t kTargetIntervalMinMs = 50;

// Of an average checkpoint, in seconds.
struct CheckpointCost {
    double work = 0;     // of its node
    double storage = 0;  // local or remote
};

struct NodeAhead {
    double load = 0;            // an upper quantile of the forecast
    double rise = 0;            // further load that is announced
    double queued = 0;          // seconds of work that wait for it
    double bytesPerSecond = 0;  // that arrive for it
    Nanos restoreTime = 350ms;  // to detect a failure and load the checkpoints
    Nanos longest = 10s;        // interval
    // If the target covers the loss of a machine: the time until a successor begins to restore, and
    // the seconds that it needs to reread one second of the log and of the source.
    Nanos failover{0};
    double logRereading = 0;
    double sourceRereading = 0;
};

struct BudgetedShard {
    double load = 0;
    CheckpointCost cost;
    std::uint32_t overrideMs = 0;  // such a shard uses up budget, but is not changed
    // Not null. Kept if it is within a quarter of the new interval.
    IntervalDecision* inForce = nullptr;
    bool readsSource = false;  // so a successor rebuilds its frames from the source
    double replayShare = 1;    // of its load, that a replay needs
};

// Without rereading, a shard with more load never gets a longer interval than one with less, unless
// its checkpoints are several times as expensive.
void divideReplayBudget(const IntervalPolicySetting& policy, const NodeAhead& node,
                        std::span<const BudgetedShard> shards);

}  // namespace foreshard
