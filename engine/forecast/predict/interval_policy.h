#pragma once
// How often one shard should checkpoint, and why, in words an operator reads. Pure.
#include "engine/common/base/time.h"
#include "engine/common/model/assignment.h"
#include "engine/common/model/load.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

struct IntervalDecision {
    std::uint32_t ms = 1000;
    std::string reason;  // "high: predicted 81 % of a node"
    // False when the promised recovery time would not be kept now: ask for a re-shard.
    bool reachable = true;
    IntervalCode code = IntervalCode::kUnknown;
};

// What the promise looks at of a node: all its shards are restored together when it dies.
struct NodeAhead {
    double load = 0;            // that its shards will have, of its capacity
    double roots = 0;           // sum over them of sqrt(a checkpoint's cost in seconds x load)
    double queued = 0;          // seconds of work that wait for it now
    double bytesPerSecond = 0;  // that arrive for it
    double rise = 0;            // further load that its shards' outlooks announce
};

struct IntervalInputs {
    std::uint32_t overrideMs = 0;  // set by an operator; 0: none
    LoadClass loadClass = LoadClass::kLow;
    // Of the bare figures, when the margin that keeps a class from flapping makes it another one.
    std::optional<LoadClass> closeTo = {};
    Ppm predicted = 0;  // p50 of the shard, of a node's capacity
    double apart = 0;   // what the shard has to do beside the mean one; 0: not known
    // For the promise only.
    double load = 0;             // that the shard will have, as in `node`
    Nanos checkpointCost = 5ms;  // measured time that one checkpoint takes of its node
    Nanos restoreTime = 350ms;   // measured time to detect and load
    Nanos longest = 10s;         // interval that is of use
    NodeAhead node;
};

IntervalDecision decideInterval(const IntervalPolicySetting& policy, const IntervalInputs& inputs);

struct ShardInterval {
    IntervalInputs inputs;
    IntervalDecision* inForce = nullptr;  // not null
};
// Updates the intervals of all shards. Under a recovery target they are ordered by load, and small
// changes are skipped: see interval_order.h.
void updateIntervals(const IntervalPolicySetting& policy, const std::vector<ShardInterval>& shards);

// A node with load rho that dies is back after R0 (found, state loaded), and then replays what was
// behind its checkpoints, W, what waited, q, and what arrived meanwhile, beside what arrives now:
//   R0 + (W + q + rho R0) / (1 - rho)   is at most the promised time B, so
//   W = (B - R0)(1 - rho) - rho R0 - q  is what may lie behind all its checkpoints together.
// Among intervals T_i with sum of rho_i T_i = W those with the least checkpoint work, the sum of
// C_i / T_i, are T_i = W sqrt(C_i / rho_i) / S with S the sum of sqrt(C_j rho_j): shards with more
// to do save themselves more often, and those whose checkpoints are dear less often. The work is
// then S^2 / W, of the node's time. It must stay below the allowed share and below 70 % of what the
// node has left: a smaller W is not worth having, and the promise is said to be broken.
IntervalDecision decidePromise(const IntervalPolicySetting& policy, const IntervalInputs& inputs);

}  // namespace foreshard
