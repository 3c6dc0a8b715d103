#include "engine/forecast/predict/training/predict_commands.h"

#include "engine/common/base/split_mix.h"
#include "engine/forecast/predict/features.h"
#include "engine/forecast/predict/model_manifest.h"
#include "engine/forecast/predict/predictor_module.h"
#include "engine/forecast/predict/torch_forecaster.h"
#include "engine/forecast/predict/training/eval.h"
#include "engine/forecast/predict/training/tick_recording.h"
#include "engine/forecast/predict/training/training_set.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cmath>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <optional>

namespace foreshard {
namespace {

using nlohmann::ordered_json;

// Streams of other mixes than any trained on: training seeds stay far below.
constexpr std::uint64_t kHeldOutSeed = 9'000'000'007;
constexpr std::uint32_t kHeldOutStreams = 4;
constexpr std::uint32_t kHeldOutTicks = 1500;

// Splits one CSV line; quotes may hold commas, a doubled quote stands for one.
std::vector<std::string> fieldsOf(BytesView line)
{
    std::vector<std::string> fields(1);
    bool isQuoted = false;
    for (std::size_t i = 0; i < line.size(); ++i) {
        const char c = line[i];
        if (c == '"') {
            if (isQuoted && i + 1 < line.size() && line[i + 1] == '"')
                fields.back() += line[++i];
            else
                isQuoted = !isQuoted;
        } else if (c == ',' && !isQuoted) {
            fields.emplace_back();
        } else if (c != '\r') {
            fields.back() += c;
        }
    }
    return fields;
}

bool parseNumber(const std::string& text, double& value)
{
    const char* end = text.data() + text.size();
    const auto [stop, problem] = std::from_chars(text.data(), end, value);
    return problem == std::errc() && stop == end && std::isfinite(value);
}

std::string isoDate(WallMillis wallMs)
{
    const std::chrono::sys_time<std::chrono::milliseconds> when{std::chrono::milliseconds{wallMs}};
    const std::chrono::year_month_day date{std::chrono::floor<std::chrono::days>(when)};
    char text[32];
    std::snprintf(text, sizeof text, "%04d-%02u-%02u", static_cast<int>(date.year()),
                  static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()));
    return text;
}

std::string fileNameOf(const std::string& path) { return path.substr(path.find_last_of('/') + 1); }

Result<ColumnValues> readTrace(Disk& disk, const std::string& path, const std::string& column)
{
    auto text = disk.readWhole(path);
    if (!text.ok()) return text.error().during("read the trace");
    return readColumn(path, *text, column);
}

Result<TrainingSet> trainingSet(Disk& disk, const TrainOptions& options, std::string& trainedOn)
{
    TrainingSetBuilder builder;
    trainedOn = "synthetic keyed streams and series, seed " + std::to_string(options.seed);
    for (const std::string& path : options.recordings) {
        const Result<Bytes> text = disk.readWhole(path);
        if (!text.ok()) return text.error().during("read the recording");
        FS_TRY(const auto shards, readRecording(path, *text));
        for (const std::vector<ShardTick>& history : shards)
            builder.add(history, ForecastTarget::kMean, 1);
        trainedOn += "; " + fileNameOf(path) + " (" + std::to_string(shards.size()) + " shards)";
    }
    addSynthetic({.seed = options.seed}, builder);
    for (const TickStream& stream : options.streams)
        builder.add(stream);
    if (!options.streams.empty())
        trainedOn += "; " + std::to_string(options.streams.size()) + " streams of synth:NAME";
    std::vector<TrainingSeries> recorded = options.arrivals;
    for (const std::string& path : options.traces) {
        FS_TRY(const ColumnValues trace, readTrace(disk, path, options.column));
        recorded.push_back({fileNameOf(path) + " (" + trace.column + ", "
                                + std::to_string(trace.values.size()) + " values)",
                            trace.values});
    }
    SplitMix64 seeds(options.seed);
    for (const TrainingSeries& series : recorded) {
        addRecorded(series.values, seeds.next(), builder);
        trainedOn += "; " + series.name;
    }
    return builder.take();
}

// Any fixed row will do; this one touches every column.
std::vector<float> goldenInput()
{
    std::vector<float> row(kFeatureCount);
    for (std::size_t i = 0; i < row.size(); ++i)
        row[i] = static_cast<float>(static_cast<int>(i * 37 % 41) - 20) / 8.0F;
    return row;
}

ordered_json scoreJson(const StreamScore& score)
{
    return {{"forecasts", score.forecasts},        {"error_vs_last_tick", score.versusLast},
            {"error_vs_mean5", score.versusMean5}, {"error_vs_mean20", score.versusMean20},
            {"error_vs_ewma", score.versusEwma},   {"coverage_p90", score.coverageP90}};
}

ordered_json reportJson(const EvalReport& report, const ColumnValues& trace,
                        const std::string& path, const ModelManifest& manifest,
                        double trainFraction)
{
    ordered_json json;
    json["trace"] = path;
    json["column"] = trace.column;
    json["model"] = manifest.title();
    json["rows"] = report.rows;
    json["rows_skipped"] = trace.skipped;
    json["train_fraction"] = trainFraction;
    json["scored_rows"] = report.scoredRows;
    json["target"] = "the value `steps` ahead";
    json["seasonal_period"] = report.seasonalPeriod;
    json["horizons"] = ordered_json::array();
    for (const HorizonScore& score : report.horizons)
        json["horizons"].push_back({{"steps", score.horizon},
                                    {"mae_last", score.maeLast},
                                    {"relative_mae", score.relativeMae},
                                    {"coverage_p90", score.coverageP90}});
    return json;
}

// The forecasts for the first horizon, each at the value it was made for.
ForecastPanel panelOf(const EvalReport& report, const ColumnValues& trace, const std::string& path)
{
    const HorizonScore& score = report.horizons.front();
    const auto ahead = static_cast<std::size_t>(score.horizon);
    const std::size_t first = report.rows - report.scoredRows + ahead;
    char text[160];
    std::snprintf(text, sizeof text,
                  "%d ahead: error %.3f (the last value's: 1), p90 covers %.0f %%", score.horizon,
                  score.relativeMae.at("gated"), 100 * score.coverageP90.at("gated"));
    ForecastPanel panel{fileNameOf(path), text, first + 1, {}, score.gated};
    if (trace.skipped > 0) panel.score += ", " + std::to_string(trace.skipped) + " rows skipped";
    panel.came.assign(trace.values.begin() + static_cast<std::ptrdiff_t>(first),
                      trace.values.end());
    for (std::vector<double>* said : {&panel.said.p10, &panel.said.p50, &panel.said.p90})
        said->resize(panel.came.size());
    return panel;
}

// Of what the engine says: a series on which it is twice as good weighs as much as one on which it
// is half as good.
ordered_json togetherJson(const ordered_json& traces, const std::vector<int>& horizons)
{
    ordered_json together = ordered_json::array();
    for (std::size_t h = 0; h < horizons.size(); ++h) {
        double logs = 0;
        double worst = 0;
        for (const ordered_json& trace : traces) {
            const double error = trace["horizons"][h]["relative_mae"]["gated"].get<double>();
            logs += std::log(std::max(error, 1e-9));
            worst = std::max(worst, error);
        }
        const double mean = std::exp(logs / static_cast<double>(traces.size()));
        together.push_back({{"steps", horizons[h]}, {"relative_mae", mean}, {"worst", worst}});
    }
    return together;
}

// Of what the engine says. One line a trace: its name, and for each horizon the engine's error
// beside that of the last value, and how many values p90 covers.
std::string scoreTable(const ordered_json& traces, const ordered_json& together)
{
    constexpr std::size_t kName = 36;
    const auto named = [](std::string name) {
        name.resize(kName, ' ');
        return name;
    };
    const auto number = [](double value) {
        char text[32];
        std::snprintf(text, sizeof text, "%10.3f", value);
        return std::string(text);
    };
    std::string table = named("error, the last value's is 1");
    for (const ordered_json& horizon : together) {
        char text[48];
        std::snprintf(text, sizeof text, "%4d ahead", horizon["steps"].get<int>());
        table += text;
    }
    table += "  p90 covers\n";
    for (const ordered_json& trace : traces) {
        const std::string path = trace["trace"];
        table += named(fileNameOf(path));
        std::string covers;
        for (const ordered_json& horizon : trace["horizons"]) {
            table += number(horizon["relative_mae"]["gated"]);
            char text[32];
            std::snprintf(text, sizeof text, " %3.0f %%",
                          horizon["coverage_p90"]["gated"].get<double>() * 100);
            covers += text;
        }
        table += " " + covers + "\n";
    }
    if (traces.size() == 1) return table;
    table += named("geometric mean");
    for (const ordered_json& horizon : together)
        table += number(horizon["relative_mae"]);
    table += "\n" + named("worst");
    for (const ordered_json& horizon : together)
        table += number(horizon["worst"]);
    return table;
}

}  // namespace

