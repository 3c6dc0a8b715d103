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
        say("machine: removed from the cluster");
        return {};
    }
    return host->stop();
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
              "serve Prometheus /metrics on this address while this machine is the leader");
    command
        ->add_option("--protocol", machine.protocol, "for tests: advertise this protocol version")
        ->check(CLI::Range(1U, 1000U));
    command->add_flag("-v,--verbose", flags->verbose, "log every state change on standard error");
    command->callback([flags] {
        const Status status = serve(*flags);
        leaveAtOnce(status.ok() ? 0 : reportError(status.error()));
    });
}

}  // namespace foreshard
