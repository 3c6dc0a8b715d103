#include "engine/forecast/predict/spoiled_model.h"

namespace foreshard {

std::vector<LoadForecast> SpoiledModel::said(Instant now, const std::vector<LoadForecast>& loads)
{
    if (now >= until_) return loads;
    if (first_.empty()) first_ = loads;
    if (fault_ == ModelFault::kStale) return first_;
    std::vector<LoadForecast> spoiled = loads;
    for (LoadForecast& load : spoiled) {
        if (fault_ == ModelFault::kConstant) load.p10 = load.p50 = load.p90 = kOneNode / 2;
        if (fault_ == ModelFault::kSenseless) load.p10 = -1, load.p50 = kLoadMax, load.p90 = 0;
        if (fault_ != ModelFault::kTenfold) continue;
        for (Ppm* quantile : {&load.p10, &load.p50, &load.p90})
            *quantile = clampPpm(10.0 * *quantile);
    }
    return spoiled;
}

}  // namespace foreshard
