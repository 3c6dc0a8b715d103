#pragma once
// The long-horizon network, as the forecaster sees it.
#include "engine/common/base/result.h"
#include "engine/forecast/capacity/forecast/load_features.h"

#include <string>
#include <vector>

namespace foreshard {

// p10, p50 and p90 of each target.
inline constexpr std::size_t kLoadOutputCount = 3 * kLoadTargetCount;

class LoadNetwork {
public:
    virtual ~LoadNetwork() = default;

    virtual std::string title() const = 0;
    // Adapts the original weights to the examples. Earlier calls leave no trace, so a replay of the
    // history never uses a network that has seen the replayed days.
    virtual Status learn(const LoadExamples& examples) = 0;
    // Gives kLoadOutputCount finite numbers for each row. REQUIRES: learn() has succeeded.
    virtual Result<std::vector<float>> predict(const std::vector<float>& rows) = 0;
};

}  // namespace foreshard
