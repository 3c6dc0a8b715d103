#include "engine/forecast/predict/capacity/torch_load_network.h"

#include <algorithm>
#include <cmath>

namespace foreshard {
namespace {

class TorchLoadNetwork final : public LoadNetwork {
public:
    TorchLoadNetwork(Result<VerifiedModel> files, TorchForecaster::Options options,
                     bool hasManifest)
        : files_(std::move(files)), options_(std::move(options)), hasManifest_(hasManifest)
    {
    }

    std::string title() const override
    {
        return hasManifest_ && files_.ok() ? files_->title() : "network";
    }

    Status learn(const LoadExamples& examples) override
    {
        if (!files_.ok()) return files_.error();
        if (hasManifest_ && !ask_) {
            FS_TRY(ask_, startModel(options_, *files_));
        }
        if (hasManifest_ && !isShipped(files_->manifest)) return {};
        FS_TRY(const TorchModule module, TorchModule::open(options_.modulePaths));
        const bool isTrained = !files_->bytes.empty();
        FitOptions fit;
        fit.kind = ModelKind::kCapacity;
        fit.initialModel = files_->bytes;
        fit.epochs = isTrained ? 3 : 4;
        fit.learningRate = isTrained ? 3e-3F : 5e-3F;
        FS_TRY(const Bytes weights, module.train(networkTrainingSet(examples), fit));
        FS_TRY(TorchModel model, module.load(weights, fit.kind));
        ask_ = [adapted = std::make_shared<TorchModel>(std::move(model))](
                   const std::vector<float>& rows) { return adapted->predict(rows); };
        return {};
    }

    Result<std::vector<float>> predict(const std::vector<float>& rows) override
    {
        constexpr std::size_t kBatch = 1024 * kLoadFeatureCount;
        std::vector<float> outputs;
        for (std::size_t done = 0; done < rows.size(); done += kBatch) {
            const auto batch = std::span(rows).subspan(done, std::min(kBatch, rows.size() - done));
            const auto part = ask_(networkInputs(batch));
            if (!part.ok()) {
                ask_ = nullptr;  // the next learn() starts the model again
                return part.error();
            }
            outputs.insert(outputs.end(), part->begin(), part->end());
        }
        return outputs;
    }

private:
    Result<VerifiedModel> files_;
    TorchForecaster::Options options_;
    bool hasManifest_;
    AskModel ask_;
};

}  // namespace

std::shared_ptr<LoadNetwork> loadNetworkOf(Result<VerifiedModel> files,
                                           TorchForecaster::Options options)
{
    return std::make_shared<TorchLoadNetwork>(std::move(files), std::move(options), true);
}

std::shared_ptr<LoadNetwork> loadNetworkOf(Bytes weights, std::vector<std::string> modulePaths)
{
    return std::make_shared<TorchLoadNetwork>(VerifiedModel{{}, std::move(weights), {}},
                                              TorchForecaster::Options{{}, std::move(modulePaths)},
                                              false);
}

std::vector<float> networkInputs(std::span<const float> rows)
{
    std::vector<float> inputs(rows.size());
    std::ranges::transform(rows, inputs.begin(), [](float value) { return std::asinh(value); });
    return inputs;
}

TrainingSet networkTrainingSet(const LoadExamples& examples)
{
    return {networkInputs(examples.inputs), examples.targets, examples.size(), 0};
}

}  // namespace foreshard
