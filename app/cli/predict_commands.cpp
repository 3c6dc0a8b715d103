// `foreshard predict train|eval` and `foreshard predictor`.
#include "engine/forecast/predict/training/predict_commands.h"

#include "app/bench/arrival_series.h"
#include "app/bench/capacity/capacity_bench.h"
#include "app/bench/cost_trial.h"
#include "app/bench/stream_ticks.h"
#include "app/cli/commands.h"
#include "engine/server/forecast/supervised_predictor.h"
#include "engine/server/host/model_cage.h"
#include "engine/server/host/model_keys.h"
#include "engine/server/host/predictor_model.h"
#include "engine/server/host/program_paths.h"
#include "app/settings/add_option.h"
#include "engine/job/directory/source_guard.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/side_thread.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/env/real/system_random.h"
#include "engine/common/env/real/files/whole_file.h"
#include "engine/common/env/zmq/zmq_network.h"
#include "engine/common/model/endpoint.h"
#include "engine/forecast/predict/capacity/capacity_training.h"
#include "engine/forecast/predict/predictor_service.h"
#include "engine/forecast/predict/torch_forecaster.h"
#include "engine/forecast/predict/training/tick_recording.h"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <future>
#include <memory>
#include <utility>

namespace foreshard {
namespace {

int print(const Result<std::string>& json)
{
    if (!json.ok()) return reportError(json.error());
    return printOut(*json + "\n");
}

// Loads the model once and throws it away. 0, an exit code, or -1: a signal came first.
int probeModel(TorchForecaster& probe, StrandThread& strand, SideThread& side)
{
    std::promise<Status> promise;
    std::future<Status> loaded = promise.get_future();
    strand.post([&] { promise.set_value(probe.load()); });
    while (loaded.wait_for(std::chrono::seconds(0)) != std::future_status::ready) {
        if (waitForSignal(20) == 0) continue;
        side.callOff();
        loaded.wait();
        return -1;
    }
    const Status status = loaded.get();
    return status.ok() ? 0 : reportError(status.error());
}

struct PredictorFlags {
    WireSecurity security;
    std::string listen;
    std::string model;
    std::string capacityModel;
    std::vector<std::string> keys;
    bool supervised = false;
    std::string recording;
};

// Grows in place, so that a crash loses nothing. The predictor keeps answering if a write fails.
class RecordingFile {
public:
    Status open(const std::string& path)
    {
        if (path.empty()) return {};
        path_ = path;
        file_.reset(std::fopen(path.c_str(), "wxe"));
        if (file_) return {};
        return errno == EEXIST
                   ? Error{Errc::kInvalid, "--record " + path + ": the file exists: choose another"}
                   : failure();
    }
    std::unique_ptr<ForecastModel> attach(std::unique_ptr<ForecastModel> model)
    {
        if (!file_) return model;
        return recordTicks(std::move(model), [this](BytesView lines) {
            if (!status_.ok()) return;
            std::fwrite(lines.data(), 1, lines.size(), file_.get());
            if (std::fflush(file_.get()) == 0 && std::ferror(file_.get()) == 0) return;
            status_ = failure();
            say(status_.error().message);
        });
    }
    const Status& status() const { return status_; }

private:
    Error failure() const
    {
        return {Errc::kIo,
                "--record " + path_ + ": the folder is missing, full or read-only: choose another"};
    }

