#pragma once
// The long-horizon network as a TorchScript model. LibTorch is opened by the first learn().
#include "engine/forecast/capacity/forecast/load_network.h"
#include "engine/forecast/predict/torch_forecaster.h"

#include <memory>

namespace foreshard {

// Errors in the files are reported by learn(). A model that runs in the sandbox does not learn.
std::shared_ptr<LoadNetwork> loadNetworkOf(Result<VerifiedModel> files,
                                           TorchForecaster::Options options);
// For weights that this process has trained. Empty: learning starts from random weights.
std::shared_ptr<LoadNetwork> loadNetworkOf(Bytes weights, std::vector<std::string> modulePaths);

// Compresses large inputs, which would otherwise dominate the gradients.
std::vector<float> networkInputs(std::span<const float> rows);
TrainingSet networkTrainingSet(const LoadExamples& examples);

}  // namespace foreshard
