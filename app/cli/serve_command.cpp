// `foreshard serve`: one machine of a cluster, until somebody stops it.
#include "app/cli/add_option.h"
#include "app/cli/commands.h"
#include "app/cli/run_settings.h"
#include "app/machine/machine_host.h"

#include <filesystem>
#include <memory>
#include <sys/resource.h>

namespace foreshard {
namespace {

constexpr int kStepMillis = 10;

struct ServeFlags {
    MachineOptions machine;
    std::string metrics;
    bool verbose = false;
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
LogSink logFor(bool verbose)
{
    return [verbose](LogLevel level, std::string_view text) {
        const bool usual = level >= LogLevel::kWarning
                           || (level == LogLevel::kInfo
                               && (text.starts_with("machine: ") || text.starts_with("command: ")));
        if (usual || verbose) say(text, toneOf(level));
    };
}

Status serve(ServeFlags& flags)
{
    blockSignals();
    allowMoreFiles();
    MachineOptions options = flags.machine;
    options.folder.path = std::filesystem::absolute(options.folder.path).lexically_normal();
    FS_TRY(std::unique_ptr<MetricsServer> metrics, MetricsServer::listen(flags.metrics));
    options.metrics = metrics.release();  // lives as long as the process
    options.readSettings = [](const Bytes& settings) { return runWordsOf(settings); };
    options.log = logFor(flags.verbose);
    const auto stopAsked = [asked = std::make_shared<bool>(false)](int millis) {
        return *asked = *asked || waitForSignal(millis) != 0;
    };
    options.stopAsked = [stopAsked] { return stopAsked(0); };
    FS_TRY(MachineHost* const host, MachineHost::start(std::move(options)));
    while (!stopAsked(kStepMillis)) {
        FS_TRY(const bool belongs, host->step());
        if (belongs) continue;
        say("machine: it has left the cluster");
        return {};
    }
    return host->stop();
}

}  // namespace

void addServeCommand(CLI::App& app, int&)
{
    const auto flags = std::make_shared<ServeFlags>();
    MachineOptions& machine = flags->machine;
    CLI::App* command = app.add_subcommand(
        "serve", "run a machine of a cluster, in the roles with which it has joined");
    addOption(*command, "--data DIR", machine.folder.path,
              "the directory that `cluster init` or `cluster join` was given")
        ->required();
    addOption(*command, "--listen ENDPOINT", machine.listen,
              "endpoint for ctl and consoles on other machines, whose keys are allowed in "
              "DIR/keys; on this one they use ipc://DIR/ctl.sock");
    addOption(*command, "--bind ADDRESS:PORT", machine.bind,
              "listen there for the other machines, not at the --address that they dial");
    addOption(*command, "--producers ENDPOINT", machine.producers,
              "listen there for producers, not where the source zmq: says");
    addOption(*command, "--metrics ADDRESS:PORT", flags->metrics,
              "serve /metrics for Prometheus there while this machine leads");
    command
        ->add_option("--protocol", machine.protocol,
                     "drill: say to the others that it has this version of the protocol")
        ->check(CLI::Range(1U, 1000U));
    command->add_flag("-v,--verbose", flags->verbose, "every change of state on standard error");
    command->callback([flags] {
        const Status status = serve(*flags);
        leaveAtOnce(status.ok() ? 0 : reportError(status.error()));
    });
}

}  // namespace foreshard
