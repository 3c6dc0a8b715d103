// `foreshard run`: an engine in this process, until the source ends or somebody stops it.
// `foreshard explain`: the plan of such a run.
#include "app/cli/commands.h"
#include "app/cli/error_lines.h"
#include "app/cli/run/pg_listen.h"
#include "app/cli/run/predictor_watch.h"
#include "app/cli/run/reprocess.h"
#include "app/cli/run/run_progress.h"
#include "app/cli/run/run_settings.h"
#include "app/cli/run/source_verdict.h"
#include "engine/common/model/status/output_error.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/host/run_options.h"
#include "engine/server/host/scenario_player.h"
#include "engine/server/monitor/engine_monitor.h"
#include "engine/server/report/operator_report.h"
#include "engine/server/report/report_json.h"
#include "app/settings/add_option.h"
#include "app/settings/config_file.h"
#include "engine/server/sql/job_explanation.h"
#include "engine/job/archive/proof_range.h"
#include "engine/job/directory/format_detection.h"
#include "engine/job/directory/source_guard.h"
#include "engine/job/directory/unused_directory.h"
#include "engine/common/env/real/crash_handler.h"
#include "engine/common/env/real/environment.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/connectors/source/source_doors.h"
#include "engine/common/model/plain_text.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/server/host/number_forms.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <mutex>
#include <unistd.h>

namespace foreshard {
namespace {

// Never failureExitCode(): an automatic restart would resume after the offending rows.
constexpr int kExitRowLimit = 1;

struct RunFlags {
    RunWords words;
    ReprocessWords change;
    std::string report;
    RejectLimit rejectLimit;
    std::string maxLate;
    RowLimit lateLimit;
    std::string metrics;
    pg::ServerOptions serving;
    std::vector<std::string> drills;
    std::vector<std::string> dialects;  // of all sources
    bool summary = false;
    bool verbose = false;
    // Adds the position in the --config file to an error about a flag that the file sets.
    std::function<Error(const Error&)> locateInConfig;
};

// Does something to the running engine again and again: "kill-node:1000", "move:200" (ms).
struct Drill {
    std::string name;
    std::chrono::milliseconds period{0};
    std::chrono::milliseconds left{0};
    std::uint32_t turn = 0;
};

Result<Drill> parseDrill(const std::string& text)
{
    Drill drill;
    const std::size_t colon = text.find(':');
    drill.name = text.substr(0, colon);
    std::int64_t period = 0;
    const std::string number = colon == std::string::npos ? "" : text.substr(colon + 1);
    const auto [end, error] = std::from_chars(number.data(), number.data() + number.size(), period);
    const bool known = drill.name == "kill-node" || drill.name == "move";
    if (!known || error != std::errc{} || end != number.data() + number.size() || period < 20) {
        return Error{
            Errc::kInvalid,
            "--drill " + text + ": unknown drill: use kill-node:MS or move:MS with at least 20 ms"};
    }
    drill.period = drill.left = std::chrono::milliseconds(period);
    return drill;
}

void fire(Drill& drill, EngineHost& engine)
{
    const ClusterSnapshot snapshot = engine.snapshot();
    if (snapshot.nodes.empty() || snapshot.shards.empty()) return;
    const auto nodes = static_cast<std::uint32_t>(snapshot.nodes.size());
    const auto shards = static_cast<std::uint32_t>(snapshot.shards.size());
    Command command;
    command.actor = "drill";
    if (drill.name == "kill-node") {
        // A single node that is killed before it has its shards again would never get anywhere.
        const bool restores = std::any_of(
            snapshot.shards.begin(), snapshot.shards.end(),
            [](const ShardSnapshot& shard) { return shard.state != ShardState::kLive; });
        if (nodes == 1 && restores) return;
        command.body = DrillCommand{DrillKind::kKillNode, NodeId{drill.turn % nodes}};
    } else {
        const ShardSnapshot& shard = snapshot.shards[drill.turn * 7 % shards];
        command.body = MoveCommand{{shard.id}, NodeId{(shard.node.value + 1) % nodes}};
    }
    ++drill.turn;
    engine.command(std::move(command));
}

void logLine(LogLevel level, std::string_view text)
{
    static constexpr const char* kNames[] = {"debug", "info", "warning", "error"};
    const bool colours = mannersOfStandardError().colours;
    const std::string name = labelText(kNames[static_cast<int>(level)], toneOf(level), colours);
    std::fprintf(stderr, "%s %s\n", name.c_str(), printable(text).c_str());
}

// Errors are printed even when nobody asked for every event. The reason for the engine's end is
// printed at its end. For any thread.
class ErrorLog {
public:
    explicit ErrorLog(std::shared_ptr<RunProgress> progress) : progress_(std::move(progress)) {}

