// `foreshard serve`: one machine of a cluster, until somebody stops it.
#include "app/cli/commands.h"
#include "app/cli/run/pg_listen.h"
#include "app/cli/run/run_settings.h"
#include "engine/server/host/kept_log.h"
#include "engine/server/machine/elastic_machine.h"
#include "engine/server/partition/partitioned_host.h"
#include "engine/server/partition/worker/worker.h"
#include "app/settings/add_option.h"
#include "engine/common/env/real/helper_thread.h"
#include "engine/server/services/private_broker.h"

#include <filesystem>
#include <memory>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

namespace foreshard {
namespace {

struct ServeFlags {
    MachineOptions machine;
    std::string metrics;
    pg::ServerOptions serving;
    std::string token;
    Machine joining;
    std::uint32_t drainSeconds = 20;
    bool exitWithStdin = false;
    std::optional<std::uint32_t> worker;
    Epoch epoch;
    std::string jobData;
};

// Every connection of a machine takes five.
void allowMoreFiles()
{
    constexpr rlim_t kEnough = 65'536;
    rlimit limit{};
    if (::getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= kEnough) return;
    limit.rlim_cur = std::min(limit.rlim_max, kEnough);
    ::setrlimit(RLIMIT_NOFILE, &limit);
}

// The messages of a service are all that tells of it while no leader answers.
LogSink logFor(bool verbose, const std::string& prefix)
{
    return [verbose, prefix](LogLevel level, LogLine line) {
        const bool usual =
            level >= LogLevel::kWarning
            || (level == LogLevel::kInfo
                && (line.topic == LogTopic::kMachine || line.topic == LogTopic::kCommand));
        if (usual || verbose) say(prefix + std::string(line.text), toneOf(level));
    };
}

void exitAtEndOfInput()
{
    for (char byte = 0; ::read(STDIN_FILENO, &byte, 1) > 0;) {
    }
    ::_exit(0);
}

// A process that restarts in place inherits the exited children of its provisioner.
void reapChildren()
{
    while (::waitpid(-1, nullptr, WNOHANG) > 0) {
    }
}

void addElasticOptions(CLI::App& command, ServeFlags& flags)
{
    CLI::Option* const join =
        addOption(command, "--join TOKEN|FILE", flags.token,
                  "join the cluster as a node at the start, and leave it at the end");
    addOption(command, "--name NAME", flags.joining.name,
              "name of the joining machine (the host name)")
        ->needs(join);
    addOption(command, "--host NAME", flags.joining.place.host, "its physical host (the host name)")
        ->needs(join);
    addOption(command, "--zone NAME", flags.joining.place.zone, "its rack or availability zone")
        ->needs(join);
    addOption(command, "--drain-timeout SECONDS", flags.drainSeconds,
              "on SIGTERM, seconds to wait for the node's shards to move away (default: 20)")
        ->check(CLI::Range(0U, 86'400U));
    command.add_flag("--exit-with-stdin", flags.exitWithStdin,
                     "exit immediately when standard input is closed");
}

Status serveWorker(MachineOptions options, const ServeFlags& flags)
{
    if (!flags.jobData.empty()) options.folder = {flags.jobData, options.folder.path};
    const std::string prefix =
        (options.job.empty() ? "" : "job " + options.job + ": ") + partitionName(*flags.worker)
        + ": ";
    options.log = keepLogInFile(options.folder.home(), prefix,
                                logFor(options.verbose, prefix));
    return runWorker(options, *flags.worker);
}

Status serve(ServeFlags& flags)
{
    blockSignals();
    allowMoreFiles();
    reapChildren();
    if (flags.exitWithStdin) startHelperThread("fs-stdin", exitAtEndOfInput).detach();
    MachineOptions options = flags.machine;
    options.folder.path = std::filesystem::absolute(options.folder.path).lexically_normal();
    FS_TRY(std::unique_ptr<MetricsServer> metrics, MetricsServer::listen(flags.metrics));
    options.metrics = metrics.release();  // lives as long as the process
    if (flags.worker) return serveWorker(std::move(options), flags);
    options.log = logFor(options.verbose, {});
    FS_TRY(std::unique_ptr<pg::Server> server, pg::Server::listen(flags.serving));
    if (!server) server = pg::Server::withoutAddress(flags.serving);
    options.pgServer = server.release();
    options.stopAsked = [asked = std::make_shared<bool>(false)] {
        return *asked = *asked || waitForSignal(0) != 0;
    };
    options.drainTimeout = std::chrono::seconds(flags.drainSeconds);
    options.elastic = !flags.token.empty();
    if (flags.token == "-")
        return Error{Errc::kInvalid, "--join: the token is read again after a restart: use a file"};
    if (options.elastic) {
        FS_TRY(const bool joined,
               joinElastic(options.folder, flags.token, withHostDefaults(flags.joining),
                           options.stopAsked, options.log));
        if (!joined) return {};
    }
    options.log = keepLogInFile(options.folder.path, {}, options.log);
    const auto warn = [log = options.log](const std::string& text) {
        log(LogLevel::kWarning, text);
    };
    FS_TRY(const auto broker, PrivateBroker::keepRunning(options.folder.path, options.bind, warn));
    return servePartitions(std::move(options));
}

}  // namespace

void addServeCommand(CLI::App& app, int&)
{
    const auto flags = std::make_shared<ServeFlags>();
    MachineOptions& machine = flags->machine;
    CLI::App* command = app.add_subcommand("serve", "run this machine in its cluster roles");
    addOption(*command, "--data DIR", machine.folder.path,
              "the directory passed to `cluster init` or `cluster join`")
        ->required();
    addOption(*command, "--listen ENDPOINT", machine.listen,
              "endpoint for remote ctl and consoles, whose keys must be allowed in DIR/keys; local "
              "ones use ipc://DIR/ctl.sock");
    addOption(*command, "--bind ADDRESS:PORT", machine.bind,
              "listen for other machines on this address instead of the advertised --address");
    addOption(*command, "--producers ENDPOINT", machine.producers,
              "listen for producers on this address instead of the one in the zmq: source");
    addOption(*command, "--metrics ADDRESS:PORT", flags->metrics,
              "serve /healthz, /readyz and Prometheus /metrics on this address; the leader has the "
              "metrics of the jobs");
    command->add_flag("--no-deploy", machine.refusesTasks,
                      "do not let consoles and ctl deploy, roll back, back up or pause the job");
    addPgOptions(*command, flags->serving);
    addOption(*command, "--pg-operators FILE", flags->serving.operatorsFile,
              "lines of NAME:PASSWORD, for the logins that may create objects and push rows")
        ->needs("--pg-listen");
    addOption(*command, "--http-listen ADDRESS:PORT", flags->serving.httpAddress,
              "accept rows as POST /tables/NAME on this address, with the logins of --pg-operators")
        ->needs("--pg-operators");
    addElasticOptions(*command, *flags);
    command
        ->add_option("--protocol", machine.protocol, "for tests: advertise this protocol version")
        ->check(CLI::Range(1U, 1000U));
    addOption(*command, "--await-machines N", machine.awaitedMachines,
              "on the first machine of a new cluster: assign the partitions when so many nodes "
              "run, or after a minute")
        ->check(CLI::Range(1U, 10'000U));
    CLI::Option* const worker =
        addOption(*command, "--worker N", flags->worker,
                  "internal: a machine starts the worker of this partition");
    addOption(*command, "--epoch N", flags->epoch.value, "internal: the worker's first epoch")
        ->needs(worker);
    addOption(*command, "--job NAME", machine.job, "internal: the worker's job")->needs(worker);
    addOption(*command, "--job-data DIR", flags->jobData, "internal: the folder of that job")
        ->needs(worker);
    command->add_flag("-v,--verbose", machine.verbose, "log every state change on standard error");
    command->callback([flags] {
        const Status status = serve(*flags);
        leaveAtOnce(status.ok() ? 0 : reportError(status.error()));
    });
}

}  // namespace foreshard
