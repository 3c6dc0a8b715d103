// `foreshard sink`: the end of `run --sink zmq:ENDPOINT`, in a process of its own.
// `foreshard resink`: a sink written anew.
#include "app/cli/commands.h"
#include "app/cli/run/run_settings.h"
#include "engine/cluster/membership/format_policy.h"
#include "engine/server/host/engine_sink_door.h"
#include "engine/server/partition/partition_resink.h"
#include "engine/server/services/private_broker.h"
#include "app/settings/add_option.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/job/directory/resink.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/env/real/system_random.h"
#include "engine/common/env/zmq/zmq_network.h"
#include "engine/common/model/endpoint.h"
#include "engine/connectors/sink/sink_driver.h"
#include "engine/connectors/sink/sink_uri.h"
#include "engine/connectors/sink/sink_verify.h"

#include <cstdio>
#include <filesystem>
#include <future>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

namespace foreshard {
namespace {

struct SinkFlags {
    WireSecurity security;
    std::string listen;
    std::string out;
    std::string verify;
    std::string identity;
    bool json = false;
};

Result<SinkUri> targetOf(const std::string& text)
{
    FS_TRY(SinkUri uri, resolveSinkUri(text));
    if (uri.kind == SinkUri::Kind::kFolder)
        return Error{Errc::kInvalid,
                     "--out " + uri.uri + ": only the job knows its column types: make it the "
                                          "job's --sink"};
    if (uri.kind != SinkUri::Kind::kNull && uri.kind != SinkUri::Kind::kZmq) return uri;
    return Error{
        Errc::kInvalid,
        "--out " + uri.uri + ": this sink stores no rows: specify a file, a database or a broker"};
}

nlohmann::ordered_json verifyJson(const SinkVerifyReport& report)
{
    nlohmann::ordered_json json = {{"ok", report.problemCount == 0},
                                   {"format", nameOf(report.format)},
                                   {"bytes", report.bytes},
                                   {"rows", report.rows},
                                   {"frames", report.frames},
                                   {"shards", report.shards},
                                   {"problem_count", report.problemCount},
                                   {"problems", nlohmann::ordered_json::array()}};
    for (const SinkProblem& problem : report.problems) {
        json["problems"].push_back(
            {{"line", problem.line}, {"offset", problem.offset}, {"text", problem.error.message}});
    }
    return json;
}

int verifySink(const SinkFlags& flags)
{
    PosixDisk disk;
    ProgressLine progress("sink", "bytes", errorScreen());
    const Result<SinkVerifyReport> report = verifySinkFile(disk, flags.verify, progress.watch());
    progress.clear();
    if (!report.ok()) return reportError(report.error());
    if (flags.json) {
        const std::string text =
            verifyJson(*report).dump(2, ' ', false, nlohmann::json::error_handler_t::replace);
        writeOut(text + "\n");  // main() says when that failed
    } else {
        writeOut(std::to_string(report->rows) + " rows, " + std::to_string(report->frames)
                 + " frames, " + std::to_string(report->shards) + " shards, "
                 + std::to_string(report->bytes) + " bytes: "
                 + (report->problemCount == 0 ? "no problems found"
                                              : std::to_string(report->problemCount) + " PROBLEMS")
                 + "\n");
    }
    bool damaged = false;
    for (const SinkProblem& problem : report->problems) {
        const std::string place = problem.line == 0
                                      ? ""
                                      : ", line " + std::to_string(problem.line) + ", offset "
                                            + std::to_string(problem.offset);
        say(flags.verify + place + ": " + problem.error.message, Tone::kError);
        damaged = damaged || problem.error.code == Errc::kCorrupt;
    }
    if (report->problemCount == 0) return 0;
    return exitCodeOf(damaged ? Errc::kCorrupt : Errc::kGap);
}

int serveSink(const SinkFlags& flags)
{
    blockSignals();
    const Status endpoint = checkEndpoint("--listen: listen on", flags.listen);
    if (!endpoint.ok()) return reportError(endpoint.error());
    const Result<SinkUri> uri = targetOf(flags.out);
    if (!uri.ok()) return reportError(uri.error());
    PosixDisk disk;
    SystemRandom random;
    StrandThread strand("fs-sink");
    ZmqNetwork network(withKeylessListen(flags.security, flags.listen));
    const LogSink log = [](LogLevel level, std::string_view text) { say(text, toneOf(level)); };
    Result<SinkDoor::Options> identity = sinkIdentity(*uri, flags.identity, log);
    if (!identity.ok()) return reportError(identity.error());
    SinkDoor door(network, std::move(*identity));
    Env env{strand, disk, door, random};
    std::promise<Error> failed;
    std::future<Error> failure = failed.get_future();
    std::promise<Status> started;
    std::unique_ptr<SinkDriver> sink;
    strand.post([&] {
        SinkDriver::Options options;
        options.open = std::bind_front(openTarget, TargetOptions{*uri, {}, log});
        options.onFailure = [&failed](const Error& error) { failed.set_value(error); };
        options.log = log;
        sink = std::make_unique<SinkDriver>(env, std::move(options));
        started.set_value(sink->start());
    });
    Status status = started.get_future().get();
    if (status.ok()) status = network.listen(flags.listen, "sink");
    if (status.ok()) say("sink is listening on " + flags.listen);
    const auto over = [&failure] {
        return failure.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
    };
    while (status.ok() && waitForSignal(100) == 0) {
        if (over()) status = failure.get();
    }
    strand.stop();
    sink.reset();
    return status.ok() ? 0 : reportError(status.error());
}

Result<ResinkReport> resinkDirectoryOrCluster(const PartitionResink& request)
{
    std::error_code unknown;
    const MachineFolder folder{
        std::filesystem::absolute(request.options.data, unknown).lexically_normal()};
    if (const Result<Membership> here = folder.read(); here.ok()) {
        if (isUndivided(here->roster)) return checkIsConverted(here->roster).error();
        FS_TRY(const RunWords words, decodeSettings(here->roster.settings));
        FS_TRY(const auto broker, PrivateBroker::keepRunning(folder.path));
        return resinkPartitions(folder, *here, words, request);
    }
    if (!request.only && !request.startEmpty) return resink(request.options);
    return Error{Errc::kInvalid,
                 "--partition and --start-empty need a cluster: remove the flag"};
}

int runResink(PartitionResink request)
{
    ResinkOptions& options = request.options;
    if (const Status format = prepareDataFormatAloud(options.data); !format.ok())
        return reportError(format.error());
    ProgressLine progress("resink", "bytes", errorScreen());
    options.watch = progress.watch();
    options.log = [&progress](LogLevel level, std::string_view text) {
        progress.aside([&] { say(text, toneOf(level)); });
    };
    const Result<ResinkReport> report = resinkDirectoryOrCluster(request);
    progress.clear();
    if (!report.ok()) return reportError(report.error());
    if (options.dryRun)
        return printOut(shown(report->sink) + " can be rewritten; nothing was changed\n");
    return printOut(std::to_string(report->rows) + " outputs written to " + shown(report->sink)
                    + "\n");
}

}  // namespace

void addSinkCommand(CLI::App& app, int& exitCode)
{
    const auto flags = std::make_shared<SinkFlags>();
    CLI::App* command = app.add_subcommand(
        "sink", "write the outputs of `run --sink zmq:ENDPOINT` to a file, database or broker");
    addOption(*command, "--listen ENDPOINT", flags->listen, "endpoint, e.g. ipc:///run/sink.sock");
    addListenOptions(*command, flags->security);
    addOption(*command,
              "--out jsonl:FILE|csv:FILE|sqlite:FILE|postgres:CONNINFO|kafka:ADDRESS|nats:ADDRESS",
              flags->out, "destination, as in `run --sink`; an existing one is resumed");
    addOption(*command, "--identity FILE", flags->identity,
              "stream.secret of the data directory to accept outputs from; by default, the first "
              "engine that connects");
    addOption(*command, "--verify FILE", flags->verify,
              "check that this FILE is complete and every row is valid, without changing it");
    command->add_flag("--json", flags->json, "with --verify: print one JSON document");
    command->callback([flags, &exitCode] {
        const bool serves = !flags->listen.empty() && !flags->out.empty();
        const bool some = !flags->listen.empty() || !flags->out.empty();
        if (!flags->verify.empty() && !some) {
            exitCode = verifySink(*flags);
        } else if (flags->verify.empty() && serves) {
            exitCode = serveSink(*flags);
        } else {
            exitCode = reportError(Error{Errc::kInvalid,
                                         "sink: nothing to do: specify --listen ENDPOINT and --out "
                                         "SINK, or only --verify FILE"});
        }
    });
}

void addResinkCommand(CLI::App& app, int& exitCode)
{
    const auto request = std::make_shared<PartitionResink>();
    ResinkOptions* const options = &request->options;
    CLI::App* command = app.add_subcommand("resink", "rewrite a sink from its data directory");
    addOption(*command, "--data DIR", options->data,
              "data directory; no engine may be running on it")
        ->required();
    addOption(*command,
              "--sink jsonl:FILE|csv:FILE|sqlite:FILE|postgres:CONNINFO|kafka:ADDRESS|nats:ADDRESS|"
              "parquet:DIR",
              options->sink,
              "as in `run`; required for a server or rotation; a different sink permanently "
              "replaces the previous one");
    command->add_flag("--force", options->force,
                      "also delete the rows of a file or table that this data directory did not "
                      "write");
    command->add_flag("--dry-run", options->dryRun,
                      "check the sink and say what would be deleted, without changing it");
    command->add_flag("--from-checkpoints", options->fromCheckpoints,
                      "fill tables from the latest checkpoints, without replaying records");
    addOption(*command, "--partition N", request->only,
              "in a partitioned cluster, rewrite only this partition's file or subject");
    command
        ->add_flag("--start-empty", request->startEmpty,
                   "in a partitioned cluster, empty the sink and give up the earlier outputs")
        ->excludes("--from-checkpoints");
    command->callback([request, &exitCode] { exitCode = runResink(*request); });
}

}  // namespace foreshard