    void take(LogLevel level, LogLine logged)
    {
        if (level != LogLevel::kError || logged.topic == LogTopic::kEngine) return;
        const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
            std::chrono::steady_clock::now().time_since_epoch());
        const std::lock_guard lock(mutex_);
        const std::string line = lines_.take(now, logged.text);
        if (!line.empty()) progress_->line().aside([&line] { say(line, Tone::kError); });
    }
    void conclude()
    {
        const std::lock_guard lock(mutex_);
        if (const std::string line = lines_.atTheEnd(); !line.empty()) say(line, Tone::kWarning);
    }

private:
    std::shared_ptr<RunProgress> progress_;
    std::mutex mutex_;
    ErrorLines lines_;
};

LogSink logFor(const RunFlags& flags, const std::shared_ptr<ErrorLog>& errors)
{
    if (flags.verbose) return logLine;
    const bool tells = flags.summary && !flags.words.scenario.empty();
    return [errors, tells](LogLevel level, LogLine line) {
        // A run may wait for its sink without end, and who is not let in cannot ask why.
        const bool urgent = line.topic == LogTopic::kSink || line.topic == LogTopic::kRefused;
        if (level == LogLevel::kWarning && urgent) level = LogLevel::kError;
        errors->take(level, line);
        const bool news = level == LogLevel::kWarning || line.topic == LogTopic::kDrill;
        if (tells && news) logLine(level, line.text);
    };
}

void connectLogs(const RunFlags& flags, const std::shared_ptr<RunProgress>& progress,
                 const std::shared_ptr<ErrorLog>& errors, EngineHostOptions& options)
{
    options.control.log = logFor(flags, errors);
    options.edge.doors->runsAlone = true;
    options.edge.doors->log = [progress](LogLevel level, LogLine line) {
        const Tone tone = level == LogLevel::kWarning ? Tone::kWarning : Tone::kNote;
        progress->line().aside([&] { say(line.text, tone); });
    };
}

// Due again and again.
class Every {
public:
    explicit Every(std::chrono::milliseconds period) : period_(period), left_(period) {}
    bool due(std::chrono::milliseconds passed)
    {
        left_ -= passed;
        if (left_.count() > 0) return false;
        left_ = period_;
        return true;
    }

private:
    std::chrono::milliseconds period_;
    std::chrono::milliseconds left_;
};

// What is said and looked after while the engine runs.
class RunTalk {
public:
    RunTalk(RunFlags& flags, RunProgress& progress, PredictorWatch& predictor)
        : summary_(flags.summary),
          rejectLimit_(flags.rejectLimit),
          progress_(progress),
          predictor_(predictor)
    {
    }

    void pass(std::chrono::milliseconds step, EngineHost& engine)
    {
        if (untilPredictor_.due(step) && predictor_.watches()) {
            const std::string news =
                predictor_.saw(kPredictorEach, engine.snapshot().predictor.answered);
            const Tone tone = predictor_.isSilent() ? Tone::kWarning : Tone::kNote;
            if (!news.empty()) progress_.line().aside([&] { say(news, tone); });
        }
        if (untilProgress_.due(step) && progress_.line().watched())
            progress_.look(engine.snapshot());
        if (untilRejects_.due(step) && rejectLimit_.stopsARun()
            && !rejectLimit_.check(engine.snapshot().source, false).ok())
            engine.stop();
        if (untilSummary_.due(step) && summary_)
            std::fprintf(stderr, "%s\n", summaryLine(engine.snapshot()).c_str());
    }

private:
    static constexpr std::chrono::milliseconds kPredictorEach{500};