Result<ColumnValues> readColumn(const std::string& path, BytesView csv, const std::string& column)
{
    ColumnValues result;
    std::size_t index = 0;
    bool isHeader = true;
    for (std::size_t start = 0; start < csv.size();) {
        const std::size_t end = std::min(csv.find('\n', start), csv.size());
        const auto fields = fieldsOf(csv.substr(start, end - start));
        start = end + 1;
        if (isHeader) {
            isHeader = false;
            const auto found =
                column.empty() ? fields.end() - 1 : std::find(fields.begin(), fields.end(), column);
            if (found == fields.end())
                return Error{Errc::kInvalid,
                             path + " has no column \"" + column
                                 + "\": its header has other names: check --column"};
            result.column = *found;
            index = static_cast<std::size_t>(found - fields.begin());
            continue;
        }
        double value = 0;
        if (index < fields.size() && parseNumber(fields[index], value))
            result.values.push_back(value);
        else
            ++result.skipped;
    }
    if (result.values.empty())
        return Error{Errc::kInvalid, path + " has no numbers in column \"" + result.column
                                         + "\": choose another with --column"};
    return result;
}

Result<std::string> trainCommand(Disk& disk, const TrainOptions& options)
{
    if (options.out.empty()) return Error{Errc::kInvalid, "no output file: specify --out MODEL.pt"};
    FS_TRY(const TorchModule module, TorchModule::open(options.modulePaths));
    ModelManifest manifest;
    FS_TRY(const TrainingSet set, trainingSet(disk, options, manifest.trainedOn));
    FitOptions fit;
    fit.epochs = options.epochs;
    fit.seed = options.seed;
    fit.log = options.log;
    FS_TRY(const Bytes bytes, module.train(set, fit));
    FS_TRY(const TorchModel model, module.load(bytes));

    manifest.name = options.name;
    manifest.version = options.version;
    manifest.sha256 = sha256Hex(bytes);
    manifest.columns = FeatureBuilder::columns();
    manifest.horizons.assign(kHorizonTicks.begin(), kHorizonTicks.end());
    manifest.goldenInput = goldenInput();
    FS_TRY(manifest.goldenOutput, model.predict(manifest.goldenInput));
    manifest.created = isoDate(options.wallMs);
    FS_TRY(const StreamScore score,
           evaluateStreams(model, kHeldOutSeed, kHeldOutStreams, kHeldOutTicks));

    const std::string manifestPath = manifestPathOf(options.out);
    FS_TRY_STATUS(disk.writeWhole(options.out, bytes));
    FS_TRY_STATUS(disk.writeWhole(manifestPath, manifestJson(manifest)));
    ordered_json json;
    json["model"] = options.out;
    json["manifest"] = manifestPath;
    json["sha256"] = manifest.sha256;
    json["rows"] = set.rows;
    json["validation_rows"] = set.validationRows;
    json["horizon_ticks"] = kHorizonTicks[kOneSecondHorizon];
    json["held_out"] = scoreJson(score);
    json["held_out"]["streams"] = kHeldOutStreams;
    json["held_out_streams"] = ordered_json::array();
    for (const TickStream& stream : options.heldOut) {
        FS_TRY(const StreamScore one, evaluateStream(model, stream));
        json["held_out_streams"].push_back(scoreJson(one));
        json["held_out_streams"].back()["stream"] = stream.name;
    }
    return json.dump(2);
}