    std::string path_;
    std::unique_ptr<std::FILE, int (*)(std::FILE*)> file_{nullptr, std::fclose};
    Status status_;
};

int servePredictor(const PredictorFlags& flags, std::vector<SigningKey> keys, SideThread& side,
                   SideThread& advisor)
{
    RecordingFile recording;
    if (const Status open = recording.open(flags.recording); !open.ok())
        return reportError(open.error());
    PosixDisk disk;
    const TorchForecaster::Options model{flags.model, predictorModulePaths(),
                                         [&side](std::function<void()> work, Nanos patience) {
                                             return side.run(std::move(work), patience);
                                         },
                                         modelCage(), std::move(keys)};
    SystemRandom random;
    StrandThread strand("fs-predictor");
    // Refused here and not at the first question: whoever starts it looks at this terminal.
    {
        TorchForecaster probe(disk, model);
        if (const int code = probeModel(probe, strand, side); code != 0) {
            strand.stop();
            return std::max(0, code);
        }
    }
    ZmqNetwork network(withKeylessListen(flags.security, flags.listen));
    Env env{strand, disk, network, random};
    std::unique_ptr<PredictorService> service;
    Status started;
    strand.post([&] {
        PredictorService::Options options;
        options.advice = capacityAdvice(disk, advisor, flags.capacityModel, model.keys);
        service = std::make_unique<PredictorService>(
            env, recording.attach(std::make_unique<TorchForecaster>(disk, model)), options);
        started = service->start();
    });
    const Status listening = network.listen(flags.listen, "predictor");
    if (listening.ok()) {
        say("predictor is listening on " + flags.listen);
        while (waitForSignal(1000) == 0) {
        }
    }
    side.callOff();
    strand.stop();
    service.reset();
    if (!listening.ok()) return reportError(listening.error());
    if (started.ok()) started = recording.status();
    return started.ok() ? 0 : reportError(started.error());
}

// The model may be a program that never ends: it is not waited for.
int runPredictor(const PredictorFlags& flags)
{
    constexpr Nanos kModelPatience = 1s;
    const Status written = checkEndpoint("--listen: listen on", flags.listen);
    if (!written.ok()) return reportError(written.error());
    Result<std::vector<SigningKey>> keys = readModelKeys(flags.keys);
    if (!keys.ok()) return reportError(keys.error());
    if (flags.supervised)
        return reportError(
            runSupervisedPredictor({flags.listen, flags.model, flags.capacityModel, *keys}));
    const Status usable = checkCapacityModel(flags.capacityModel, *keys);
    if (!usable.ok()) return reportError(usable.error());
    blockSignals();
    SideThread advisor("fs-advisor", "the capacity forecast");
    SideThread side("fs-model", "the model");
    const int code = servePredictor(flags, std::move(*keys), side, advisor);
    if (!side.end(kModelPatience) || !advisor.end(kModelPatience)) leaveAtOnce(code);
    return code;
}

Status mayWrite(const TrainOptions& options, const ArrivalSources& sources)
{
    for (const std::string& uri : sources.uris)
        FS_TRY_STATUS(refuseTheSource(uri, options.out, "out"));
    for (const std::string& trace : options.traces)
        FS_TRY_STATUS(refuseTheSource("csv:" + trace, options.out, "out"));
    for (const std::string& recording : options.recordings)
        FS_TRY_STATUS(refuseTheSource("csv:" + recording, options.out, "out"));
    return WholeFile("out", options.out).write("");
}

struct TrainFlags {
    std::string keyPath;
    bool isCapacity = false;
    std::string step;
};

Result<std::string> trainModel(Disk& disk, TrainOptions& options, const ArrivalSources& sources,
                               const TrainFlags& flags)
{
    if (flags.isCapacity) {
        FS_TRY(const double stepMinutes, traceStepMinutes(flags.step));
        return trainCapacityCommand(disk, options, stepMinutes);
    }
    // Generating the streams takes many seconds, so a bad recording is refused first.
    for (const std::string& path : options.recordings) {
        const Result<Bytes> text = disk.readWhole(path);
        if (!text.ok()) return text.error().during("read the recording");
        if (const auto shards = readRecording(path, *text); !shards.ok()) return shards.error();
    }
    FS_TRY(options.arrivals, readArrivalSeries(disk, sources));
    FS_TRY(options.streams, trainingStreams(options.seed));
    FS_TRY(options.heldOut, heldOutStreams());
    return trainCommand(disk, options);
}

// Training takes minutes: a key that cannot be read, or a model that cannot be written, is refused
// before.
int train(TrainOptions& options, const ArrivalSources& sources, const TrainFlags& flags)
{
    const std::string& keyPath = flags.keyPath;
    Result<Bytes> secret = keyPath.empty() ? Result<Bytes>(Bytes()) : readSigningSecret(keyPath);
    if (!secret.ok()) return reportError(secret.error());
    if (const Status free = mayWrite(options, sources); !free.ok())
        return reportError(free.error());
    PosixDisk disk;
    const StrandThread clock("fs-clock");
    options.modulePaths = predictorModulePaths();
    options.wallMs = clock.wallNow();
    options.log = [](const std::string& line) { std::fprintf(stderr, "%s\n", line.c_str()); };
    const Result<std::string> json = trainModel(disk, options, sources, flags);
    if (json.ok() && !keyPath.empty()) {
        const Result<std::string> signature = signModel(options.out, *secret);
        if (!signature.ok()) return reportError(signature.error());
    }
    return print(json);
}

void addTrain(CLI::App& predict, int& exitCode)
{
    const auto options = std::make_shared<TrainOptions>();
    const auto flags = std::make_shared<TrainFlags>();
    CLI::App* command =
        predict.add_subcommand("train", "train a TorchScript model and write its manifest");
    addOption(*command, "--trace FILE", options->traces,
              "CSV files of load series, in addition to generated streams");
    addOption(*command, "--column NAME", options->column, "column of the traces (the last one)");
    addOption(*command, "--recording FILE", options->recordings,
              "also train on these files from `foreshard predictor --record`");
    const auto sources = std::make_shared<ArrivalSources>();
    addOption(*command, "--source csv:FILE|jsonl:FILE|lines:FILE", sources->uris,
              "also train on the arrival rates of these recorded streams");
    addOption(*command, "--time FIELD", sources->timeFields,
              "field with the event time: one for all sources, or one for each");
    addOption(*command, "--pattern REGEX", sources->pattern, "applies to --source, as in `run`");
    addOption(*command, "--out FILE", options->out, "model file to write")->required();
    command->add_option("--seed", options->seed, "seed for the generated streams and the weights");
    command->add_option("--epochs", options->epochs, "passes over the data");
    CLI::Option* capacity = command->add_flag("--capacity", flags->isCapacity,
                                              "train the long-horizon model, on the traces alone");
    capacity->excludes("--source", "--recording");
    addOption(*command, "--step DURATION", flags->step,
              "time between the rows of traces without times")
        ->needs(capacity);
    addOption(*command, "--key FILE", flags->keyPath,
              "sign the model, as `foreshard predict sign` does");
    command->callback(
        [options, sources, flags, &exitCode] { exitCode = train(*options, *sources, *flags); });
}

// A stream for `goals` whose records cost what their value says.
struct CostFlags {
    std::string source, type, value, time, pattern;
};

int goals(const EvalOptions& eval, const CostFlags& flags)
{
    PosixDisk disk;
    std::optional<CostScore> costs;
    if (!flags.source.empty()) {
        CostTrial trial;
        trial.schema.source = flags.source;
        trial.schema.pattern = flags.pattern;
        trial.schema.typeField = flags.type;
        trial.schema.valueField = flags.value;
        trial.schema.timeField = flags.time;
        trial.schema.keyField = flags.time;  // any: no key is asked for here
        trial.schema.recordBytesMax = 1U << 20U;
        trial.learnFraction = eval.trainFraction;
        const Result<CostScore> score = tryCosts(disk, trial);
        if (!score.ok()) return reportError(score.error());
        costs = *score;
    }
    // The streams that are scored behind the traces take a part of the time that nobody knows.
    ProgressLine progress("predict goals", "", errorScreen());
    EvalOptions watched = eval;
    watched.watch = [&progress](std::uint64_t done, std::uint64_t) { progress.at(done, 0); };
    const Result<std::string> table = goalsCommand(disk, watched, costs);
    progress.clear();
    return table.ok() ? printOut(*table) : reportError(table.error());
}

void addGoals(CLI::App& predict, int& exitCode)
{
    const auto eval = std::make_shared<EvalOptions>();
    const auto costs = std::make_shared<CostFlags>();
    eval->trainFraction = 0.7;
    CLI::App* command = predict.add_subcommand(
        "goals", "compare forecast accuracy with its goals, also with each component removed");
    addOption(*command, "--trace FILE", eval->traces, "CSV files with a header")->required();
    addOption(*command, "--column NAME", eval->column, "column with the values (the last one)");
    command->add_option("--train-fraction", eval->trainFraction,
                        "fraction excluded from scoring (default: 0.7)");
    addOption(*command, "--costs csv:FILE|jsonl:FILE|lines:FILE", costs->source,
              "a stream, as in `run --source`, with each record's cost in --value");
    addOption(*command, "--type FIELD", costs->type, "applies to --costs, as in `run`");
    addOption(*command, "--value FIELD", costs->value,
              "applies to --costs: field with a record's cost, in any unit");
    addOption(*command, "--time FIELD", costs->time, "applies to --costs, as in `run`");
    addOption(*command, "--pattern REGEX", costs->pattern, "applies to --costs, as in `run`");
    command->callback([eval, costs, &exitCode] {
        eval->modelPath = findModel();
        eval->modulePaths = predictorModulePaths();
        eval->cage = modelCage();
        exitCode = goals(*eval, *costs);
    });
}

// Scoring takes minutes: a picture that cannot be written is refused before.
int evaluate(EvalOptions& options, const std::string& plot)
{
    std::optional<WholeFile> file;
    if (!plot.empty()) {
        for (const std::string& trace : options.traces)
            if (const Status own = refuseTheSource("csv:" + trace, plot, "plot"); !own.ok())
                return reportError(own.error());
        file.emplace("plot", plot);
        if (const Status open = file->write(""); !open.ok()) return reportError(open.error());
        options.picture = [&file](BytesView svg) -> Status {
            FS_TRY_STATUS(file->write(svg));
            return file->finish();
        };
    }
    PosixDisk disk;
    ProgressLine progress("predict eval", "", errorScreen());
    options.watch = progress.watch();
    const Result<std::string> scores = evalCommand(disk, options);
    progress.clear();
    return print(scores);
}

}  // namespace

void addPredictCommands(CLI::App& app, int& exitCode)
{
    CLI::App* predict = app.add_subcommand("predict", "train or score a load model");
    predict->require_subcommand(1);
    addTrain(*predict, exitCode);
    addGoals(*predict, exitCode);
    addSignCommand(*predict, exitCode);
    const auto eval = std::make_shared<EvalOptions>();
    CLI::App* command = predict->add_subcommand(
        "eval", "score forecasts on traces, compared with repeating the last value");
    addOption(*command, "--trace FILE", eval->traces, "CSV files with a header")->required();
    addOption(*command, "--column NAME", eval->column, "column with the values (the last one)");
    addOption(*command, "--horizons LIST", eval->horizons, "steps ahead, e.g. 1,5,10")
        ->delimiter(',');
    command->add_option("--train-fraction", eval->trainFraction, "fraction used for fitting");
    addOption(*command, "--model FILE", eval->modelPath, "model file (the bundled one)");
    command->add_flag("--json", eval->json,
                      "print one JSON document, including each component's score");
    const auto plot = std::make_shared<std::string>();
    addOption(*command, "--plot FILE", *plot,
              "write an SVG chart of forecast and actual values for the first of --horizons");
    command->callback([eval, plot, &exitCode] {
        if (eval->modelPath.empty()) eval->modelPath = findModel();
        eval->modulePaths = predictorModulePaths();
        eval->cage = modelCage();
        exitCode = evaluate(*eval, *plot);
    });
    app.add_subcommand(kCagedModelCommand)->group("")->callback([&exitCode] {
        exitCode = runCagedModel();
    });
    const auto flags = std::make_shared<PredictorFlags>();
    command = app.add_subcommand("predictor", "run the Shard Predictor as a microservice");
    addOption(*command, "--listen ENDPOINT", flags->listen,
              "endpoint, e.g. ipc:///run/predictor.sock")
        ->required();
    addListenOptions(*command, flags->security);
    addOption(*command, "--model FILE", flags->model, "model file (the bundled one)");
    addOption(*command, "--capacity-model linear|FILE", flags->capacityModel,
              "long-horizon model (the bundled one)");
    addOption(*command, "--model-key FILE", flags->keys, "see `foreshard run --help`");
    addOption(*command, "--record FILE", flags->recording,
              "write the shards' loads to this new file, for `predict train`");
    command->add_flag("--supervised", flags->supervised,
                      "internal: a machine starts the predictor of its cluster");
    command->callback([flags, &exitCode] {
        if (flags->model.empty()) flags->model = findModel();
        exitCode = runPredictor(*flags);
    });
}

}  // namespace foreshard
