// `foreshard backup`, `restore`, `cluster backup` and `cluster resume`, and the part of
// `cluster init` that continues a saved job.
#include "app/cli/cluster_command.h"
#include "app/cli/commands.h"
#include "app/cli/ctl_client.h"
#include "app/cli/run_settings.h"
#include "app/settings/add_option.h"
#include "engine/cluster/membership/partition_count.h"
#include "engine/cluster/membership/roster_core.h"
#include "engine/cluster/partition/savepoint/savepoint_messages.h"
#include "engine/common/base/hex.h"
#include "engine/common/env/real/lock_probe.h"
#include "engine/job/directory/sink_binding.h"
#include "engine/job/migration/migration.h"
#include "engine/server/backup/catalog_backup.h"
#include "engine/server/backup/cluster_backup.h"
#include "engine/server/backup/cluster_restore.h"
#include "engine/server/backup/run_backup.h"
#include "engine/server/backup/run_retirement.h"
#include "engine/server/backup/sink_restore.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/host/wire_keys.h"
#include "engine/server/machine/take_over.h"

#include <filesystem>

namespace foreshard {
namespace {

struct BackupFlags {
    std::string data;
    std::string backup;
    std::uint32_t timeout = 60;
    bool stops = false;
    bool withHistory = false;
    bool isCatalogOnly = false;
    std::string sql;
    RestoreConsent consent;
    bool dryRun = false;
};

std::string absoluteFolder(const std::string& path)
{
    std::error_code unknown;
    const auto whole = std::filesystem::absolute(path, unknown).lexically_normal();
    return whole.has_filename() ? whole : whole.parent_path();
}

// Empty if the backup has no catalog.
std::string catalogAdvice(const DataDirectory& backup)
{
    const auto has = [&backup](const char* name) {
        std::error_code unknown;
        return std::filesystem::exists(backup.at(name), unknown);
    };
    if (!has(kCatalogScript)) return {};
    return "`psql -f " + backup.at(kCatalogScript) + "` restores the catalog and its pushed rows"
           + (has(kSinksScript) ? ", and then " + backup.at(kSinksScript) + " its sinks" : "");
}

Status backUpTheCluster(const BackupFlags& flags)
{
    ClusterBackup request;
    request.folder = {flags.data};
    FS_TRY(request.here, request.folder.read());
    if (!request.here.roster.settings.empty()) {
        FS_TRY(request.words, runWordsOf(request.here.roster.settings));
    }
    request.to = flags.backup;
    request.stops = flags.stops;
    request.isCatalogOnly = flags.isCatalogOnly;
    // An undivided job is restored as a run, whose only remedy for a sink may be a full `resink`.
    request.withHistory = flags.withHistory || rulesOf(request.here.roster).keepsAllInput;
    request.patience = std::chrono::seconds(flags.timeout);
    request.ask = std::bind_front(askLeaderThrough, request.folder);
    request.say = request.sayProgress = [](const std::string& text) { say(text); };
    FS_TRY_STATUS(backUpCluster(request).during("back up the cluster"));
    const std::string catalog = catalogAdvice(flags.backup);
    if (flags.isCatalogOnly || request.here.roster.awaitsJob) {
        say("the backup is complete: " + catalog);
        return {};
    }
    say("the backup is complete: `foreshard cluster init --from " + flags.backup + "` restores it");
    if (!catalog.empty()) say(catalog);
    return {};
}

Status resumeTheCluster(const BackupFlags& flags)
{
    const MachineFolder folder{flags.data};
    FS_TRY(const Membership here, folder.read());
    if (awaitsUpgrade(here.roster))
        return Error{Errc::kInvalid, "no backup has stopped this cluster: it is not upgraded yet"};
    FS_TRY(const CommandReply reply,
           askLeaderThrough(folder, jobSavepointCommand(SavepointAction::kRestore, "stop")));
    say(reply.message);
    return {};
}

Status backUpTheRun(const BackupFlags& flags)
{
    FS_TRY_STATUS(backUpRun(flags.data, flags.backup).during("back up the job"));
    say("the backup is complete: `foreshard restore --from " + flags.backup
        + "` restores it, with a new --data and the job's --sql");
    return {};
}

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

Result<SinkRestore> examineRestore(const InitFlags& flags, const EngineHostOptions& engine)
{
    FS_TRY(const RunWords words, runWordsOf(flags.roster.settings));
    FS_TRY(std::vector<std::string> sources, sourceUrisOf(words));
    return SinkRestore::examine({flags.saved,
                                 sinkSettingsOf(engine).sinks,
                                 std::move(sources),
                                 {flags.acceptsRepeats, flags.resinks}});
}

// A backup does not have the addresses of the job's servers.
Result<SinkRestore> examineRunRestore(const BackupFlags& flags)
{
    SinkRestore::Request request;
    FS_TRY(request.job, openRunBackup(flags.backup));
    request.consent = flags.consent;
    if (flags.sql.empty()) return SinkRestore::examine(request);
    RunWords words;
    words.sqlFile = flags.sql;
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

Status restoreTheRun(const BackupFlags& flags)
{
    const char* const step = "restore the job";
    FS_TRY(SinkRestore sinks, examineRunRestore(flags).during(step));
    if (flags.dryRun) return printRestorePlan(sinks.plan());
    FS_TRY(const std::shared_ptr<SavedJob> job, sinks.jobToRestore().during(step));
    FS_TRY_STATUS(copySavedRun(*job, flags.data).during(step));
    if (const Status rewound = sinks.rewindTables(); !rewound.ok())
        return rewound.error().withoutAdvice().during(step).withAdvice(
            "fix the cause, delete " + flags.data + ", and repeat the command");
    sayRestorePlan(sinks.plan());
    if (flags.sql.empty())
        say("no sink was compared with the backup: that needs a SQL job's --sql");
    const std::string first = sinks.plan().sinks.blocking.empty()
                                  ? ": "
                                  : ", but cannot start yet: resolve the sinks above, and ";
    say("the job is restored" + first + "continue it with `foreshard run --data " + flags.data
        + (flags.sql.empty() ? "` and the job's --sql or flags" : " --sql " + flags.sql + '`'));
    return {};
}

struct BackupCommands {
    CLI::App& parent;
    int& exitCode;
    std::shared_ptr<BackupFlags> flags = std::make_shared<BackupFlags>();

    CLI::App& add(const char* name, const char* help, const char* data,
                  Status (*work)(const BackupFlags&)) const
    {
        CLI::App& command = *parent.add_subcommand(name, help);
        addOption(command, "--data DIR", flags->data, data)->required();
        command.callback([given = flags, work, &code = exitCode] {
            const bool isBlank = given->backup.empty() && work != resumeTheCluster;
            if (isBlank || given->data.empty()) {
                code = reportError({Errc::kInvalid, "a folder's name is empty: give a path"});
                return;
            }
            given->data = absoluteFolder(given->data);
            given->backup = absoluteFolder(given->backup);
            const Status done = work(*given);
            code = done.ok() ? 0 : reportError(done.error());
        });
        return command;
    }
};

}  // namespace

Result<CommandReply> askLeaderThrough(const MachineFolder& folder, const Command& command)
{
    FS_TRY(const auto holder, lockHolder(DataDirectory(folder.path).lock()));
    if (!holder)
        return Error{Errc::kNotFound, "this machine is not running"}.withAdvice(
            "start `foreshard serve --data " + folder.path + '`');
    FS_TRY(const Message answer, askEngine(folder.localEndpoint(), {}, command));
    const auto* const reply = std::get_if<CommandReply>(&answer);
    if (reply == nullptr) return Error{Errc::kUnavailable, "the leader did not reply: try again"};
    if (!reply->ok) return Error{reply->code, reply->message};
    return *reply;
}

Result<std::shared_ptr<SavedJob>> openJobToContinue(const InitFlags& flags)
{
    const bool takesOver = flags.from.empty() && flags.roster.partitions != 0;
    const std::string path = takesOver ? runToTakeOver(flags.folder) : flags.from;
    if (path.empty()) return std::shared_ptr<SavedJob>();
    if (takesOver && isRetiringRun(flags.folder)) FS_TRY_STATUS(retireRun(flags.folder));
    if (const std::string catalog = catalogAdvice(absoluteFolder(path)); !catalog.empty())
        say("this command restores only a deployed job: " + catalog, Tone::kWarning);
    FS_TRY(SavedJob job, SavedJob::open(absoluteFolder(path))
                             .during(takesOver ? "cannot take over the data directory" : "--from"));
    return std::make_shared<SavedJob>(std::move(job));
}

Status previewRestore(const InitFlags& flags, const EngineHostOptions& engine)
{
    FS_TRY(const SinkRestore sinks, examineRestore(flags, engine));
    RestorePlan plan = sinks.plan();
    if (flags.saved->partitions != flags.roster.partitions)
        plan.notes.emplace_back(
            "the state is repartitioned, so a sink that lacks the backup's last outputs needs "
            "`foreshard resink`");
    return printRestorePlan(plan);
}

Result<Roster> restoreUndivided(const InitFlags& flags, const EngineHostOptions& engine,
                                const Machine& first, const LogSink& log)
{
    FS_TRY_STATUS(checkEmptyFolder(flags.folder.path, "--data"));
    FS_TRY_STATUS(checkSameSource(flags.saved->folders.front(), engine)
                      .during("cannot restore " + flags.from));
    FS_TRY(SinkRestore sinks, examineRestore(flags, engine));
    FS_TRY(const std::shared_ptr<SavedJob> job, sinks.jobToRestore());
    const Status copied = copySavedRun(*job, flags.folder.path);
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
    FS_TRY(const RunWords words, runWordsOf(flags.roster.settings));
    const auto warn = [](LogLevel /*level*/, std::string_view text) { say(text, Tone::kWarning); };
    const std::string step =
        takesOver ? "cannot take over the data directory" : "cannot restore " + flags.from;
    FS_TRY(SinkRestore sinks, examineRestore(flags, engine).during(step));
    FS_TRY(const std::shared_ptr<SavedJob> job, sinks.jobToRestore().during(step));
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

void addClusterBackupCommands(CLI::App& cluster, int& exitCode)
{
    const BackupCommands commands{cluster, exitCode};
    BackupFlags& flags = *commands.flags;
    const char* const data = "data directory of this machine";
    CLI::App& backup = commands.add("backup", "take a savepoint of the whole job, and copy it",
                                    data, backUpTheCluster);
    addOption(backup, "--to DIR", flags.backup, "new folder for the backup")->required();
    backup.add_flag("--stop", flags.stops,
                    "leave the sources stopped, so that a new cluster can continue the sinks");
    backup.add_flag("--with-history", flags.withHistory,
                    "also copy the retained input, which `resink` needs after a restore");
    backup.add_flag("--catalog-only", flags.isCatalogOnly,
                    "save only the catalog and its pushed rows; the machine may be stopped");
    addOption(backup, "--timeout SECONDS", flags.timeout,
              "seconds in which to retry the savepoint (default: 60)")
        ->check(CLI::Range(1U, 3600U));
    commands.add("resume", "read the sources again after `cluster backup --stop`", data,
                 resumeTheCluster);
}

void addBackupCommands(CLI::App& app, int& exitCode)
{
    const BackupCommands commands{app, exitCode};
    addOption(commands.add("backup", "copy the data directory of a run, which may keep running",
                           "data directory of the run", backUpTheRun),
              "--to DIR", commands.flags->backup, "new folder for the backup")
        ->required();
    BackupFlags& flags = *commands.flags;
    CLI::App& restore = commands.add("restore", "create a data directory from the backup of a run",
                                     "new data directory", restoreTheRun);
    addOption(restore, "--from DIR", flags.backup, "folder that `backup` has written")->required();
    CLI::Option* const sql = addOption(restore, "--sql FILE", flags.sql,
                                       "the job's statements, to continue sinks that are ahead");
    restore.add_flag("--accept-repeats", flags.consent.acceptsRepeats, kAcceptRepeatsHelp)
        ->needs(sql);
    restore.add_flag("--resink", flags.consent.resinks, kRestoreResinkHelp)->needs(sql);
    restore.add_flag("--dry-run", flags.dryRun, kRestoreDryRunHelp)->needs(sql);
}

}  // namespace foreshard
