#pragma once
// For whoever asks isSettled() of many shards: that looks at all of them for each. Pure.
#include "engine/storage/control_log/control_state.h"

#include <set>

namespace foreshard {

// Those of which isSettled() is false, by one look at all.
std::set<ShardId> unsettledShards(const ControlState& state);
// Cheaper for a large map, but may omit the shards of plans that the log has forgotten.
std::set<ShardId> unsettledByRecentPlans(const ControlState& state);

}  // namespace foreshard
