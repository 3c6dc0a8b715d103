#include "app/bench/capacity/capacity_bench.h"

#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/model/job/event_time.h"
#include "engine/connectors/format/field_values.h"
#include "engine/forecast/capacity/study/rule_replay.h"
#include "engine/forecast/predict/capacity/capacity_training.h"
#include "engine/forecast/predict/capacity/torch_load_network.h"
#include "engine/server/host/model_cage.h"
#include "engine/server/host/program_paths.h"

namespace foreshard {
namespace {

constexpr double kTuningShare = 0.6;
constexpr int kPretrainingEpochs = 10;

Error badValue(const std::string& flag, const std::string& value, const std::string& allowed)
{
    return {Errc::kInvalid, flag + " '" + value + "' is invalid: use " + allowed};
}

Result<std::int64_t> durationMs(const std::string& flag, const std::string& text)
{
    const std::int64_t ms = parseSpanMs(text).value_or(0);
    if (ms <= 0 || ms > kDayMs)
        return badValue(flag, text, "a duration of up to 1d, such as 30s or 10m");
    return ms;
}

Result<ForecastRun> scaledRun(const LoadTrace& trace, double meanNodes, StudyFault fault)
{
    const Minute days = fault == StudyFault::kNone ? 1 : 4;
    const Minute minutes = ReplayPeriod{trace.values, 0, trace.stepMinutes, {}}.measuredMinutes();
    if (minutes < days * kMinutesPerDay)
        return Error{Errc::kInvalid, "the trace covers only " + std::to_string(minutes)
                                         + " minutes: give at least " + std::to_string(24 * days)
                                         + " hours, or better several weeks"};
    ForecastRun run{
        trace.values, trace.stepMinutes,
        static_cast<std::size_t>(kTuningShare * static_cast<double>(trace.values.size()))};
    const double mean = meanLoadOf(std::span(run.loads).first(run.scoredFrom));
    if (mean <= 0 || meanLoadOf(std::span(run.loads).subspan(run.scoredFrom)) <= 0)
        return Error{
            Errc::kInvalid,
            "the first 60 % or the rest of the trace has no load: check its values and times"};
    if (meanNodes == 0 && mean > 1000)
        return Error{Errc::kInvalid, "the values are too large to be nodes: set --mean-nodes"};
    for (double& load : run.loads)
        load *= meanNodes > 0 ? meanNodes / mean : 1 / kUsableNodeShare;
    return run;
}

// Never gives a network that was trained on `trace`. Null: only the linear model runs.
Result<std::shared_ptr<LoadNetwork>> networkFor(Disk& disk, const CapacityBenchOptions& options,
                                                const LoadTrace& trace, std::string& origin)
{
    origin = "not used";
    if (options.model == "linear") return std::shared_ptr<LoadNetwork>();
    const bool trains = !options.trainOn.empty();
    const bool isBundled = options.model.empty() && !trains;
    const std::string path = isBundled ? findCapacityModel() : options.model;
    TrainOptions training;
    training.traces = options.trainOn;
    training.epochs = kPretrainingEpochs;
    training.modulePaths = predictorModulePaths();
    FS_TRY(const double stepMinutes, traceStepMinutes(options.step));
    Result<VerifiedModel> model = trains ? trainCapacityModel(disk, training, stepMinutes)
                                         : readModel(disk, path, {}, ModelKind::kCapacity);
    if (!model.ok() && !isBundled) return model.error();
    if (model.ok() && wasTrainedOn(model->manifest, trace)) {
        if (!isBundled)
            return Error{Errc::kInvalid,
                         "cannot score the model: it was trained on this trace: train it on other "
                         "traces or on another period"};
        origin = "starts from random weights, because the bundled model was trained on this trace";
        return loadNetworkOf(Bytes(), training.modulePaths);
    }
    if (model.ok()) origin = trains ? "trained on the traces of --train-on" : model->title();
    if (trains) return loadNetworkOf(model->bytes, training.modulePaths);
    return loadNetworkOf(std::move(model), TorchForecaster::Options{path, training.modulePaths,
                                                                    nullptr, modelCage()});
}

// `trained`: the trace at the step at which training would read it.
Result<CapacityReport> reportOf(const std::string& name, const LoadTrace& trace,
                                const LoadTrace& trained, const CapacityBenchOptions& options)
{
    const auto fault = named<StudyFault>(options.fault);
    if (!fault)
        return badValue(
            "--fault", options.fault,
            "stale, constant, tenfold, holiday, daylight-saving, lost-history or slow-nodes");
    CapacityReport report;
    report.trace = name;
    report.fault = options.fault;
    FS_TRY(report.terms, capacityTermsOf(options));
    FS_TRY(report.run, scaledRun(trace, options.meanNodes, *fault).during("cannot replay " + name));
    PosixDisk disk;
    FS_TRY(const auto network, networkFor(disk, options, trained, report.network));
    runForecaster(report.run, leadStepsOf(report.terms, trace.stepMinutes), *fault, network.get(),
                  options.watch);
    if (!report.run.networkProblem.empty())
        report.network = "unavailable: " + report.run.networkProblem;
    report.study = studyCapacity(report.run, report.terms);
    return report;
}

}  // namespace

Result<CapacityTerms> capacityTermsOf(const CapacityBenchOptions& options)
{
    CapacityTerms terms{.maxNodes = 1'000'000};
    FS_TRY(terms.leadMs, durationMs("--lead", options.lead));
    FS_TRY(terms.lateAfterMs, durationMs("--max-wait", options.maxWait));
    const std::string& share = options.lateShare;
    const double percent =
        share.ends_with('%') ? parseNumber(share.substr(0, share.size() - 1)).value_or(0) : 0;
    if (percent < 0.001 || percent > 50)
        return badValue("--late-share", share, "0.001% to 50%, such as 1%");
    terms.lateShare = percent / 100;
    if (!(options.meanNodes >= 0 && options.meanNodes <= 1000))
        return badValue("--mean-nodes", std::to_string(options.meanNodes), "0 to 1000");
    return terms;
}

Result<CapacityReport> studyTrace(const std::string& name, const LoadTrace& trace,
                                  const CapacityBenchOptions& options)
{
    return reportOf(name, trace, trace, options);
}

Result<double> traceStepMinutes(const std::string& text)
{
    if (text.empty()) return 0.0;
    FS_TRY(const std::int64_t ms, durationMs("--step", text));
    return static_cast<double>(ms) / 60'000;
}

Result<std::string> runCapacityBench(const CapacityBenchOptions& options)
{
    if (options.traces.size() != 1)
        return Error{Errc::kInvalid,
                     "bench capacity needs exactly one trace: give --trace FILE, for example from "
                     "`ctl load-history export`"};
    const std::string& path = options.traces.front();
    TraceOptions format{options.column};
    FS_TRY(format.stepMinutes, traceStepMinutes(options.step));
    PosixDisk disk;
    FS_TRY(const Bytes text, disk.readWhole(path));
    FS_TRY(const LoadTrace trace, parseLoadTrace(path, text, format));
    FS_TRY(const LoadTrace trained, readTrainingTrace(disk, path, format));
    FS_TRY(const CapacityReport report, reportOf(path, trace, trained, options));
    return options.json ? report.json() : report.text();
}

}  // namespace foreshard
