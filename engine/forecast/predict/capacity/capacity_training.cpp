#include "engine/forecast/predict/capacity/capacity_training.h"

#include "engine/common/base/split_mix.h"
#include "engine/common/model/job/event_time.h"
#include "engine/forecast/capacity/capacity_rule.h"
#include "engine/forecast/predict/capacity/torch_load_network.h"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

namespace foreshard {
namespace {

constexpr std::size_t kFingerprintSpacing = 512;
constexpr std::size_t kExamplesPerTrace = 20'000;

// For each change of the load, a hash of the directions of the last 64 changes.
std::vector<std::uint32_t> fingerprintsOf(const LoadTrace& trace)
{
    std::vector<std::uint32_t> hashes;
    std::uint64_t directions = 0;
    std::size_t changes = 0;
    for (std::size_t step = 1; step < trace.values.size(); ++step) {
        if (!std::islessgreater(trace.values[step], trace.values[step - 1])) continue;
        directions = directions << 1U | (trace.values[step] > trace.values[step - 1] ? 1U : 0U);
        if (++changes >= 64)
            hashes.push_back(static_cast<std::uint32_t>(SplitMix64(directions).next()));
    }
    return hashes;
}

Status addTraceExamples(const LoadTrace& trace, SplitMix64& random, LoadExamples& examples)
{
    const double mean = meanLoadOf(trace.values);
    const std::size_t day = stepsIn(kMinutesPerDay, trace.stepMinutes);
    if (trace.values.size() < day || mean <= 0)
        return Error{Errc::kInvalid, "the trace has less than a day of load: give a longer one"};
    LoadFeatures features(trace.stepMinutes);
    for (const double value : trace.values)
        features.add({value / mean});
    const std::size_t count = std::min(features.size(), kExamplesPerTrace);
    features.drawExamples({1, day / 24}, count, random.next(), examples);
    features.drawExamples({1, day}, count / 2, random.next(), examples);
    return {};
}

// Traces have no record mix or node metrics. Noise in those inputs makes the network ignore them
// until it learns their meaning from a running job.
void randomiseLiveInputs(SplitMix64& random, LoadExamples& examples)
{
    for (std::size_t row = 1; row <= examples.size(); ++row)
        for (float& input :
             std::span(examples.inputs).first(row * kLoadFeatureCount).last(kLiveFeatureCount))
            input = kLiveFeatureRange * static_cast<float>(2 * random.unit() - 1);
}

}  // namespace

Result<LoadTrace> readTrainingTrace(Disk& disk, const std::string& path,
                                    const TraceOptions& options)
{
    FS_TRY(const Bytes text, disk.readWhole(path));
    Result<LoadTrace> timed = parseLoadTrace(path, text, {options.column, 0});
    if (timed.ok()) return timed;
    return parseLoadTrace(path, text, options);
}

bool wasTrainedOn(const ModelManifest& manifest, const LoadTrace& trace)
{
    return std::ranges::any_of(fingerprintsOf(trace), [&](std::uint32_t hash) {
        return std::ranges::binary_search(manifest.fingerprints, hash);
    });
}

Result<VerifiedModel> trainCapacityModel(Disk& disk, const TrainOptions& options,
                                         double stepMinutes)
{
    if (options.traces.empty() || options.epochs < 1)
        return Error{Errc::kInvalid,
                     "cannot train a capacity model: there is no trace or no epoch: give --trace "
                     "FILE, and --epochs of at least 1"};
    VerifiedModel model;
    ModelManifest& manifest = model.manifest;
    SplitMix64 random(options.seed);
    LoadExamples examples;
    for (const std::string& path : options.traces) {
        FS_TRY(const LoadTrace trace, readTrainingTrace(disk, path, {options.column, stepMinutes}));
        FS_TRY_STATUS(addTraceExamples(trace, random, examples).during("cannot train on " + path));
        const std::vector<std::uint32_t> hashes = fingerprintsOf(trace);
        for (std::size_t at = 0; at < hashes.size(); at += kFingerprintSpacing)
            manifest.fingerprints.push_back(hashes[at]);
        manifest.trainedOn +=
            (manifest.trainedOn.empty() ? "" : ", ") + path.substr(path.find_last_of('/') + 1);
    }
    std::ranges::sort(manifest.fingerprints);
    randomiseLiveInputs(random, examples);

    FS_TRY(const TorchModule module, TorchModule::open(options.modulePaths));
    FitOptions fit;
    fit.kind = manifest.kind = ModelKind::kCapacity;
    fit.epochs = options.epochs;
    fit.learningRate = 3e-3F;
    fit.seed = options.seed;
    fit.log = options.log;
    FS_TRY(model.bytes, module.train(networkTrainingSet(examples), fit));
    FS_TRY(const TorchModel trained, module.load(model.bytes, fit.kind));
    manifest.name = "capacity_predictor";
    manifest.sha256 = sha256Hex(model.bytes);
    manifest.columns = LoadFeatures::columns();
    for (std::size_t column = 0; column < kLoadFeatureCount; ++column)
        manifest.goldenInput.push_back(static_cast<float>(column % 7) / 4 - 0.75F);
    FS_TRY(manifest.goldenOutput, trained.predict(manifest.goldenInput));
    manifest.created = isoMoment(options.wallMs).substr(0, 10);
    return model;
}

Result<std::string> trainCapacityCommand(Disk& disk, const TrainOptions& options,
                                         double stepMinutes)
{
    FS_TRY(const VerifiedModel model, trainCapacityModel(disk, options, stepMinutes));
    const std::string manifestPath = manifestPathOf(options.out);
    FS_TRY_STATUS(disk.writeWhole(options.out, model.bytes));
    FS_TRY_STATUS(disk.writeWhole(manifestPath, manifestJson(model.manifest)));
    return nlohmann::ordered_json{
        {"model", options.out}, {"manifest", manifestPath}, {"sha256", model.manifest.sha256}}
        .dump(2);
}

}  // namespace foreshard
