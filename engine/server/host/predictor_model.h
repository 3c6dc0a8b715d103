#pragma once
// The model as the engine and `foreshard predictor` run it.
#include "engine/common/env/env.h"
#include "engine/common/env/real/side_thread.h"
#include "engine/forecast/predict/advice_service.h"
#include "engine/forecast/predict/forecast_model.h"
#include "engine/forecast/predict/model_signature.h"

#include <memory>
#include <string>
#include <vector>

namespace foreshard {

// In place of a file name: forecast capacity without the network.
inline constexpr const char* kLinearCapacityModel = "linear";

struct PredictorPlace {
    Disk& disk;         // all of them outlive the model
    SideThread& asked;  // where it answers
    SideThread& learns;
    std::string modelPath;
    std::vector<std::string> modulePaths;
    std::vector<SigningKey> keys;  // TorchForecaster::Options
};
std::unique_ptr<ForecastModel> predictorModel(const PredictorPlace& place);

// The long-horizon forecast, computed on `thread`. An empty `modelPath` means the bundled model.
AdviceOptions capacityAdvice(Disk& disk, SideThread& thread, const std::string& modelPath,
                             const std::vector<SigningKey>& keys);

}  // namespace foreshard
