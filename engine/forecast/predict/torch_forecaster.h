#pragma once
// TorchForecaster is the shipped forecast model: verified files read through Disk, run by the
// dlopen'ed predictor module. A model is a program that may never end: what runs it owns all it
// touches and can be left behind.
#include "engine/common/env/env.h"
#include "engine/forecast/predict/caged_model.h"
#include "engine/forecast/predict/forecast_model.h"
#include "engine/forecast/predict/model_signature.h"
#include "engine/forecast/predict/predictor_module.h"

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace foreshard {

class TorchForecaster final : public ForecastModel {
public:
    struct Options {
        std::string modelPath;                 // *.pt; its manifest *.json lies beside it
        std::vector<std::string> modulePaths;  // where the module may be, tried in order
        // Runs `work` and waits for at most `patience`; after an error `work` may still be running.
        // Empty: the caller runs it, for as long as it takes.
        std::function<Status(std::function<void()> work, Nanos patience)> run{};
        // Where a model runs that is not the shipped one. Empty: here, with all rights.
        AskCage cage{};
        // Not empty: a model that is not the shipped one must be signed by one of them.
        std::vector<SigningKey> keys{};
        // Its result is kept while the module is opened, which holds the dynamic loader's locks.
        std::function<std::shared_ptr<void>()> whileOpening{};
    };

    // `disk` must outlive it.
    TorchForecaster(Disk& disk, Options options) : disk_(disk), options_(std::move(options)) {}

    Status load() override;
    std::string title() const override { return title_; }
    Result<std::vector<LoadForecast>> predict(const FeatureBuilder& features,
                                              const std::vector<ShardId>& shards) override;

    // What `ask` says to these rows, where models run.
    Result<std::vector<float>> answer(const AskModel& ask, std::vector<float> rows) const;
    // Empty before load().
    const AskModel& ask() const { return ask_; }

private:
    Status run(std::function<void()> work, Nanos patience) const;

    Disk& disk_;
    Options options_;
    std::string title_;
    AskModel ask_;  // empty until a model is loaded
};

// A model with what is known about it.
struct VerifiedModel {
    ModelManifest manifest;
    Bytes bytes;
    std::string signedBy;  // proven; empty: nobody asked

    // "shard_predictor 1", "shard_predictor 2, signed by Alice"
    std::string title() const;
};
// Reads a model and its manifest and compares the two; does not run the model. With `keys` it is
// refused (kInvalid) unless it is the shipped one, whose SHA-256 is built into this program, or one
// of them has signed it. Without `kind`, either kind is accepted.
Result<VerifiedModel> readModel(Disk& disk, const std::string& modelPath,
                                const std::vector<SigningKey>& keys = {},
                                std::optional<ModelKind> kind = ModelKind::kShard);
// Any thread. The model runs where it may (Options::cage): the answer reaches it. `run` is not
// used.
Result<AskModel> startModel(const TorchForecaster::Options& options, VerifiedModel files);

}  // namespace foreshard
