#pragma once
// ClosingForecast sees the work of closing windows coming: the nodes say how many keys wait for
// which stream time, and what a timer has cost; the edge's reports show how fast that time goes.
// Pure.
#include "engine/common/base/time.h"
#include "engine/common/model/load.h"
#include "engine/common/model/status/operator_figures.h"
#include "engine/common/model/shard_table.h"
#include "engine/common/model/status/stage_snapshot.h"

#include <deque>
#include <map>
#include <utility>

namespace foreshard {

class ClosingForecast {
public:
    void onStreamTime(std::int64_t streamTimeMs, Instant now);
    // The timers of a stage follow its watermark instead of the stream time.
    void onWatermarks(const std::vector<EdgeStageReport>& stages, Instant now);
    void setStage(ShardId shard, std::uint32_t stage);
    void onReport(ShardId shard, const TimerReport& timers);
    // The mean load that the shard's timers bring from now until `horizonMs` from now.
    Ppm of(ShardId shard, std::int32_t horizonMs) const;
    // What they have taken since the last call.
    Nanos takeSpent(ShardId shard);

private:
    struct Shard {
        TimerReport timers;
        Nanos spent{0};
        std::uint32_t stage = 0;
    };
    using Times = std::deque<std::pair<Instant, std::int64_t>>;  // of the last seconds

    void addTime(std::uint32_t stage, std::int64_t timeMs, Instant now);

    std::map<std::uint32_t, Times> times_;  // by stage
    ShardTable<Shard> shards_;
    // Sums in which what is older weighs less; until something is measured, a microsecond each.
    double fired_ = 100;
    double firedNanos_ = 100'000;
};

}  // namespace foreshard
