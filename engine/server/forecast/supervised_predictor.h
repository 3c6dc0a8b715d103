#pragma once
// `foreshard predictor --supervised`: the predictor of a cluster, as a child process of `serve`.
#include "engine/common/base/result.h"
#include "engine/forecast/predict/model_signature.h"

#include <string>
#include <vector>

namespace foreshard {

struct SupervisedPredictor {
    std::string listen;
    std::string model;
    std::string capacityModel;
    std::vector<SigningKey> keys;
};

// Ends the process when standard input is closed. Returns only if it cannot listen. The model
// learns as it does inside an engine, and one that cannot be loaded is reported in the answers.
Error runSupervisedPredictor(const SupervisedPredictor& options);

}  // namespace foreshard
