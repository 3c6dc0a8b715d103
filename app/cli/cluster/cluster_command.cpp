// `foreshard cluster`: who belongs to a cluster.
#include "app/cli/cluster/cluster_command.h"

#include "engine/server/backup/cluster_restore.h"
#include "app/cli/cluster/cluster_status.h"
#include "app/cli/commands.h"
#include "app/cli/origin.h"
#include "app/cli/run/run_settings.h"
#include "app/cli/run/source_verdict.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/machine/cluster_client.h"
#include "engine/server/machine/machine_setup.h"
#include "engine/server/machine/take_over.h"
#include "engine/server/partition/partition_options.h"
#include "engine/server/partition/server_trials.h"
#include "app/settings/add_option.h"
#include "app/settings/config_file.h"
#include "engine/common/base/hex.h"
#include "engine/connectors/broker/logs/open_logs.h"
#include "engine/cluster/membership/format_policy.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/cluster/membership/roster_core.h"
#include "engine/job/migration/migration.h"
#include "engine/common/env/real/files/directory_owner.h"
#include "engine/common/env/real/files/lock_probe.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/common/env/repository.h"
#include "engine/cluster/etcd/etcd_probe.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/common/model/endpoint.h"
#include "engine/common/model/job/job.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/repository/open_repository.h"
#include "engine/connectors/sink/sink_identity.h"
#include "engine/connectors/source/source.h"
#include "engine/job/archive/proof_range.h"
#include "engine/query/pipeline/table/describe_job.h"

#include <filesystem>
#include <memory>

