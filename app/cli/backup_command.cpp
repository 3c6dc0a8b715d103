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
#include "engine/server/backup/cluster_backup.h"
#include "engine/server/backup/cluster_restore.h"
#include "engine/server/backup/run_backup.h"
#include "engine/server/backup/run_retirement.h"
#include "engine/server/backup/table_rewind.h"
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
};

std::string absoluteFolder(const std::string& path)
{
    std::error_code unknown;
    const auto whole = std::filesystem::absolute(path, unknown).lexically_normal();
    return whole.has_filename() ? whole : whole.parent_path();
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
    // An undivided job is restored as a run, whose only remedy for a sink may be a full `resink`.
    request.withHistory = flags.withHistory || isUndivided(request.here.roster);
    request.patience = std::chrono::seconds(flags.timeout);
    request.ask = std::bind_front(askLeaderThrough, request.folder);
    request.say = [](const std::string& text) { say(text); };
    FS_TRY_STATUS(backUpCluster(request).during("back up the cluster"));
    say("the backup is complete: `foreshard cluster init --from " + flags.backup + "` restores it");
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
    say("the backup is complete: `foreshard restore --from " + flags.backup + "` restores it");
    return {};
}

Status restoreTheRun(const BackupFlags& flags)
{
    FS_TRY_STATUS(restoreRun(flags.backup, flags.data).during("restore the job"));
    say("the job is restored: continue it with `foreshard run --data " + flags.data + '`');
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
    FS_TRY(SavedJob job, SavedJob::open(absoluteFolder(path))
                             .during(takesOver ? "cannot take over the data directory" : "--from"));
    return std::make_shared<SavedJob>(std::move(job));
}

Result<Roster> restoreUndivided(const InitFlags& flags, const EngineHostOptions& engine,
                                const Machine& first, const LogSink& log)
{
    FS_TRY_STATUS(checkEmptyFolder(flags.folder.path, "--data"));
    FS_TRY_STATUS(checkSameSource(flags.saved->folders.front(), engine)
                      .during("cannot restore " + flags.from));
    const Status copied = copySavedRun(*flags.saved, flags.folder.path);
    Result<Roster> roster =
        copied.ok() ? takeOverRun(flags.folder, engine, flags.roster, first, log) : copied.error();
    if (roster.ok()) {
        const Status rewound = rewindKeyedTables(*flags.saved, sinkSettingsOf(engine).sinks, log);
        if (rewound.ok()) return roster;
        roster = rewound.error();
    }
    // The folder was empty, and must be so for the next attempt.
    FS_TRY(const std::vector<std::string> names, PosixDisk().list(flags.folder.path));
    for (const std::string& name : names)
        if (name != "lost+found") FS_TRY_STATUS(removeTree(flags.folder.path + '/' + name));
    return roster.error().during("cannot restore " + flags.from);
}

Result<Roster> continueSavedJob(const InitFlags& flags, Machine first)
{
    const bool takesOver = flags.from.empty();
    first.key = toHex(newCurvePair().open);
    FS_TRY_STATUS(founded(flags.roster, first));  // checks the flags before anything changes
    if (!takesOver) FS_TRY_STATUS(flags.folder.prepare());
    FS_TRY(const RunWords words, runWordsOf(flags.roster.settings));
    const auto warn = [](LogLevel /*level*/, std::string_view text) { say(text, Tone::kWarning); };
    const auto rewind = [&](const std::vector<SinkUri>& sinks) {
        return rewindKeyedTables(*flags.saved, sinks, warn);
    };
    FS_TRY_STATUS(seedCluster(*flags.saved, words, flags.roster, warn, {}, rewind)
                      .during(takesOver ? "cannot take over the data directory"
                                        : "cannot restore " + flags.from));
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
    addOption(commands.add("restore", "create a data directory from the backup of a run",
                           "new data directory", restoreTheRun),
              "--from DIR", commands.flags->backup, "folder that `backup` has written")
        ->required();
}

}  // namespace foreshard
