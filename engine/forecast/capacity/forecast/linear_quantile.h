#pragma once
// Linear quantile regression: the baseline for the network, and the fallback without LibTorch.
// Pure.
#include "engine/forecast/capacity/forecast/load_features.h"

#include <array>
#include <span>

namespace foreshard {

class LinearQuantile {
public:
    // Forecasts no change, as does a fit to too few examples.
    LinearQuantile() = default;
    LinearQuantile(const LoadExamples& examples, std::size_t target, double quantile);

    // Reads the first row of `rows`.
    double predict(std::span<const float> rows) const;

private:
    std::array<double, kLoadFeatureCount + 1> weights_{};  // the last one is the intercept
};

}  // namespace foreshard
