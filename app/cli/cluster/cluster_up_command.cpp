// `foreshard start` and `stop`: a complete cluster on this computer.
#include "app/cli/cluster/cluster_up_command.h"

#include "app/cli/command_tree.h"
#include "app/cli/commands.h"
#include "app/cli/run/run_settings.h"
#include "app/settings/add_option.h"
#include "app/settings/config_file.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/endpoint.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/local_cluster/local_cluster.h"
#include "engine/server/local_cluster/local_login.h"
#include "engine/server/partition/default_partitions.h"
#include "engine/server/partition/partition_options.h"

#include <algorithm>
#include <filesystem>
#include <memory>

namespace foreshard {
namespace {

constexpr std::uint32_t kUsualMachineCount = 3;

Result<LocalFolder> localFolderOf(const UpFlags& flags)
{
    std::error_code error;
    std::filesystem::path path = std::filesystem::absolute(flags.data, error).lexically_normal();
    if (error) return Error{Errc::kInvalid, "--data: " + error.message() + ": specify a folder"};
    if (!path.has_filename()) path = path.parent_path();
    return LocalFolder{path.string()};
}

LocalControls localControlsOf(const UpFlags& flags)
{
    return {std::chrono::seconds(flags.timeout),
            [](const std::string& text) { say(text, Tone::kWarning); },
            [] { return waitForSignal(0) != 0; },
            flags.pgListen,
            flags.keepsFailing,
            flags.httpListen};
}

// Leaves the replica empty if the job needs a private broker.
Status useBrokerOfSource(InitFlags& job, const LocalFolder& folder)
{
    Roster& roster = job.roster;
    FS_TRY(const RunWords words, jobWordsOf(job, roster.settings));
    if (!roster.awaitsJob) FS_TRY_STATUS(partitionedJobOptions(words, roster));
    FS_TRY(const std::vector<std::string> sources, sourceUrisOf(words));
    if (roster.replica.empty() && std::ranges::any_of(sources, isBrokerUri)) {
        FS_TRY(roster.replica, replicaOfSource(words));
    }
    if (roster.checkpoints.empty() && roster.replica.starts_with("kafka:"))
        roster.checkpoints = "dir:" + folder.path + "/checkpoints";
    return {};
}

Status choosePartitions(InitFlags& job, std::uint32_t machines)
{
    Roster& roster = job.roster;
    roster.partitions = 1;
    roster.choosesPartitions = roster.awaitsJob;
    if (roster.awaitsJob || !job.from.empty()) return {};
    FS_TRY(const RunWords words, jobWordsOf(job, roster.settings));
    FS_TRY(roster.partitions, defaultPartitions(words, roster, machines));
    return {};
}

// Checks the job, and creates no file.
Result<NewLocalCluster> planLocalCluster(const UpFlags& flags, const LocalFolder& folder)
{
    InitFlags job = flags.job;
    if (job.roster.settings.empty()) {
        job.roster.awaitsJob = true;
        FS_TRY(job.roster.settings, readJobSettings(job));
    }
    NewLocalCluster fresh;
    fresh.machines = flags.machines != 0 ? flags.machines : kUsualMachineCount;
    FS_TRY_STATUS(
        checkEndpoint("--data: its socket", folder.machine(fresh.machines - 1).localEndpoint()));
    if (job.roster.partitions == 0) FS_TRY_STATUS(choosePartitions(job, fresh.machines));
    if (!job.from.empty()) FS_TRY_STATUS(openSavedJob(job));
    FS_TRY_STATUS(useBrokerOfSource(job, folder));
    if (job.roster.replica.empty()) {
        FS_TRY_STATUS(findNatsServer(flags.natsServer));
        FS_TRY(NewLocalBroker broker, NewLocalBroker::reserve());
        job.roster.replica = broker.replicaUri();
        fresh.broker = std::move(broker);
    }
    FS_TRY(fresh.firstPort, ReservedPort::reserve());
    job.folder = folder.machine(0);
    job.machine.name = LocalFolder::machineName(0);
    job.machine.address = fresh.firstPort.address;
    FS_TRY(const EngineHostOptions engine, planCluster(job));
    if (flags.examine) FS_TRY_STATUS(flags.examine(job, engine));
    fresh.createFirstMachine = [job, engine]() mutable -> Status {
        FS_TRY_STATUS(foundCluster(job, engine));
        return {};
    };
    return fresh;
}

// Whatever the command line leaves out is as stored.
Status checkResumable(const UpFlags& flags, const LocalFolder& folder,
                      const StoredLocalCluster& stored)
{
    const auto refusal = [&folder](const std::string& has, const std::string& given) {
        return Error{Errc::kInvalid, "the cluster in " + folder.path + " has " + has}.withAdvice(
            "omit " + given
            + " to resume it, and change its job with `foreshard deploy`; for a new cluster, pass "
              "another --data, or run `foreshard stop` and delete the folder");
    };
    const Roster& wanted = flags.job.roster;
    const Roster& roster = stored.roster;
    if (flags.machines != 0 && flags.machines != stored.layout.machines)
        return refusal("--machines " + std::to_string(stored.layout.machines), "--machines");
    if (wanted.partitions != 0 && wanted.partitions != roster.partitions)
        return refusal("--partitions " + std::to_string(roster.partitions), "--partitions");
    if (!wanted.replica.empty() && wanted.replica != roster.replica)
        return refusal("another broker", "--replica");
    if (!wanted.checkpoints.empty() && wanted.checkpoints != roster.checkpoints)
        return refusal("other checkpoint storage", "--checkpoints");
    if (wanted.settings.empty() || wanted.awaitsJob) return {};
    FS_TRY(const RunWords words, decodeSettings(roster.settings));
    FS_TRY(RunWords given, decodeSettings(wanted.settings));
    if (differingSettings(words, std::move(given)).empty()) return {};
    return refusal("a different job or different settings", "--sql and --config");
}

// The machines inherit this process's environment. If the stored job is invalid here, as without
// the variable for its password, a worker that reports the same error will never start.
bool isInvalidHere(const Roster& roster, const std::string& problem)
{
    const Result<RunWords> words = decodeSettings(roster.settings);
    if (roster.awaitsJob || !words.ok()) return false;
    const auto options = partitionedJobOptions(*words, roster);
    return !options.ok() && options.error().code == Errc::kInvalid
           && problem.find(options.error().message) != std::string::npos;
}

std::string quotedForShell(const std::string& word)
{
    constexpr std::string_view kPlainCharacters =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/:._-";
    if (word.find_first_not_of(kPlainCharacters) == std::string::npos) return word;
    std::string text = "'";
    for (const char c : word)
        text += c == '\'' ? std::string("'\\''") : std::string(1, c);
    return text + '\'';
}

// Empty for the default folder.
std::string dataArgument(const UpFlags& flags, const LocalFolder& folder)
{
    return flags.data == kDefaultClusterFolder ? "" : " --data " + quotedForShell(folder.path);
}

std::string nextCommands(const UpFlags& flags, const LocalFolder& folder,
                         const MachineFolder& machine, std::uint32_t machines)
{
    const std::string data = dataArgument(flags, folder);
    const Result<Membership> here = machine.read();
    const std::string use = here.ok() && here->roster.awaitsJob
                                ? "  Deploy:   foreshard deploy FILE"
                                : "  Results:  foreshard results";
    const std::optional<LocalLogin> login = LocalLogin::read(folder);
    const std::string sql =
        !login ? ""
               : "  SQL:      PGPASSFILE=" + quotedForShell(LocalLogin::passwordFile(folder))
                     + " psql -h " + login->hosts(machines) + " -p " + login->port() + " -U "
                     + LocalLogin::kUser + " foreshard\n";
    return "The cluster is running. Its logs are in " + folder.path + ".\n" + sql
           + "  Status:   foreshard status" + data + '\n' + use + data
           + "\n  Console:  foreshard-console --connect " + quotedForShell(machine.localEndpoint())
           + "\n  Stop:     foreshard stop" + data + '\n';
}

Status clusterDown(UpFlags& flags)
{
    FS_TRY(const LocalFolder folder, localFolderOf(flags));
    const LocalControls controls = localControlsOf(flags);
    FS_TRY(const std::shared_ptr<void> lock, folder.lock(controls));
    FS_TRY(const std::size_t stopped, stopLocalCluster(folder, controls));
    say(std::string(stopped > 0 ? "the cluster has stopped" : "the cluster is not running")
        + ": resume it with `foreshard start" + dataArgument(flags, folder) + '`');
    return {};
}

Status stopAnyDirectory(UpFlags& flags)
{
    const DirectoryKind kind = kindOfDirectory(flags.data);
    if (kind == DirectoryKind::kLocalCluster) return clusterDown(flags);
    const DataDirectory data = absoluteFolder(flags.data);
    std::error_code unknown;
    if (!std::filesystem::exists(data.lock(), unknown))
        return Error{Errc::kNotFound, "there is no cluster, machine or run in " + data.path()}
            .withAdvice("pass its folder as --data");
    const std::string name = kind == DirectoryKind::kMachine ? "the machine" : "the run";
    FS_TRY(const std::size_t stopped,
           stopServices({{name, data.lock(), {}}}, localControlsOf(flags)));
    say(name + (stopped > 0 ? " has stopped" : " is not running"));
    return {};
}

Status startAnyDirectory(UpFlags& flags)
{
    if (kindOfDirectory(flags.data) != DirectoryKind::kMachine) return clusterUp(flags);
    return Error{Errc::kInvalid, flags.data + " is the data directory of one machine"}.withAdvice(
        "start that machine with `foreshard serve --data " + quotedForShell(flags.data) + '`');
}

void addUpOptions(CLI::App& command, UpFlags& flags)
{
    addOption(command, "--sql FILE", flags.job.sql,
              "the job, as SQL statements; without it, use `deploy` or psql later");
    command
        .add_flag("--no-job", flags.job.roster.awaitsJob, "start without a job, also with --config")
        ->excludes("--sql");
    addOption(command, "--machines N", flags.machines, "number of machines (default: 3)")
        ->check(CLI::Range(1U, LocalLayout::kMostMachines));
    addOption(command, "--partitions N", flags.job.roster.partitions,
              "number of partitions (default: as many as can read the input, up to --machines)")
        ->check(CLI::Range(1U, PartitionShare::kCountMax));
    addOption(command, "--replica jetstream:URLS|kafka:BROKERS", flags.job.roster.replica,
              "broker for the partition logs (default: that of the source, or else a private "
              "nats-server)");
    addOption(command, "--checkpoints dir:PATH|jetstream:URLS|s3:URL", flags.job.roster.checkpoints,
              "checkpoint storage (default: JetStream, or with Kafka a folder in --data)");
    addOption(command, "--nats-server FILE", flags.natsServer,
              "program of the private broker (default: nats-server on the PATH or in /usr/sbin)");
    addOption(command, "--pg-listen ADDRESS:PORT", flags.pgListen,
              "accept PostgreSQL clients on this loopback address (default: a free port)");
    addOption(command, "--http-listen ADDRESS:PORT", flags.httpListen,
              "accept rows as POST /tables/NAME on this loopback address, or off (default: as at "
              "the last start)");
    command.add_flag("--keep-failing", flags.keepsFailing,
                     "only warn if a partition fails, so that its job can be replaced");
    command.add_flag("--ignore-refusals", flags.job.ignoreRefusals,
                     "only warn if the broker or a sink refuses what the cluster needs");
}

void addLocalCommand(CLI::App& command, const std::shared_ptr<UpFlags>& flags, int& exitCode,
                     Status (*work)(UpFlags&))
{
    command.callback([flags, work, &exitCode] {
        const Status done = work(*flags);
        exitCode = done.ok() ? 0 : reportError(done.error());
    });
}

void addFolderOptions(CLI::App& command, UpFlags& flags, const char* dataHelp,
                      const char* timeoutHelp)
{
    addOption(command, "--data DIR", flags.data, dataHelp);
    addOption(command, "--timeout SECONDS", flags.timeout, timeoutHelp)
        ->check(CLI::Range(1U, 3600U));
}

}  // namespace

Status clusterUp(UpFlags& flags)
{
    if (flags.job.hasSettings() || flags.job.roster.awaitsJob) {
        FS_TRY(flags.job.roster.settings, readJobSettings(flags.job));
    }
    blockSignals();
    FS_TRY(const LocalFolder folder, localFolderOf(flags));
    FS_TRY(const bool inUse, folder.isInUse());
    // Taking the lock creates the folder, so a new job is checked first.
    std::optional<NewLocalCluster> fresh;
    if (!inUse) {
        FS_TRY(fresh, planLocalCluster(flags, folder));
    }
    LocalControls controls = localControlsOf(flags);
    FS_TRY(const std::shared_ptr<void> lock, folder.lock(controls));
    FS_TRY(const std::optional<StoredLocalCluster> stored, folder.read());
    if (stored && !flags.job.from.empty())
        return Error{Errc::kInvalid, "--data: " + folder.path + " already has a cluster"}
            .withAdvice("restore into a new folder with --data, once that cluster has stopped");
    if (stored) {
        FS_TRY_STATUS(checkResumable(flags, folder, *stored));
        controls.isPermanent = std::bind_front(isInvalidHere, stored->roster);
    } else if (!fresh) {
        FS_TRY(fresh, planLocalCluster(flags, folder));
    }
    FS_TRY(const MachineFolder machine,
           startLocalCluster(folder, stored ? nullptr : &*fresh, flags.natsServer, controls));
    const std::uint32_t machines = stored ? stored->layout.machines : fresh->machines;
    writeOut(nextCommands(flags, folder, machine, machines));
    return {};
}

Status previewLocalCluster(UpFlags& flags)
{
    FS_TRY(flags.job.roster.settings, readJobSettings(flags.job));
    FS_TRY(const LocalFolder folder, localFolderOf(flags));
    FS_TRY_STATUS(planLocalCluster(flags, folder));
    return {};
}

void addStartAndStopCommands(CLI::App& app, int& exitCode)
{
    const auto flags = std::make_shared<UpFlags>();
    flags->job.configFile = [&app] { return configPathOf(app); };
    CLI::App& start = *app.add_subcommand("start", "start or resume a cluster on this computer");
    addFolderOptions(start, *flags, "folder of the whole cluster (default: foreshard-cluster)",
                     "seconds to wait until every partition runs (default: 60)");
    addUpOptions(start, *flags);
    addLocalCommand(start, flags, exitCode, startAnyDirectory);
    CLI::App& stop =
        *app.add_subcommand("stop", "stop a local cluster, a machine or a run, and keep its data");
    addFolderOptions(stop, *flags, kAnyDirectoryHelp,
                     "seconds to wait before a process is killed (default: 60)");
    addLocalCommand(stop, flags, exitCode, stopAnyDirectory);
}

}  // namespace foreshard
