// `foreshard restore`, and the part of `cluster init` that continues a saved job.
#include "app/cli/cluster/cluster_up_command.h"
#include "app/cli/run/run_settings.h"
#include "app/settings/add_option.h"
#include "app/settings/config_file.h"
#include "engine/cluster/membership/partition_count.h"
#include "engine/cluster/membership/roster_core.h"
#include "engine/common/base/hex.h"
#include "engine/job/directory/data_format.h"
#include "engine/job/directory/sink_binding.h"
#include "engine/job/migration/migration.h"
#include "engine/server/backup/cluster_backup.h"
#include "engine/server/backup/cluster_restore.h"
#include "engine/server/backup/run_backup.h"
#include "engine/server/backup/run_retirement.h"
#include "engine/server/backup/sink_restore.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/host/wire_keys.h"
#include "engine/server/machine/take_over.h"
#include "engine/server/partition/partition_options.h"

#include <filesystem>

namespace foreshard {
namespace {

struct RestoreFlags : UpFlags {
    bool hasData = false;
    bool dryRun = false;
    std::vector<const CLI::Option*> localOptions;    // for a cluster on this computer
    std::vector<const CLI::Option*> clusterOptions;  // for any cluster
};

void sayRestorePlan(const RestorePlan& plan)
{
    const bool isExact = plan.describe().size() == plan.sinks.continued.size();
    for (const std::string& phrase : plan.describe())
        if (!isExact) say(phrase, Tone::kWarning);
}

Status printRestorePlan(const RestorePlan& plan)
{
    std::string text = "restore: the job continues from the backup\n";
    for (const std::string& phrase : plan.describe())
        text += phrase + '\n';
    if (writeOut(text)) return {};
    return Error{Errc::kIo, "write the plan: standard output is closed or full"};
}

Result<SinkRestore> examineRestore(const InitFlags& flags, const EngineHostOptions& engine,
                                   bool expectsStoppedJob)
{
    FS_TRY(const RunWords words, decodeSettings(flags.roster.settings));
    FS_TRY(std::vector<std::string> sources, sourceUrisOf(words));
    return SinkRestore::examine({flags.saved,
                                 sinkSettingsOf(engine).sinks,
                                 std::move(sources),
                                 {flags.acceptsRepeats, flags.resinks},
                                 expectsStoppedJob});
}

// A backup does not have the addresses of the job's servers.
Result<SinkRestore> examineRunRestore(const RestoreFlags& flags)
{
    SinkRestore::Request request;
    FS_TRY(request.job, openRunBackup(flags.job.from));
    request.consent = {flags.job.acceptsRepeats, flags.job.resinks};
    request.expectsStoppedJob = !flags.dryRun;
    if (flags.job.sql.empty()) return SinkRestore::examine(request);
    RunWords words;
    words.sqlFile = flags.job.sql;
    words.data = request.job->folders.front().path();
    FS_TRY(const EngineHostOptions engine, engineOptions(words));
    FS_TRY_STATUS(checkSameSource(request.job->folders.front(), engine));
    request.sinks = sinkSettingsOf(engine).sinks;
    FS_TRY(request.sources, sourceUrisOf(words));
    FS_TRY(SinkRestore restore, SinkRestore::examine(request));
    FS_TRY(const auto bound, boundSinks(*request.job->disks.front(), request.job->folders.front()));
    const SinkFates& fates = restore.plan().sinks;
    if (!bound.empty() || (fates.converging.empty() && fates.filled.empty())) return restore;
    return Error{Errc::kCorrupt, "the backup lists no sink, although its job has written a table"}
        .withAdvice("use another backup, or omit --sql and use `foreshard resink`");
}

Status restoreTheRun(const RestoreFlags& flags)
{
    const char* const step = "restore the job";
    FS_TRY(SinkRestore sinks, examineRunRestore(flags).during(step));
    if (flags.dryRun) return printRestorePlan(sinks.plan());
    FS_TRY(const std::shared_ptr<SavedJob> job, sinks.jobToRestore().during(step));
    FS_TRY_STATUS(copySavedRun(*job, flags.data, sinks.sources()).during(step));
    if (const Status rewound = sinks.rewindTables(); !rewound.ok())
        return rewound.error().withoutAdvice().during(step).withAdvice(
            "fix the cause, delete " + flags.data + ", and repeat the command");
    sayRestorePlan(sinks.plan());
    if (flags.job.sql.empty())
        say("no sink was compared with the backup: that needs a SQL job's --sql");
    const std::string next = "continue it with `foreshard run --data " + flags.data
                             + (flags.job.sql.empty() ? "` and the job's --sql or flags"
                                                      : " --sql " + flags.job.sql + '`');
    if (!sinks.plan().sinks.blocking.empty())
        return Error{Errc::kGap, "the job is restored, but cannot start yet"}.withAdvice(
            "resolve the sinks above, and " + next);
    say("the job is restored: " + next);
    return {};
}

Status refuseGiven(const std::vector<const CLI::Option*>& options, const std::string& reason)
{
    for (const CLI::Option* option : options)
        if (option->count() > 0)
            return Error{Errc::kInvalid, option->get_name() + " does not apply " + reason};
    return {};
}

Status checkRunFlags(const RestoreFlags& flags)
{
    const std::string reason = "to a run: omit it, or restore a cluster with --partitions N";
    FS_TRY_STATUS(refuseGiven(flags.localOptions, reason));
    FS_TRY_STATUS(refuseGiven(flags.clusterOptions, reason));
    if (!flags.hasData)
        return Error{Errc::kInvalid, "--data is required for the backup of a run"}.withAdvice(
            "name a new data directory");
    const InitFlags& job = flags.job;
    if (!job.sql.empty() || !(flags.dryRun || job.resinks || job.acceptsRepeats)) return {};
    const std::string flag = flags.dryRun  ? "--dry-run"
                             : job.resinks ? "--resink"
                                           : "--accept-repeats";
    return Error{Errc::kInvalid, flag + " requires --sql for the backup of a run"}.withAdvice(
        "pass the job's statements");
}

// The statements in the backup apply unless --sql or --config defines the job.
Status findStatements(InitFlags& job)
{
    if (!job.sql.empty()) return {};
    if (job.hasSettings()) {
        FS_TRY(const RunWords words, readConfiguredJob(job.configFile(), {}, true));
        if (words.hasSql() || !words.source.empty()) return {};
    }
    std::error_code unknown;
    job.sql = DataDirectory(job.from).at(kBackupStatements);
    if (std::filesystem::exists(job.sql, unknown)) return {};
    return Error{Errc::kInvalid, "the backup in " + job.from + " does not contain the job's SQL"}
        .withAdvice("pass the job with --sql FILE or --config FILE");
}

Status restoreFirstMachine(RestoreFlags& flags)
{
    FS_TRY_STATUS(refuseGiven(flags.localOptions, "with --address: omit it"));
    if (!flags.hasData)
        return Error{Errc::kInvalid, "--data is required with --address"}.withAdvice(
            "name the new data directory of the first machine");
    flags.job.folder.path = flags.data;
    return initCluster(flags.job, flags.dryRun);
}

Status checkSinksContinue(const InitFlags& flags, const EngineHostOptions& engine)
{
    FS_TRY(const SinkRestore sinks, examineRestore(flags, engine, true));
    if (sinks.plan().sinks.blocking.empty()) return {};
    for (const std::string& phrase : sinks.plan().describe())
        say("plan: " + phrase, Tone::kWarning);
    return Error{Errc::kInvalid, "nothing was restored, because a sink does not match the backup"}
        .withAdvice(
            "choose a remedy from the lines above; --keep-failing restores the cluster anyway");
}

Status checkInputFiles(const InitFlags& flags)
{
    FS_TRY(const RunWords words, decodeSettings(flags.roster.settings));
    FS_TRY(const std::vector<std::string> sources, sourceUrisOf(words));
    for (const std::string& source : sources) {
        const Result<SourceUri> uri = parseSourceUri(source);
        if (uri.ok() && !checkSourceFile(*uri, words, flags.machine.name).ok())
            return Error{Errc::kNotFound, "the job's input " + uri->path + " does not exist"}
                .withAdvice("put it back, or run the command in the job's working directory");
    }
    return {};
}

Status restoreLocalCluster(RestoreFlags& flags)
{
    flags.examine = [&flags](const InitFlags& job, const EngineHostOptions& engine) -> Status {
        if (!flags.keepsFailing) FS_TRY_STATUS(checkInputFiles(job));
        if (flags.dryRun) return previewRestore(job, engine);
        return flags.keepsFailing ? Status{} : checkSinksContinue(job, engine);
    };
    flags.job.hasWatchedSinks = !flags.keepsFailing;
    if (flags.dryRun) return previewLocalCluster(flags);
    if (!flags.hasData) flags.data = kDefaultClusterFolder;
    return clusterUp(flags);
}

// The number of partitions in the backup; 0 for a run.
Result<std::uint32_t> partitionsOfBackup(const std::string& from)
{
    std::error_code unknown;
    const bool hasJob = std::filesystem::exists(DataDirectory(from).at(kBackupManifest), unknown);
    if (!hasJob && !catalogAdvice(from).empty())
        return Error{Errc::kInvalid, "the backup in " + from + " has only a catalog"}.withAdvice(
            "create a cluster with `foreshard start`; " + catalogAdvice(from));
    FS_TRY(const SavedJob job, SavedJob::open(from).during("restore the job"));
    return job.partitions;
}

Status restoreAnyBackup(RestoreFlags& flags)
{
    InitFlags& job = flags.job;
    if (job.from.empty() || flags.data.empty())
        return Error{Errc::kInvalid, "a folder's name is empty: give a path"};
    job.from = absoluteFolder(job.from);
    flags.data = absoluteFolder(flags.data);
    FS_TRY(const std::uint32_t partitions, partitionsOfBackup(job.from));
    if (job.roster.partitions == 0) job.roster.partitions = partitions;
    if (job.roster.partitions == 0 && job.machine.address.empty()) {
        FS_TRY_STATUS(checkRunFlags(flags));
        return restoreTheRun(flags);
    }
    FS_TRY_STATUS(findStatements(job));
    return job.machine.address.empty() ? restoreLocalCluster(flags) : restoreFirstMachine(flags);
}

void addClusterOptions(CLI::App& restore, RestoreFlags& flags)
{
    Roster& roster = flags.job.roster;
    addOption(restore, "--partitions N", roster.partitions,
              "number of partitions (default: that of the backup)")
        ->check(CLI::Range(1U, PartitionShare::kCountMax));
    flags.clusterOptions = {
        addOption(restore, "--replica jetstream:URLS|kafka:BROKERS", roster.replica,
                  "broker for the partition logs (default: that of the source, or else a "
                  "private nats-server)"),
        addOption(restore, "--checkpoints dir:PATH|jetstream:URLS|s3:URL", roster.checkpoints,
                  "checkpoint storage shared by all machines"),
        restore.add_flag("--ignore-refusals", flags.job.ignoreRefusals,
                         "only warn if the broker or a sink refuses what the cluster needs")};
    flags.localOptions = {
        addOption(restore, "--machines N", flags.machines, "machines on this computer (default: 3)")
            ->check(CLI::Range(1U, LocalLayout::kMostMachines)),
        addOption(restore, "--pg-listen ADDRESS:PORT", flags.pgListen,
                  "accept PostgreSQL clients on this loopback address (default: a free port)"),
        addOption(restore, "--timeout SECONDS", flags.timeout,
                  "seconds to wait until every partition runs (default: 60)")
            ->check(CLI::Range(1U, 3600U)),
        restore.add_flag("--keep-failing", flags.keepsFailing,
                         "restore the cluster even if a sink or an input keeps it from running")};
    addMachineOptions(restore, flags.job, "edge,node");
    CLI::Option* const address = restore.get_option("--address");
    address->description(
        "create the first machine of a cluster of several computers, which the "
        "others reach at this address");
    for (const char* name : {"--roles", "--name", "--host", "--zone"})
        restore.get_option(name)->needs(address);
}

}  // namespace

Result<std::shared_ptr<SavedJob>> openJobToContinue(const InitFlags& flags)
{
    const bool takesOver = flags.from.empty() && !flags.roster.plainFirstSink;
    const std::string path = takesOver ? runToTakeOver(flags.folder) : flags.from;
    if (path.empty()) return std::shared_ptr<SavedJob>();
    if (takesOver && isRetiringRun(flags.folder)) FS_TRY_STATUS(retireRun(flags.folder));
    if (const std::string catalog = catalogAdvice(absoluteFolder(path)); !catalog.empty())
        say("this command restores only a deployed job: " + catalog, Tone::kWarning);
    FS_TRY(SavedJob job, SavedJob::open(absoluteFolder(path))
                             .during(takesOver ? "cannot take over the data directory" : "--from"));
    return std::make_shared<SavedJob>(std::move(job));
}

Result<std::unique_ptr<PrivateBroker>> startPrivateBroker(const InitFlags& flags)
{
    if (!flags.broker) return std::unique_ptr<PrivateBroker>();
    FS_TRY_STATUS(flags.broker->store(flags.folder.path));
    return PrivateBroker::keepRunning(flags.folder.path);
}

Status previewRestore(const InitFlags& flags, const EngineHostOptions& engine)
{
    FS_TRY(const SinkRestore sinks, examineRestore(flags, engine, false));
    RestorePlan plan = sinks.plan();
    if (flags.saved->partitions != flags.roster.partitions && !takesOverRun(flags))
        plan.notes.emplace_back(
            "the state is repartitioned, so a sink that lacks the backup's last outputs needs "
            "`foreshard resink`");
    return printRestorePlan(plan);
}

Result<Roster> restoreRunAsCluster(const InitFlags& flags, const EngineHostOptions& engine,
                                   const Machine& first, const LogSink& log)
{
    FS_TRY_STATUS(checkSameSource(flags.saved->folders.front(), engine)
                      .during("cannot restore " + flags.from));
    FS_TRY_STATUS(checkEmptyFolder(flags.folder.path, "--data"));
    FS_TRY(SinkRestore sinks, examineRestore(flags, engine, true));
    FS_TRY(const std::shared_ptr<SavedJob> job, sinks.jobToRestore());
    Status copied = copySavedRun(*job, flags.folder.path, sinks.sources());
    const auto broker = copied.ok() ? startPrivateBroker(flags) : copied.error();
    if (!broker.ok()) copied = broker.error();
    Result<Roster> roster =
        copied.ok() ? takeOverRun(flags.folder, engine, flags.roster, first, log) : copied.error();
    if (roster.ok()) {
        const Status rewound = sinks.rewindTables();
        if (rewound.ok()) {
            sayRestorePlan(sinks.plan());
            return roster;
        }
        roster = rewound.error();
    }
    // The folder was empty, and must be so for the next attempt.
    FS_TRY(const std::vector<std::string> names, PosixDisk().list(flags.folder.path));
    for (const std::string& name : names)
        if (name != "lost+found") FS_TRY_STATUS(removeTree(flags.folder.path + '/' + name));
    return roster.error().during("cannot restore " + flags.from);
}

Result<Roster> continueSavedJob(const InitFlags& flags, const EngineHostOptions& engine,
                                Machine first)
{
    const bool takesOver = flags.from.empty();
    first.key = toHex(newCurvePair().open);
    FS_TRY_STATUS(founded(flags.roster, first));  // checks the flags before anything changes
    if (!takesOver) FS_TRY_STATUS(flags.folder.prepare());
    FS_TRY(const RunWords words, decodeSettings(flags.roster.settings));
    const auto warn = [](LogLevel /*level*/, std::string_view text) { say(text, Tone::kWarning); };
    const std::string step =
        takesOver ? "cannot take over the data directory" : "cannot restore " + flags.from;
    FS_TRY(SinkRestore sinks, examineRestore(flags, engine, !flags.hasWatchedSinks).during(step));
    FS_TRY(const std::shared_ptr<SavedJob> job, sinks.jobToRestore().during(step));
    FS_TRY(const auto broker, startPrivateBroker(flags));
    const auto rewind = [&sinks] { return sinks.rewindTables(); };
    FS_TRY_STATUS(seedCluster(*job, words, flags.roster, warn, {}, rewind).during(step));
    sayRestorePlan(sinks.plan());
    if (takesOver) FS_TRY_STATUS(retireRun(flags.folder));
    FS_TRY(first.key, flags.folder.ensureKey());
    FS_TRY(Roster roster, founded(flags.roster, std::move(first)));
    FS_TRY_STATUS(flags.folder.keep(roster));
    say("the cluster continues the job in " + (takesOver ? flags.folder.path : flags.from)
        + ", with its state and source positions");
    return roster;
}

void addRestoreCommand(CLI::App& app, int& exitCode)
{
    const auto flags = std::make_shared<RestoreFlags>();
    InitFlags& job = flags->job;
    job.configFile = [&app] { return configPathOf(app); };
    CLI::App& restore = *app.add_subcommand("restore", "create a cluster or a run from a backup");
    addOption(restore, "--from DIR", job.from, "folder that `backup` has written")->required();
    const CLI::Option* const data =
        addOption(restore, "--data DIR", flags->data,
                  "new folder (default for a cluster on this computer: foreshard-cluster)");
    addOption(restore, "--sql FILE", job.sql,
              "the job's statements (default for a cluster: those in the backup)");
    restore.add_flag("--dry-run", flags->dryRun, kRestoreDryRunHelp);
    restore.add_flag("--resink", job.resinks, kRestoreResinkHelp);
    restore.add_flag("--accept-repeats", job.acceptsRepeats, kAcceptRepeatsHelp);
    addClusterOptions(restore, *flags);
    restore.callback([flags, data, &exitCode] {
        flags->hasData = data->count() > 0;
        const Status done = restoreAnyBackup(*flags);
        exitCode = done.ok() ? 0 : reportError(done.error());
    });
}

}  // namespace foreshard
