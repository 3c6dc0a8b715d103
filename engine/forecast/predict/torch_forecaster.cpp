#include "engine/forecast/predict/torch_forecaster.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace foreshard {
namespace {

// Opening LibTorch takes 0.7 s, a forecast milliseconds; both many times that on a busy machine.
constexpr Nanos kLoadPatience = 65s;
constexpr Nanos kForecastPatience = 2s;

bool runsCaged(const TorchForecaster::Options& options, const VerifiedModel& files)
{
    return options.cage && !isShipped(files.manifest);
}

}  // namespace

Result<AskModel> startModel(const TorchForecaster::Options& options, VerifiedModel files)
{
    if (runsCaged(options, files)) {
        const auto caged =
            std::make_shared<CagedModel>(options.cage, std::move(files.bytes), files.manifest.kind);
        FS_TRY_STATUS(caged->load().during(options.modelPath));
        AskModel ask = [caged](const std::vector<float>& rows) { return caged->predict(rows); };
        FS_TRY_STATUS(checkAnswers(files.manifest, options.modelPath, ask));
        return ask;
    }
    const std::shared_ptr<void> kept = options.whileOpening ? options.whileOpening() : nullptr;
    FS_TRY(const TorchModule module, TorchModule::open(options.modulePaths));
    FS_TRY(TorchModel model, module.loadVerified(files.manifest, options.modelPath, files.bytes));
    const auto shared = std::make_shared<TorchModel>(std::move(model));
    return AskModel([shared](const std::vector<float>& rows) { return shared->predict(rows); });
}

std::string VerifiedModel::title() const
{
    return manifest.title() + (signedBy.empty() ? "" : ", signed by " + signedBy);
}

Result<VerifiedModel> readModel(Disk& disk, const std::string& modelPath,
                                const std::vector<SigningKey>& keys, std::optional<ModelKind> kind)
{
    VerifiedModel model;
    // The model is read first, so that an error names the path that was given.
    auto bytes = disk.readWhole(modelPath);
    if (!bytes.ok()) return bytes.error().during("the model");
    const std::string manifestPath = manifestPathOf(modelPath);
    auto text = disk.readWhole(manifestPath);
    if (!text.ok()) return text.error().during("the model's manifest");
    auto manifest = parseManifest(manifestPath, *text);
    if (!manifest.ok()) return manifest.error();
    if (kind && manifest->kind != kind) {
        return Error{
            Errc::kInvalid,
            modelPath
                + (kind == ModelKind::kShard
                       ? " is a capacity model, not a shard model: pass it with --capacity-model"
                       : " is a shard model, not a capacity model: create one with `foreshard "
                         "predict train --capacity`")};
    }
    model.manifest = std::move(*manifest);
    model.bytes = std::move(*bytes);
    FS_TRY_STATUS(verifyModelBytes(model.manifest, modelPath, model.bytes));
    if (keys.empty() || isShipped(model.manifest)) return model;
    const std::string signaturePath = signaturePathOf(modelPath);
    const auto signature = disk.readWhole(signaturePath);
    if (!signature.ok()) {
        return Error{Errc::kInvalid, modelPath
                                         + " is not signed, and only signed models are allowed: "
                                         + signature.error().message
                                         + ": get its signature from the model's author"};
    }
    FS_TRY(const SigningKey signer, signerOf(signaturePath, *signature, *text, keys));
    model.signedBy = signer.title();
    return model;
}

Status TorchForecaster::run(std::function<void()> work, Nanos patience) const
{
    if (options_.run) return options_.run(std::move(work), patience);
    work();
    return {};
}

Status TorchForecaster::load()
{
    struct Work {
        Options options;
        VerifiedModel files;
        Result<AskModel> ask;
    };
    // The files are checked first: opening the module takes long.
    auto files = readModel(disk_, options_.modelPath, options_.keys);
    if (!files.ok()) return files.error();
    const std::string title = files->title();
    const auto work = std::make_shared<Work>(Work{options_, std::move(files).value(), AskModel()});
    FS_TRY_STATUS(run([work] { work->ask = startModel(work->options, std::move(work->files)); },
                      kLoadPatience));
    FS_TRY(ask_, std::move(work->ask));
    title_ = title;
    return {};
}

Result<std::vector<float>> TorchForecaster::answer(const AskModel& ask,
                                                   std::vector<float> rows) const
{
    struct Work {
        AskModel ask;
        std::vector<float> rows;
        std::optional<Result<std::vector<float>>> out;
    };
    const auto work = std::make_shared<Work>(Work{ask, std::move(rows), {}});
    FS_TRY_STATUS(run([work] { work->out = work->ask(work->rows); }, kForecastPatience));
    return *std::move(work->out);
}

Result<std::vector<LoadForecast>> TorchForecaster::predict(const FeatureBuilder& features,
                                                           const std::vector<ShardId>& shards)
{
    if (!ask_) return Error{Errc::kUnavailable, "the model is not loaded"};
    FS_TRY(const std::vector<float> out, answer(ask_, features.rows(shards)));
    return features.loads(shards, out);
}

}  // namespace foreshard
