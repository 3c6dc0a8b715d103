#pragma once
// SpoiledModel is a drill: for a while the model's forecasts are not what it said. Whoever weighs
// them must notice. Pure.
#include "engine/common/base/time.h"
#include "engine/common/model/drill.h"
#include "engine/common/model/load.h"

#include <vector>

namespace foreshard {

class SpoiledModel {
public:
    void begin(ModelFault fault, Instant until)
    {
        fault_ = fault;
        until_ = until;
        first_.clear();
    }
    // What is heard of an answer: the answer itself, while there is no drill.
    std::vector<LoadForecast> said(Instant now, const std::vector<LoadForecast>& loads);

private:
    ModelFault fault_ = ModelFault::kConstant;
    Instant until_;
    std::vector<LoadForecast> first_;  // answer of the drill, for kStale
};

}  // namespace foreshard
