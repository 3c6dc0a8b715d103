#pragma once
// Requests the checkpoints that a ReplayGuard brings forward. Pure.
#include "engine/control/shards/recovery_forecast.h"
#include "engine/control/view/effects.h"
#include "engine/forecast/predict/replay_guard.h"

namespace foreshard {

struct GuardedShards {
    const ControlView& view;
    const LoadTracker& loads;
    std::map<ShardId, RecoveryForecast::Away> recoveries;
};

void requestEarlyCheckpoints(Instant now, const GuardedShards& shards, ReplayGuard& guard,
                             Effects& effects);

}  // namespace foreshard