    const bool summary_;
    RejectLimit& rejectLimit_;
    RunProgress& progress_;
    PredictorWatch& predictor_;
    Every untilPredictor_{kPredictorEach};
    Every untilProgress_{std::chrono::milliseconds(250)};
    Every untilRejects_{std::chrono::milliseconds(250)};
    Every untilSummary_{std::chrono::milliseconds(1000)};
};

// Waits for the end, a signal, or the next drill. False when somebody stopped the engine.
bool superviseRun(EngineHost& engine, std::vector<Drill>& drills, RunTalk& talk,
                  ProgressLine& progress)
{
    const std::chrono::milliseconds step{drills.empty() ? 100 : 20};
    // `timeout` and terminals may send one signal twice at once.
    constexpr std::chrono::milliseconds kOneSignal{300};
    constexpr std::chrono::seconds kControlMayCome{5};
    std::optional<std::chrono::steady_clock::time_point> stopping;
    auto controlled = std::chrono::steady_clock::now();  // or not to be stopped
    while (!engine.waitUntilOver(step)) {
        const int signal = waitForSignal(0);
        const auto now = std::chrono::steady_clock::now();
        if (signal != 0 && stopping && now - *stopping < kOneSignal) continue;
        if (signal != 0 && stopping) {
            // A second one: at once. Everything acknowledged is durable already.
            progress.clear();
            say("stopped immediately; run the same command again to resume");
            _exit(128 + signal);
        }
        if (signal != 0) {
            stopping = now;
            CrashHandler::stopRestarting();
            engine.stop();
        }
        // One election is nothing: without control for all of that time nobody will end the engine.
        if (!stopping || engine.hasControl()) controlled = now;
        if (now - controlled > kControlMayCome) {
            progress.clear();
            say("stopped without final checkpoints: the control log has no quorum: start its "
                "members, then run the same command again to resume",
                Tone::kError);
            _exit(failureExitCode());
        }
        for (Drill& drill : drills) {
            drill.left -= step;
            if (drill.left.count() > 0 || stopping) continue;
            drill.left = drill.period;
            fire(drill, engine);
        }
        talk.pass(step, engine);
    }
    progress.clear();
    return !stopping;
}

Status writeReport(const std::string& path, const std::string& json)
{
    if (path == "-") {
        if (writeOut(json)) return {};
        return Error{Errc::kIo, "write the report: standard output is closed: check the pipe"};
    }
    std::FILE* file = std::fopen(path.c_str(), "w");
    const bool written =
        file != nullptr && std::fwrite(json.data(), 1, json.size(), file) == json.size();
    const bool closed = file != nullptr && std::fclose(file) == 0;
    if (written && closed) return {};
    return Error{Errc::kIo,
                 "write the report " + path
                     + ": the folder is missing, full or read-only: choose another --report"};
}

// What is said and written when the engine is over; the exit code.
int conclude(EngineHost& host, RunFlags& flags, const PredictorWatch& predictor)
{
    ClusterSnapshot last = host.snapshot();
    const Status outcome = host.outcome();
    if (!outcome.ok()) last.state = EngineState::kFailed;  // control does not hear of a sink's end
    say(summaryLine(last));
    const std::uint64_t answers = last.predictor.answered;
    const std::string silent = predictor.atTheEnd(answers + last.predictor.missed, answers);
    if (!silent.empty()) say(silent, Tone::kWarning);
    sayOfSource(last.source, flags.words.data, buildsPipeline(flags.words));
    sayOfValues(last.source, flags.dialects, flags.words.hasSql());
    for (const std::string& warning : operatorWarnings(last))
        say(warning, Tone::kWarning);
    if (last.deadLetters > 0) {
        say(std::to_string(last.deadLetters)
                + " records are in the dead-letter log: the operator failed on them: list them "
                  "with `foreshard deadletter --data "
                + flags.words.data + "`",
            Tone::kWarning);
    }
    if (outcome.ok() && last.source.end && last.source.nextOffset == 0)
        say(last.source.uri + " is empty: no record was read: check the path", Tone::kWarning);
    if (!flags.report.empty()) {
        if (const Status status = writeReport(flags.report, statusJson(last)); !status.ok()) {
            return reportError(status.error());
        }
    }
    if (outcome.ok() && !last.source.problem.empty()) say(last.source.problem, Tone::kWarning);
    if (outcome.ok() && !last.sink.problem.empty())
        say("output that the sink has not accepted is kept for the next start: "
                + last.sink.problem,
            Tone::kWarning);
    if (!outcome.ok()) return reportError(outcome.error());
    Status verdict = flags.rejectLimit.check(last.source, true);
    if (verdict.ok()) verdict = checkOperators(last, flags.lateLimit);
    const std::string advice = ": " + std::string(kOutputErrorAdvice);
    for (const StageSnapshot& stage : last.stages)
        if (stage.isInError()) say(printable(outputErrorText(stage)) + advice, Tone::kError);
    if (verdict.ok()) return firstOutputInError(last.stages) == nullptr ? 0 : kExitRowLimit;
    say(verdict.error().message, Tone::kError);
    return kExitRowLimit;
}

// Returns the exit code, which is `code` unless closing fails.
int closeEngine(ServedEngine& engine, int code)
{
    EngineHost& host = *engine.host;
    // The engine is stuck, and closing it would hang, too. Nothing is lost by leaving.
    const Status outcome = host.outcome();
    if (!outcome.ok() && outcome.error().code == Errc::kTimeout) leaveAtOnce(code);
    engine.server.reset();
    // Everything durable is closed now; a model that never ends must not keep the process.
    const Error failure{Errc::kInvalid,
                        "the run ends with an error, such as too many rejected "
                        "rows: see its last lines"};
    const bool isIdle = host.close(code != 0 ? failure : Status());
    if (outcome.ok() && !host.outcome().ok()) code = reportError(host.outcome().error());
    if (!isIdle) leaveAtOnce(code);
    return code;
}

// A file can be opened again from its start; a pipe, a terminal or a socket cannot.
std::string noRestartReason(const std::string& source)
{
    const Result<SourceUri> uri = parseSourceUri(source);
    const bool comesAgain =
        !uri.ok() || (uri->kind != SourceKind::kFile && uri->kind != SourceKind::kStandardInput);
    if (comesAgain) return {};
    std::error_code unknown;
    const bool standardInput = uri->kind == SourceKind::kStandardInput;
    if (!standardInput && !std::filesystem::is_other(uri->path, unknown)) return {};
    return std::string(standardInput ? "standard input" : "a pipe")
           + " cannot be read again: supply the same input from the beginning";
}

std::string noRestartReason(const StreamSchema& schema)
{
    for (const NamedSource& source : schema.sources)
        if (std::string reason = noRestartReason(source.uri); !reason.empty()) return reason;
    return noRestartReason(schema.source);
}

Result<EngineHostOptions> optionsOf(RunFlags& flags)
{
    takeFirstSource(flags.words);
    flags.words.security = withKeylessListen(flags.words.security, flags.words.listen);
    FS_TRY(flags.rejectLimit, RejectLimit::parse(flags.words.maxRejects));
    FS_TRY(flags.lateLimit, parseRowLimit("--max-late", flags.maxLate));
    FS_TRY_STATUS(useScenario(flags.words));
    if (flags.words.hasSql()) {
        FS_TRY(flags.words.sql, sqlTextOf(flags.words));
        flags.words.rereadsCatalog = flags.change.reprocess;
    }
    FS_TRY(EngineHostOptions options, engineOptions(flags.words));
    options.edge.rejectLimit = {};  // a run ends instead of waiting
    flags.dialects = options.edge.schema.dialect;
    for (const NamedSource& source : options.edge.schema.sources)
        std::ranges::copy(source.options, std::back_inserter(flags.dialects));
    PosixDisk disk;
    if (!flags.change.reprocess && !tookNoStream(disk, flags.words.data)) return options;
    FS_TRY_STATUS(probeLookups(flags.words));
    FS_TRY_STATUS(checkNumberForms(options.edge.schema));
    return options;
}

void sayAll(const std::vector<std::string>& lines, Tone tone)
{
    for (const std::string& line : lines)
        say(line, tone);
}

void sayJobWarnings(const StreamSchema& schema)
{
    const Result<JobDescription> job = describeJob(schema);
    if (!job.ok()) return;
    for (const std::string& warning : job->warnings)
        say(warning);
}

int printDryRun(const DryRunOutcome& outcome, bool json)
{
    const std::string text =
        json ? dryRunJson(outcome) : outcome.action + ": " + outcome.message + '\n';
    return writeOut(text) ? 0 : 1;
}

int run(RunFlags& flags)
{
    const auto fail = flags.change.json ? reportErrorWithJson : reportError;
    std::vector<Drill> drills;
    for (const std::string& text : flags.drills) {
        Result<Drill> drill = parseDrill(text);
        if (!drill.ok()) return fail(drill.error());
        drills.push_back(*drill);
    }
    Result<EngineHostOptions> options = optionsOf(flags);
    if (!options.ok()) return fail(flags.locateInConfig(options.error()));
    // The engine would do it too, but silently and with signals blocked.
    if (const Status format = prepareDataFormatAloud(flags.words.data); !format.ok())
        return fail(format.error());
    if (flags.change.dryRun) {
        const auto needs = describeJobChange(flags.words, *options, flags.change);
        return needs.ok() ? printDryRun(*needs, flags.change.json) : fail(needs.error());
    }
    const Status changed = applyJobChange(flags.words, *options, flags.change, flags.rejectLimit);
    if (!changed.ok()) return reportError(changed.error());
    if (flags.change.prepare) return 0;
    blockSignals();  // not before: a script may hang when it is tried
    // A service has no end, and other lines say more.
    const bool seen = flags.words.untilEnd && !flags.summary && !flags.verbose;
    const auto progress = std::make_shared<RunProgress>(
        options->edge.schema.sources.empty() ? options->edge.schema.source : flags.words.source,
        seen ? errorScreen() : ProgressLine::Screen{});
    const auto errors = std::make_shared<ErrorLog>(progress);
    connectLogs(flags, progress, errors, *options);
    const Status report = flags.report.empty() || flags.report == "-"
                              ? Status{}
                              : refuseTheSource(options->edge.schema, flags.report, "report");
    if (!report.ok()) return reportError(report.error());
    options->noRestart = noRestartReason(options->edge.schema);
    PosixDisk disk;
    if (!flags.change.reprocess && !startsNewJob(disk, flags.words.data))
        options->tableNotes.clear();
    sayAll(options->tableNotes, Tone::kNote);
    sayAll(detectSourceFormats(disk, flags.words.data, options->edge.schema), Tone::kNote);
    sayAll(notesOnJob(options->edge.schema, flags.words.untilEnd), Tone::kNote);
    sayAll(options->sqlWarnings, Tone::kWarning);
    sayJobWarnings(options->edge.schema);
    // Whoever stops the program wants it to end; the next run compresses the rest.
    const auto leisure = std::make_shared<bool>(false);
    options->compressOn = [leisure] { return *leisure && waitForSignal(20) == 0; };
    const auto metrics = MetricsServer::listen(flags.metrics);
    if (!metrics.ok()) return reportError(metrics.error());
    Result<ServedEngine> engine = startServedEngine(std::move(*options), flags.serving);
    if (!engine.ok()) return reportError(engine.error());
    EngineHost& host = *engine->host;
    auto monitor = EngineMonitor::start(host, metrics->get());
    std::optional<ScenarioPlayer> scenario;
    if (!flags.words.scenario.empty()) scenario.emplace(host, flags.words.source);
    PredictorWatch predictor(flags.words.predictor == "off" ? "" : flags.words.predictor);
    RunTalk talk(flags, *progress, predictor);
    *leisure = superviseRun(host, drills, talk, progress->line()) && flags.words.untilEnd;
    scenario.reset();
    CrashHandler::stopRestarting();
    monitor.reset();
    errors->conclude();
    int code = conclude(host, flags, predictor);
    if (code == failureExitCode() && flags.rejectLimit.wasExceeded()) code = kExitRowLimit;
    return closeEngine(*engine, code);
}

// How many of them may not count.
void addLimitOptions(CLI::App& command, RunFlags& flags)
{
    addOption(command, "--max-late N|P%", flags.maxLate,
              "exit with code 1 at the end if an operator had more late records than this; by "
              "default they are only reported");
}

// Where others come to it.
void addDoorOptions(CLI::App& command, RunFlags& flags)
{
    addOption(command, "--listen ENDPOINT", flags.words.listen,
              "endpoint for ctl and consoles, e.g. ipc:///run/foreshard.sock");
    addOption(command, "--metrics ADDRESS:PORT", flags.metrics,
              "serve Prometheus /metrics on this address, e.g. 127.0.0.1:9464");
    addListenOptions(command, flags.words.security);
    addPgOptions(command, flags.serving);
}

// A partitioned cluster's directory sets `partitions`, unless the user has.
Result<StreamSchema> schemaToExplain(RunWords words, const std::string& config,
                                     std::uint32_t& partitions)
{
    takeFirstSource(words);
    FS_TRY_STATUS(useScenario(words));
    if (words.hasSql()) {
        FS_TRY(SqlJob job, pipelineOf(words));
        sayAll(job.notes, Tone::kNote);
        sayAll(job.warnings, Tone::kWarning);
        return std::move(job.schema);
    }
    if (!words.source.empty()) return streamSchema(words);
    if (words.data.empty() && !config.empty()) {
        FS_TRY(const RunWords configured, readConfiguredJob(config, {}, false));
        return streamSchema(configured);
    }
    if (words.data.empty())
        return Error{Errc::kInvalid, "there is no job to explain: use --sql, --source or --data"};
    if (const auto here = MachineFolder{words.data}.read();
        here.ok() && here->roster.partitions != 0) {
        if (partitions == 0) partitions = here->roster.partitions;
        FS_TRY(const RunWords stored, decodeSettings(here->roster.settings));
        return streamSchema(stored);
    }
    FS_TRY_STATUS(checkDataFolder(words.data));
    PosixDisk disk;
    return schemaOf(disk, words.data);
}

}  // namespace

