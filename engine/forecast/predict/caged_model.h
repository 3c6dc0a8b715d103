#pragma once
// A model that is not the shipped one is a program of somebody else: it runs in a process that can
// do nothing but answer (env/real/cage.h). CagedModel is the engine's end of the talk with it,
// CagedModelServer the other. A question is 'L' ('C' for a capacity model) and the model file, or
// 'P' and rows of floats; an answer '+' and what was asked for, or '-' and a reason. Pure but for
// what is handed in.
#include "engine/common/base/time.h"
#include "engine/forecast/predict/predictor_module.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace foreshard {

// Errors when there is no answer within `patience`; the process then knows nothing any more.
using AskCage = std::function<Result<Bytes>(BytesView question, Nanos patience)>;

class CagedModel {
public:
    // After a process that was lost, so many forecasts are not asked for: about ten seconds.
    static constexpr int kRest = 100;

    CagedModel(AskCage ask, Bytes model, ModelKind kind = ModelKind::kShard)
        : ask_(std::move(ask)), model_(std::move(model)), kind_(kind)
    {
    }

    Status load();
    // Errors as TorchModel::predict(); loads the model again where that is due.
    Result<std::vector<float>> predict(const std::vector<float>& in);

private:
    // kUnavailable: the process is lost.
    Result<Bytes> ask(const Bytes& question, Nanos patience);

    AskCage ask_;
    Bytes model_;
    ModelKind kind_;
    std::optional<Error> lost_;
    int rest_ = 0;
};

class CagedModelServer {
public:
    explicit CagedModelServer(TorchModule module) : module_(std::move(module)) {}
    Bytes answer(BytesView question);

private:
    Result<Bytes> reply(BytesView question);

    TorchModule module_;
    std::optional<TorchModel> model_;
    ModelKind kind_ = ModelKind::kShard;
};

}  // namespace foreshard
