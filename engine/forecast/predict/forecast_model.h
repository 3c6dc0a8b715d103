#pragma once
// ForecastModel is what the predictor service asks: the TorchScript model in the product, a script
// in the simulation.
#include "engine/common/base/ids.h"
#include "engine/common/base/result.h"
#include "engine/common/model/load.h"
#include "engine/forecast/predict/features.h"

#include <string>
#include <vector>

namespace foreshard {

class ForecastModel {
public:
    virtual ~ForecastModel() = default;
    // May take a second; called once, before the first predict(), on the service's strand.
    virtual Status load() = 0;
    // "shard_predictor 1"
    virtual std::string title() const = 0;
    // The newest tick of all shards, before they are asked for.
    virtual void seen(const std::vector<ShardTick>&) {}
    // Loads of `shards` for some or all of kHorizonMs, in any order.
    virtual Result<std::vector<LoadForecast>> predict(const FeatureBuilder& features,
                                                      const std::vector<ShardId>& shards) = 0;
};

}  // namespace foreshard