void addRunCommand(CLI::App& app, int& exitCode)
{
    const auto flags = std::make_shared<RunFlags>();
    flags->locateInConfig = [&app](const Error& error) {
        const auto* config = dynamic_cast<const ConfigFile*>(app.get_config_formatter().get());
        const auto located = config == nullptr ? std::nullopt : config->locate(error);
        if (!located) return error;
        return located->withPrefix(configPathOf(app) + ", ");
    };
    CLI::App* command = app.add_subcommand("run", "process a stream; resumes if --data exists");
    addEngineOptions(*command, flags->words);
    addChangeOptions(*command, flags->change);
    addLimitOptions(*command, *flags);
    addDoorOptions(*command, *flags);
    addOption(*command, "--report FILE|-", flags->report, "write the final status as JSON");
    addOption(*command, "--drill kill-node:MS|move:MS", flags->drills,
              "kill a node, or move a shard, at this interval");
    command->add_flag("--summary", flags->summary,
                      "print a status line every second on standard error");
    command->add_flag("-v,--verbose", flags->verbose, "log every state change on standard error");
    command->callback([flags, &exitCode] { exitCode = run(*flags); });
}

void addExplainCommand(CLI::App& app, int& exitCode)
{
    const auto words = std::make_shared<RunWords>();
    CLI::App* command = app.add_subcommand("explain", "print a job's stages without running it");
    addJobOptions(*command, *words);
    addOption(*command, "file FILE", words->sqlFile, "the SQL statements, as with --sql")
        ->excludes("--sql", "--query");
    command->get_option("--source")->required(false);
    command->get_option("--data")->required(false)->description(
        "explain the job that is stored in this data directory");
    const CLI::Option* json = command->add_flag("--json")->description("print one JSON document");
    const auto partitions = std::make_shared<std::uint32_t>(0);
    addOption(*command, "--partitions N", *partitions,
              "show the shuffles that a cluster with this many partitions adds")
        ->check(CLI::Range(1U, PartitionShare::kCountMax));
    command->callback([words, json, partitions, &app, &exitCode] {
        const auto config = configPathOf(app);
        const Result<StreamSchema> schema = schemaToExplain(*words, config, *partitions);
        const auto text =
            schema.ok() ? explainJob(*schema, json->as<bool>(), *partitions) : schema.error();
        exitCode = text.ok() ? printOut(*text) : reportError(text.error());
    });
}

}  // namespace foreshard