namespace foreshard {
namespace {

constexpr std::int64_t kHourMs = 3'600'000;
constexpr std::uint32_t kUsualHours = 24;
constexpr MachineRoles kRolesOfToken = (1U << kNames<MachineRole>.size()) - 1;

struct ClusterFlags : InitFlags, GenerationFlags {
    std::string token;
    std::string name;  // of who leaves
    std::uint32_t hours = kUsualHours;
    std::uint32_t timeout = 30;
    std::uint32_t statusTimeout = 3;
    bool revoke = false;
    bool json = false;
};

Status checkOwner(const MachineFolder& folder)
{
    return checkDirectoryOwner(folder.path).during("use data directory " + folder.path);
}

Result<Machine> machineOf(const InitFlags& flags, MachineRoles usual)
{
    FS_TRY_STATUS(checkEndpoint("--data: its socket", flags.folder.localEndpoint()));
    FS_TRY_STATUS(checkOwner(flags.folder));
    Machine machine = withHostDefaults(flags.machine);
    machine.roles = usual;
    if (!flags.roles.empty()) {
        FS_TRY(machine.roles, parseRoles(flags.roles));
    }
    return machine;
}

Status checkPlaces(const InitFlags& flags)
{
    const Roster& roster = flags.roster;
    FS_TRY_STATUS(checkRepositoryUri(roster.checkpoints).during("--checkpoints"));
    if (roster.checkpoints.starts_with("dir:") && !roster.checkpoints.starts_with("dir:/"))
        return Error{Errc::kInvalid,
                     "--checkpoints: a relative path differs between machines: use an absolute "
                     "path on a shared file system"};
    return roster.etcd.empty() ? Status{} : checkEtcdUri(roster.etcd);
}

// Only a warning: this shell need not have the login with which the machine is served.
void tryBucket(const Roster& roster)
{
    if (!roster.checkpoints.starts_with("s3:")) return;
    const Status tried = [&]() -> Status {
        FS_TRY(const auto repository, openRepository(roster.checkpoints, roster.cluster));
        FS_TRY_STATUS(repository->list());
        return {};
    }();
    if (!tried.ok())
        say("the checkpoint repository is not usable: " + tried.error().message, Tone::kWarning);
}

// An etcd that does not work yet is only a warning: it may be set up later.
Status tryEtcd(const Roster& roster)
{
    Status tried = roster.etcd.empty() ? Status{} : probeEtcd(roster.etcd, roster.cluster);
    if (tried.ok() || tried.error().code != Errc::kUnavailable) return tried;
    say("the cluster has no leader until etcd is usable: " + tried.error().message, Tone::kWarning);
    return {};
}

Status checkServers(const InitFlags& flags, const EngineHostOptions& engine)
{
    const bool isNew = !flags.saved && flags.from.empty() && !holdsRun(flags.folder);
    if (!flags.from.empty() && flags.saved && flags.saved->sinkStream != 0
        && sinkSettingsOf(engine).sinks.empty())
        say("the restored job has no sink: a backup does not contain the settings: if the original "
            "job had a sink, create the cluster again with its --config",
            Tone::kWarning);
    const ServerAnswers answers = tryServers(flags.roster, engine, isNew);
    for (const std::string& warning : answers.warnings)
        say(warning, Tone::kWarning);
    for (const Error& refusal : answers.refusals) {
        if (!flags.ignoreRefusals)
            return refusal.withSuffix("; --ignore-refusals creates the cluster anyway");
        say(refusal.message, Tone::kWarning);
    }
    return {};
}

Result<Roster> createFirstMachine(const InitFlags& flags, const EngineHostOptions& engine,
                                  Machine first)
{
    const auto log = [](LogLevel, std::string_view text) { say(text); };
    if (flags.saved && takesOverRun(flags))
        return restoreRunAsCluster(flags, engine, first, log);
    if (flags.saved) return continueSavedJob(flags, engine, first);
    if (holdsRun(flags.folder)) {
        FS_TRY(const auto broker, startPrivateBroker(flags));
        return takeOverRun(flags.folder, engine, flags.roster, first, log)
            .during("cannot take over the data directory");
    }
    FS_TRY(first.key, flags.folder.prepare());
    FS_TRY(Roster roster, founded(flags.roster, first));
    roster.version += flags.roster.version;  // recovered partitions refuse older settings
    if (flags.needsConversion) roster.partitions = 0;
    if (flags.broker) FS_TRY_STATUS(flags.broker->store(flags.folder.path));
    FS_TRY_STATUS(flags.folder.keep(roster));
    return roster;
}

Status printToken(const std::string& token)
{
    if (writeOut(token + '\n') && std::fflush(stdout) == 0) return {};
    return Error{Errc::kIo,
                 "write the token: standard output is closed or full: create another with "
                 "`foreshard cluster token`"};
}

void sayNextStep(const MachineFolder& folder, const Machine& self, const std::string& what)
{
    say("machine " + self.name + ' ' + what + " (roles: " + rolesText(self.roles)
        + "): start it with `foreshard serve --data " + folder.path + '`');
}

// Without --partitions, the first machine is the only one that could read.
Status choosePartitions(InitFlags& flags)
{
    Roster& roster = flags.roster;
    const bool isGiven = roster.partitions != 0;
    roster.plainFirstSink = !isGiven;
    if (!isGiven) roster.choosesPartitions = roster.awaitsJob;
    FS_TRY_STATUS(openSavedJob(flags));
    if (!isGiven) roster.partitions = flags.saved ? std::max(1U, flags.saved->partitions) : 1;
    if (!flags.saved) return {};
    roster.runStream = flags.saved->sinkStream;
    if (flags.saved->partitions != 0) roster.plainFirstSink = flags.saved->plainFirstSink;
    return {};
}

Status chooseBroker(InitFlags& flags)
{
    Roster& roster = flags.roster;
    if (!roster.awaitsJob) {
        FS_TRY(const RunWords words, jobWordsOf(flags, roster.settings));
        FS_TRY_STATUS(partitionedJobOptions(words, roster));
        // A cluster that was not asked for partitions writes nothing to its source's broker.
        if (roster.replica.empty() && !roster.plainFirstSink) {
            FS_TRY(roster.replica, replicaOfSource(words));
        }
    }
    if (!roster.replica.empty()) return {};
    const Machine first = withHostDefaults(flags.machine);
    FS_TRY(flags.broker, NewPrivateBroker::plan(flags.folder.path, first));
    flags.broker->nameIn(roster);
    return {};
}

Status checkBroker(const Roster& roster)
{
    FS_TRY_STATUS(openBrokerLogs(roster.replica, 1).during("--replica"));
    if (!roster.checkpoints.empty() || !roster.replica.starts_with("kafka:")) return {};
    return Error{Errc::kInvalid,
                 "--checkpoints is required: Kafka does not store checkpoints: use s3:URL, "
                 "jetstream:URLS, or dir:PATH on a shared file system"};
}

Status checkClusterWithoutJob(const InitFlags& flags)
{
    FS_TRY(const RunWords words, decodeSettings(flags.roster.settings));
    if (words.hasSql() || !words.source.empty() || !flags.from.empty() || holdsRun(flags.folder))
        return Error{Errc::kInvalid, "--no-job conflicts with the given job: remove one of them"};
    return {};
}

Result<EngineHostOptions> optionsOfSettings(const InitFlags& flags, const Roster& roster)
{
    FS_TRY(RunWords words, jobWordsOf(flags, roster.settings));
    // The take-over of a run checks the job against its directory.
    if (takesOverRun(flags)) {
        words.data = flags.folder.path;
        words.security.keys = flags.folder.keys().path;
    }
    return partitionedJobOptions(words, roster);
}

Status checkFewRejects(const SourceSnapshot& source)
{
    if (RejectLimit().check(source, true).ok()) return {};
    return Error{Errc::kInvalid,
                 "the new job rejects " + std::to_string(source.recordsRejected)
                     + " rows, the first because: " + rejectReasonText(source.firstReject.reason)}
        .withAdvice("correct the job");
}

Status storePlan(Roster& roster, const std::string& plan)
{
    FS_TRY(RunWords words, decodeSettings(roster.settings));
    words.storedPlan = plan;
    roster.settings = encodeSettings(std::move(words));
    return {};
}

Status init(ClusterFlags& flags) { return initCluster(flags, flags.dryRun); }

Status join(ClusterFlags& flags)
{
    FS_TRY(const Token token, readToken(flags.token, "--token"));
    const MachineRoles usual = flags.machine.address.empty()
                                   ? bitOf(MachineRole::kNode)
                                   : token.roles & ~bitOf(MachineRole::kPredictor);
    FS_TRY(const Machine machine, machineOf(flags, usual));
    FS_TRY(const Membership joined,
           joinCluster(flags.folder, token, machine, std::chrono::seconds(flags.timeout)));
    sayNextStep(flags.folder, joined.self, "has joined");
    return {};
}

Result<Roster> ask(const ClusterFlags& flags, const Membership& here, const RosterWish& wish)
{
    return askLeader(flags.folder.keys(), here.roster, wish, std::chrono::seconds(flags.timeout));
}

Status leave(ClusterFlags& flags)
{
    FS_TRY(const Membership here, flags.folder.read());
    const std::string name = flags.name.empty() ? here.self.name : flags.name;
    if (machineNamed(here.roster, name) == nullptr)
        return Error{Errc::kNotFound,
                     "there is no machine " + name + ": see `foreshard cluster status`"};
    const Result<Roster> answer = ask(flags, here, LeaveAsked{name});
    if (!answer.ok() && answer.error().code == Errc::kTimeout)
        say("if the node was still being drained, repeat the command with a longer --timeout");
    FS_TRY(const Roster roster, answer);
    if (name == here.self.name) FS_TRY_STATUS(writePrivate(flags.folder.leftMark(), {}));
    say(name + " has left: its key is revoked, and the other nodes have taken over its shards");
    if (name != here.self.name)
        say("that machine is not notified: stop its `foreshard serve` if it is still running");
    if (roster.etcd.empty() && countOf(roster, MachineRole::kControl) == 2)
        say("only two machines have the role control: if either fails, the cluster stops",
            Tone::kWarning);
    return {};
}

Status token(ClusterFlags& flags)
{
    FS_TRY(const Membership here, flags.folder.read());
    if (flags.revoke) {
        FS_TRY_STATUS(ask(flags, here, InviteAsked{}));
        say("all tokens are revoked");
        return {};
    }
    MachineRoles roles = kRolesOfToken;
    if (!flags.roles.empty()) {
        FS_TRY(roles, parseRoles(flags.roles));
    }
    const CurvePair pair = newCurvePair();
    FS_TRY(const Roster roster,
           ask(flags, here, InviteAsked{toHex(pair.open), roles, flags.hours * kHourMs}));
    return printToken(tokenText(roster, pair.secret, roles));
}

Status recoverEtcd(ClusterFlags& flags)
{
    FS_TRY(const Membership here, flags.folder.read());
    FS_TRY_STATUS(checkOwner(flags.folder));
    if (here.roster.etcd.empty())
        return Error{Errc::kInvalid,
                     "this machine does not use etcd: run this on the control machines of a "
                     "cluster that was created with --etcd"};
    PosixDisk disk;
    FS_TRY(
        const auto lock,
        disk.lock(DataDirectory(flags.folder.path).lock()).during("stop `foreshard serve` first"));
    FS_TRY(const bool copied, copyLogToEtcd(flags.folder, here.roster));
    say(copied ? "copied this machine's control log to etcd"
               : "etcd already has this machine's control log");
    say("run this on every machine with the role control before you start any of them");
    return {};
}

// Settings with which no edge could start would leave nobody to take them back.
Status settings(ClusterFlags& flags)
{
    FS_TRY(const Membership here, flags.folder.read());
    FS_TRY_STATUS(checkOwner(flags.folder));
    if (!here.self.is(MachineRole::kEdge))
        return Error{Errc::kReadOnly,
                     "only an edge can validate settings against the stream: run this on a machine "
                     "with the role edge"};
    FS_TRY_STATUS(checkIsConverted(here.roster));
    return changeClusterSettings(flags, flags, here, std::chrono::seconds(flags.timeout));
}

Status status(ClusterFlags& flags)
{
    FS_TRY(const Membership here, flags.folder.read());
    const Result<ClusterSnapshot> snapshot =
        askStatus(flags.folder, std::chrono::seconds(flags.statusTimeout));
    if (snapshot.ok()) {
        writeOut(clusterStatusText(*snapshot, here.roster, flags.json));
        return {};
    }
    // Afterwards: a process that starts again in place is without the lock for a moment.
    FS_TRY(const auto holder, lockHolder(DataDirectory(flags.folder.path).lock()));
    if (!holder)
        return Error{Errc::kUnavailable,
                     "this machine is not running: start `foreshard serve --data "
                         + flags.folder.path + '`'};
    for (const Machine& machine : here.roster.machines)
        say("in the membership list: " + machine.name + ' ' + rolesText(machine.roles) + ' '
            + machine.address);
    return snapshot.error();
}

void addChangeOptions(CLI::App& command, ClusterFlags& flags)
{
    command.add_flag("--dry-run", flags.dryRun, "check the settings, and print what would change");
    addOption(command, "--partitions N", flags.roster.partitions,
              "divide the job's state among this many partitions")
        ->check(CLI::Range(1U, PartitionShare::kCountMax));
    command.add_flag("--reprocess", flags.reprocess,
                     "recompute what has changed, or an unchanged job as a whole");
    command.add_flag("--from-now", flags.fromNow,
                     "apply changed SQL only to new input, and keep the state and the sinks' rows");
    command.add_flag("--accept-partial", flags.acceptPartial,
                     "reprocess although the sources may have deleted input");
}

void addPlaceOptions(CLI::App& command, ClusterFlags& flags)
{
    addOption(command, "--partitions N", flags.roster.partitions,
              "divide the job into this many partitions, so that all machines read and process "
              "(default: 1, or that of the backup)")
        ->check(CLI::Range(1U, PartitionShare::kCountMax));
    command.add_flag("--no-job", flags.roster.awaitsJob, "deploy the job later");
    addOption(command, "--from DIR", flags.from,
              "continue the job of this backup or stopped run, with any --partitions; or recover "
              "a cluster from the data directory of a surviving machine");
    command.add_flag("--accept-repeats", flags.acceptsRepeats, kAcceptRepeatsHelp);
    command.add_flag("--resink", flags.resinks, kRestoreResinkHelp);
    command.add_flag("--dry-run", flags.dryRun, kRestoreDryRunHelp);
    addOption(command, "--replica jetstream:URLS|kafka:BROKERS", flags.roster.replica,
              "the broker for the partition logs, from which another machine can take over: "
              "jetstream:nats://a:4222,nats://b:4222,nats://c:4222 (default: with --partitions "
              "that of the source, or else a private nats-server on this machine); options: "
              "?prefix=NAME&replicas=N&max-bytes=SIZE&topic-config=NAME=VALUE");
    command.add_flag("--ignore-refusals", flags.ignoreRefusals,
                     "only warn if the broker or a sink refuses what the cluster needs");
    addOption(command, "--checkpoints dir:PATH|jetstream:URLS|s3:URL", flags.roster.checkpoints,
              "checkpoint storage shared by all machines (the replica's servers)");
    addOption(
        command, "--etcd URLS", flags.roster.etcd,
        "store the control log in etcd instead of the built-in Raft: http://a:2379,http://b:2379"
        "; to log in, append ?credentials=/FILE, a file with USER:PASSWORD");
}

}  // namespace

bool takesOverRun(const InitFlags& flags)
{
    return flags.roster.plainFirstSink
           && (flags.saved ? flags.saved->partitions == 0 : holdsRun(flags.folder));
}

Result<EngineHostOptions> checkSettings(const InitFlags& flags, const Roster& roster)
{
    FS_TRY(EngineHostOptions options, optionsOfSettings(flags, roster));
    warnOfFileSinks(options, changeHostOf(flags.folder).warn);
    return options;
}

ChangeHost changeHostOf(const MachineFolder& folder)
{
    return {[](const std::string& text) { say(text); },
            [](const std::string& text) { say(text, Tone::kWarning); },
            std::bind_front(askLeaderThrough, folder), checkFewRejects};
}

Result<Bytes> readJobSettings(const InitFlags& flags)
{
    if (!flags.roster.awaitsJob && !flags.hasSettings()) return noJobConfigured();
    std::vector<std::string> unused;
    FS_TRY(RunWords words,
           readConfiguredJob(flags.configFile(), flags.sql, flags.roster.awaitsJob, &unused));
    for (const std::string& key : unused)
        say("'" + key + "' in [run] does not apply to a cluster and is ignored", Tone::kWarning);
    if (words.hasSql()) {
        // The other machines do not have the file.
        FS_TRY(const std::string text, sqlTextOf(words));
        FS_TRY(words.sql, sqlToStore(text));
        words.sqlFile.clear();
    }
    return encodeSettings(std::move(words));
}

Result<RunWords> jobWordsOf(const InitFlags& flags, const Bytes& settings)
{
    FS_TRY(RunWords words, decodeSettings(settings));
    words.previousPlan = flags.previousPlan;
    return words;
}

Status openSavedJob(InitFlags& flags)
{
    if (flags.saved) return {};
    FS_TRY(flags.saved, openJobToContinue(flags));
    if (!flags.saved) return {};
    FS_TRY(const StreamSchema stored,
           schemaOf(*flags.saved->disks.front(), flags.saved->folders.front()));
    FS_TRY(const JobDescription job, describeJob(stored));
    flags.previousPlan = job.storedPlan;
    return {};
}

Result<EngineHostOptions> planCluster(InitFlags& flags)
{
    Roster& blank = flags.roster;
    blank.cluster = SystemRandom().next() | 1U;
    blank.sinkSecret = newSinkSecret();
    if (blank.awaitsJob) FS_TRY_STATUS(checkClusterWithoutJob(flags));
    FS_TRY_STATUS(choosePartitions(flags));
    FS_TRY_STATUS(chooseBroker(flags));
    FS_TRY_STATUS(checkBroker(blank));
    if (blank.checkpoints.empty()) blank.checkpoints = blank.replica;
    FS_TRY_STATUS(checkPlaces(flags));
    if (blank.awaitsJob) return EngineHostOptions();
    FS_TRY(EngineHostOptions engine, checkSettings(flags, blank));
    const std::uint32_t divided = takesOverRun(flags) ? 0 : blank.partitions;
    FS_TRY(const auto plan,
           flags.saved ? planToContinue(*flags.saved, engine.edge.schema, divided) : Bytes());
    if (!plan.empty()) {
        FS_TRY_STATUS(storePlan(blank, plan));
        FS_TRY(engine, optionsOfSettings(flags, blank));
    }
    if (!holdsRun(flags.folder)) FS_TRY_STATUS(tryFirstRows(engine.edge.schema));
    FS_TRY(const JobDescription job, describeJob(engine.edge.schema));
    FS_TRY_STATUS(storePlan(blank, job.storedPlan));
    if (!flags.saved && !holdsRun(flags.folder)) FS_TRY_STATUS(checkUnusedSinkFiles(engine, blank));
    for (const SinkUri& sink : sinkSettingsOf(engine).sinks)
        if (const auto warning = relativeSinkWarning(sink)) say(*warning, Tone::kWarning);
    FS_TRY(const auto notes, scalingNotes(engine.edge, blank.partitions));
    for (const std::string& note : notes)
        say(note);
    return engine;
}

Result<FoundedCluster> foundCluster(InitFlags& flags, const EngineHostOptions& engine)
{
    Roster& blank = flags.roster;
    tryBucket(blank);
    FS_TRY_STATUS(tryEtcd(blank));
    FS_TRY(const Machine first, machineOf(flags, *parseRoles("edge,node")));
    FS_TRY_STATUS(checkServers(flags, engine));
    const CurvePair token = newCurvePair();
    const WallMillis now = StrandThread("fs-clock").wallNow();
    blank.invitations = {{toHex(token.open), kRolesOfToken, now + kUsualHours * kHourMs}};
    FS_TRY(const Roster roster, createFirstMachine(flags, engine, first));
    if (flags.broker)
        say("this machine runs the cluster's broker at " + flags.broker->address()
            + ": the other machines must reach that port, and the cluster stops while this "
              "machine is down");
    return FoundedCluster{first, tokenText(roster, token.secret, kRolesOfToken)};
}

Status initCluster(InitFlags& flags, bool isDryRun)
{
    const bool recovers = recoversCluster(flags);
    if ((isDryRun || flags.acceptsRepeats || flags.resinks) && (recovers || flags.from.empty()))
        return Error{Errc::kInvalid,
                     "--dry-run, --resink and --accept-repeats need --from with a backup"};
    FS_TRY(flags.roster.settings, recovers ? Bytes() : readJobSettings(flags));
    FS_TRY(const EngineHostOptions engine, recovers ? planRecovery(flags) : planCluster(flags));
    if (isDryRun) return previewRestore(flags, engine);
    FS_TRY(const FoundedCluster cluster, foundCluster(flags, engine));
    sayNextStep(flags.folder, cluster.first, "has created the cluster");
    say("the join token is on standard output and is valid for 24 hours: pass it to `foreshard "
        "cluster join --token`");
    return printToken(cluster.token);
}

void addMachineOptions(CLI::App& command, InitFlags& flags, const std::string& usualRoles)
{
    addOption(command, "--address HOST:PORT", flags.machine.address,
              "address at which the other machines reach this one; required for the roles control "
              "and edge");
    addOption(command, "--roles LIST", flags.roles,
              "any of control (stores the control log), edge (can lead and read the source; "
              "includes control), node, predictor ("
                  + usualRoles + ")");
    addOption(command, "--name NAME", flags.machine.name, "name of this machine (the host name)");
    addOption(command, "--host NAME", flags.machine.place.host,
              "physical host, if several machines share one (the host name)");
    addOption(command, "--zone NAME", flags.machine.place.zone,
              "rack or availability zone; standbys are placed in a different one");
}

void addClusterCommand(CLI::App& app, int& exitCode)
{
    const auto flags = std::make_shared<ClusterFlags>();
    flags->configFile = [&app] { return configPathOf(app); };
    CLI::App* cluster = app.add_subcommand("cluster", "set up a cluster of several computers");
    cluster->require_subcommand(1);
    addClusterResumeCommand(*cluster, exitCode);
    addJobTaskCommand(*cluster, exitCode);
    const auto add = [&](const char* name, const char* help, Status (*work)(ClusterFlags&)) {
        CLI::App* command = cluster->add_subcommand(name, help);
        addOption(*command, "--data DIR", flags->folder.path, "data directory of this machine")
            ->required();
        if (work == init || work == settings)
            addOption(*command, "--sql FILE", flags->sql, "the job as SQL statements");
        if (work != init && work != status && work != recoverEtcd)
            addOption(*command, "--timeout SECONDS", flags->timeout,
                      "seconds to wait for a leader (default: 30)")
                ->check(CLI::Range(1U, 3600U));
        command->callback([flags, work, &exitCode] {
            std::string& path = flags->folder.path;
            if (work != init && work != join) path = dataDirectoryIn(path);
            path = std::filesystem::absolute(path).lexically_normal();
            const Status done = work(*flags);
            exitCode = done.ok() ? 0 : reportError(done.error());
        });
        return command;
    };
    CLI::App* first = add("init", "create a cluster's first machine, and print a join token", init);
    addMachineOptions(*first, *flags, "edge,node");
    addPlaceOptions(*first, *flags);
    CLI::App* next = add("join", "add this machine to a running cluster", join);
    addOption(*next, "--token TOKEN|FILE|-", flags->token,
              "token from `cluster init` or `cluster token`")
        ->required();
    addMachineOptions(*next, *flags, "edge,node with --address, otherwise node");
    addOption(*add("leave", "drain a machine's node and remove the machine permanently", leave),
              "name NAME", flags->name, "name of the machine (this one)");
    CLI::App* show = add("status", "list the machines and the leader", status);
    addOption(*show, "--timeout SECONDS", flags->statusTimeout,
              "seconds to wait for a leader (default: 3)")
        ->check(CLI::Range(1U, 3600U));
    show->add_flag("--json", flags->json, "print the full status as JSON");
    CLI::App* invite = add("token", "print a new join token", token);
    addOption(*invite, "--roles LIST", flags->roles, "roles that the token permits (default: all)");
    addOption(*invite, "--hours N", flags->hours, "hours until the token expires (default: 24)")
        ->check(CLI::Range(1U, 8760U));
    invite->add_flag("--revoke", flags->revoke, "revoke all tokens instead");
    addChangeOptions(
        *add("settings", "restart the engine with the [run] section of --config FILE", settings),
        *flags);
    add("recover-etcd", "copy this machine's control log to an etcd that has lost entries",
        recoverEtcd);
}

}  // namespace foreshard