Result<std::string> evalCommand(Disk& disk, const EvalOptions& options)
{
    FS_TRY(const VerifiedModel files, readModel(disk, options.modelPath));
    ScoredModel model;
    FS_TRY(model.ask,
           startModel({options.modelPath, options.modulePaths, nullptr, options.cage}, files));
    // Whoever trains a model runs it, with all rights.
    const bool mayLearn = options.isOnline && (!options.cage || isShipped(files.manifest));
    std::optional<TorchModule> trainer;
    if (mayLearn) {
        FS_TRY(trainer, TorchModule::open(options.modulePaths));
        model.trainer = &*trainer;
        model.bytes = files.bytes;
    }
    ordered_json traces = ordered_json::array();
    std::vector<ForecastPanel> panels;
    WorkCount work(options.watch);
    work.expect(options.traces.size() * kEvalSteps);
    for (const std::string& path : options.traces) {
        FS_TRY(const ColumnValues trace, readTrace(disk, path, options.column));
        EvalSetup setup;
        setup.work = &work;
        setup.values = trace.values;
        setup.horizons = options.horizons;
        setup.trainFraction = options.trainFraction;
        setup.isOnline = mayLearn;
        const Result<EvalReport> report = evaluateSeries(model, setup);
        if (!report.ok()) return report.error().during("score " + path);
        traces.push_back(reportJson(*report, trace, path, files.manifest, options.trainFraction));
        if (options.picture) panels.push_back(panelOf(*report, trace, path));
    }
    if (options.picture) FS_TRY_STATUS(options.picture(forecastPicture(panels)));
    const ordered_json together = togetherJson(traces, options.horizons);
    if (!options.json) return scoreTable(traces, together);
    if (traces.size() == 1) return traces.front().dump(2);
    return ordered_json{{"traces", traces}, {"together", together}}.dump(2);
}

}  // namespace foreshard
