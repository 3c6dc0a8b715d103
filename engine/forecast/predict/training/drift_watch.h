#pragma once
// DriftWatch notices that a model errs more than it used to: the loads are no longer those it has
// learnt. Its errors are taken beside those of the mean of the last half second, because all
// forecasts err more when there is more to do. Each second of all shards is one number for Adwin,
// the model's share of both errors. Pure.
#include "engine/common/model/load.h"
#include "engine/forecast/predict/reactive_estimator.h"
#include "engine/forecast/predict/training/adwin.h"

#include <cstddef>
#include <map>

namespace foreshard {

class DriftWatch {
public:
    void came(const ShardTick& tick) { reactive_.push(tick); }
    // Ends a tick of all shards. Gives the ticks since the model errs more, when that is found just
    // now; else 0.
    std::size_t tick();
    // Of the next second, made after tick(). Only shards that came count.
    void said(const LoadForecast& model);

private:
    struct Said {
        Ppm model = 0;
        Ppm mean = 0;
    };
    double modelsShare() const;

    ReactiveEstimator reactive_;
    std::map<ShardId, Said> waiting_;  // for the end of their second
    std::size_t ticks_ = 0;
    Adwin shares_;
};

}  // namespace foreshard
