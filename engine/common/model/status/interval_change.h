#pragma once
// Another checkpoint interval for a shard, and from what that followed.
#include "engine/common/base/time.h"
#include "engine/common/model/status/history.h"
#include "engine/common/model/status/interval_gain.h"
#include "engine/common/model/load.h"

#include <cstdint>
#include <string>

namespace foreshard {

struct IntervalChange {
    WallMillis wallMs = 0;
    ShardId shard;
    std::uint32_t intervalMs = 0;
    std::uint32_t wasMs = 0;  // 0: it is the first that is known
    LoadClass loadClass = LoadClass::kLow;
    std::string reason;
    LoadForecast forecast = {};
    Ppm actual = 0;
    Ppm waiting = 0;  // work that lay undone
    IntervalCode code = IntervalCode::kUnknown;
};

// As the history keeps it.
HistoryEvent eventOf(const IntervalChange& decision);
// REQUIRES: gain.isKnown().
HistoryEvent eventOf(const IntervalGain& gain, WallMillis wallMs);

}  // namespace foreshard
