#pragma once
// The estimate that needs no model: the mean of the last five ticks, with p10 and p90 from its own
// recent errors. It decides until the model answers, whenever the model fails, and is the yardstick
// the model must beat. Pure.
#include "engine/common/base/ids.h"
#include "engine/common/model/load.h"

#include <cstdint>
#include <optional>
#include <unordered_map>
#include <vector>

namespace foreshard {

class ReactiveEstimator {
public:
    // Adds the newest tick (100 ms) of its shard.
    void push(const ShardTick& tick);
    // Mean load expected over the next second; all zero for an unknown shard.
    LoadForecast estimate(ShardId shard) const;
    // False for a shard that has done nothing for so long that there is nothing to forecast.
    bool isBusy(ShardId shard) const;
    // Mean load of the last ten ticks; nothing for a shard that is younger or not busy.
    std::optional<Ppm> lastSecond(ShardId shard) const;
    void forget(ShardId shard) { shards_.erase(shard); }

private:
    // An idle shard has ticks that are counted and no lists: of thousands most do nothing.
    struct History {
        std::uint32_t idleTicks = 0;  // without load, until now
        std::vector<Ppm> loads;       // newest last
        std::vector<Ppm> estimates;   // made but not yet scored, oldest first
        std::vector<Ppm> errors;      // actual minus estimate, newest last
        std::size_t newErrors = 0;    // since below and above were taken from them
        Ppm below = 0;                // the tenth of the errors that was lowest; <= 0
        Ppm above = 0;                // and highest; >= 0
    };
    static void measureSpread(History& history);

    std::unordered_map<ShardId, History> shards_;
};

}  // namespace foreshard
