#pragma once
// ForecastCore is the control strand's side of prediction. It forecasts each shard's load for every
// horizon of kHorizonMs (SeriesForecaster), takes the model's word into account as it comes (late,
// doubled, lost) and as long as the gate finds it of use, and scores itself against the reactive
// estimate a second later.
// Pure: time and messages come in, forecasts and a status come out.
#include "engine/common/base/ids.h"
#include "engine/common/base/time.h"
#include "engine/common/model/load.h"
#include "engine/common/model/message.h"
#include "engine/common/model/shard_table.h"
#include "engine/forecast/predict/forecast_gate.h"
#include "engine/forecast/predict/reactive_estimator.h"
#include "engine/forecast/predict/series_forecaster.h"
#include "engine/forecast/predict/spoiled_model.h"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

class ForecastCore {
public:
    explicit ForecastCore(const ForecastGate::Options& options = {}) : gate_(options) {}

    // Every 100 ms: what the shards did. `number` grows by one each time and is PredictRequest's
    // tick. REQUIRES: `now` and `number` grow.
    void tick(Instant now, std::uint64_t number, const std::vector<ShardTick>& shards);
    void reply(Instant now, const PredictReply& reply);
    // Forgets the shards' past loads.
    void restart()
    {
        shards_ = {};
        reactive_ = {};
    }

    using Ahead = std::array<LoadForecast, kHorizonCount>;  // by horizon
    Ahead forecast(ShardId shard, Instant now) const;
    PredictorStatus status(Instant now) const;
    // A drill: what the model says from now on is wrong.
    void spoilModel(ModelFault fault, Instant until) { spoiled_.begin(fault, until); }

private:
    // The forecasts made at one tick.
    struct Past {
        std::uint64_t due = 0;  // the tick that they are scored at
        LoadForecast reactive;
        std::optional<LoadForecast> model;
        LoadForecast experts;
    };
    static constexpr std::size_t kHorizon = 10;  // ticks: one second
    struct Shard {
        // The forecasts made at `tick` stay until those of a second later take their place.
        Past& madeAt(std::uint64_t tick) { return past[tick % kHorizon]; }
        std::array<Past, kHorizon> past;
        SeriesForecaster series{{kHorizonTicks.begin(), kHorizonTicks.end()},
                                ForecastTarget::kMean};
        std::array<std::optional<LoadForecast>, kHorizonCount> model;  // newest
        std::uint64_t modelTick = 0;
    };

    // What the experts say, whoever is in force.
    LoadForecast mixture(const Shard& shard, ShardId id, Instant now, std::uint8_t horizon) const;
    // Where recent means err less than the experts, those are in force.
    bool expertsErrMore() const { return experts_.maeRatio() > 1; }
    std::string expertsText(Instant now) const;
    void score(Instant now, std::uint64_t number, Shard& shard,
               const std::optional<Ppm>& lastSecond);

    ForecastGate gate_;
    ForecastGate experts_;  // the score of all of them together
    ReactiveEstimator reactive_;
    SpoiledModel spoiled_;
    ShardTable<Shard> shards_;
    std::string model_;
    double batchMs_ = 0;
    std::uint64_t asked_ = 0;
    std::uint64_t answered_ = 0;
    std::uint64_t newestTick_ = 0;
    std::uint64_t newestAnswer_ = 0;
    Instant tickedAt_;
};

}  // namespace foreshard
