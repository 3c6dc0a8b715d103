// `foreshard backup`, and `cluster resume`.
#include "app/cli/cluster/cluster_command.h"
#include "app/cli/command_tree.h"
#include "app/cli/origin.h"
#include "app/cli/run/run_settings.h"
#include "app/settings/add_option.h"
#include "engine/cluster/membership/partition_count.h"
#include "engine/cluster/membership/roster_core.h"
#include "engine/cluster/partition/savepoint/savepoint_messages.h"
#include "engine/common/env/real/files/lock_probe.h"
#include "engine/server/backup/catalog_backup.h"
#include "engine/server/backup/cluster_backup.h"
#include "engine/server/backup/run_backup.h"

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
};

Status backUpTheCluster(const BackupFlags& flags)
{
    ClusterBackup request;
    request.folder = {flags.data};
    FS_TRY(request.here, request.folder.read());
    if (!request.here.roster.settings.empty()) {
        FS_TRY(request.words, decodeSettings(request.here.roster.settings));
    }
    request.to = flags.backup;
    request.stops = flags.stops;
    request.isCatalogOnly = flags.isCatalogOnly;
    request.withHistory = flags.withHistory;
    request.patience = std::chrono::seconds(flags.timeout);
    request.ask = std::bind_front(askLeaderThrough, request.folder);
    request.say = request.sayProgress = [](const std::string& text) { say(text); };
    FS_TRY_STATUS(backUpCluster(request).during("back up the cluster"));
    const std::string catalog = catalogAdvice(flags.backup);
    if (flags.isCatalogOnly || request.here.roster.awaitsJob) {
        say("the backup is complete: " + catalog);
        return {};
    }
    say("the backup is complete: `foreshard restore --from " + flags.backup
        + "` restores it, with a new --data");
    if (!catalog.empty()) say(catalog);
    return {};
}

Status resumeTheCluster(const BackupFlags& flags)
{
    const MachineFolder folder{flags.data};
    FS_TRY_STATUS(folder.read());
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

Status backUpAnyDirectory(const BackupFlags& flags)
{
    if (kindOfDirectory(flags.data) == DirectoryKind::kMachine) return backUpTheCluster(flags);
    if (!flags.stops && !flags.isCatalogOnly) return backUpTheRun(flags);
    return Error{Errc::kInvalid, "--stop and --catalog-only need a cluster, and " + flags.data
                                     + " does not belong to one"}
        .withAdvice("omit them");
}

void addWork(CLI::App& command, const std::shared_ptr<BackupFlags>& flags, int& exitCode,
             Status (*work)(const BackupFlags&))
{
    command.callback([flags, work, &exitCode] {
        const bool isBlank = flags->backup.empty() && work != resumeTheCluster;
        if (isBlank || flags->data.empty()) {
            exitCode = reportError({Errc::kInvalid, "a folder's name is empty: give a path"});
            return;
        }
        flags->data = absoluteFolder(dataDirectoryIn(flags->data));
        flags->backup = absoluteFolder(flags->backup);
        const Status done = work(*flags);
        exitCode = done.ok() ? 0 : reportError(done.error());
    });
}

void addBackupOptions(CLI::App& backup, BackupFlags& flags)
{
    addOption(backup, "--to DIR", flags.backup, "new folder for the backup")->required();
    backup.add_flag("--stop", flags.stops,
                    "leave the sources stopped, so that a new cluster can continue the sinks");
    backup.add_flag("--with-history", flags.withHistory,
                    "also copy the retained input, which `resink` needs after a restore");
    backup.add_flag("--catalog-only", flags.isCatalogOnly,
                    "save only the catalog and its pushed rows; the machine may be stopped");
    addOption(backup, "--timeout SECONDS", flags.timeout,
              "seconds in which to retry a cluster's savepoint (default: 60)")
        ->check(CLI::Range(1U, 3600U));
}

}  // namespace

std::string catalogAdvice(const DataDirectory& backup)
{
    const auto has = [&backup](const char* name) {
        std::error_code unknown;
        return std::filesystem::exists(backup.at(name), unknown);
    };
    if (!has(kCatalogScript)) return {};
    const std::string sinks = ", and then " + backup.at(kSinksScript)
                              + " its sinks and named jobs, which read their sources again";
    return "`psql -f " + backup.at(kCatalogScript) + "` restores the catalog and its pushed rows"
           + (has(kSinksScript) ? sinks : "");
}

Result<CommandReply> askLeaderThrough(const MachineFolder& folder, const Command& command)
{
    FS_TRY(const auto holder, lockHolder(DataDirectory(folder.home()).lock()));
    if (!holder)
        return Error{Errc::kNotFound, "this machine is not running"}.withAdvice(
            "start `foreshard serve --data " + folder.home()
            + "`, or `foreshard start` for a local cluster");
    Command addressed = command;
    addressed.job = folder.jobAddress();
    FS_TRY(const Message answer, askEngine(folder.localEndpoint(), {}, addressed));
    const auto* const reply = std::get_if<CommandReply>(&answer);
    if (reply == nullptr) return Error{Errc::kUnavailable, "the leader did not reply: try again"};
    if (!reply->ok) return reply->error();
    return *reply;
}

void addClusterResumeCommand(CLI::App& cluster, int& exitCode)
{
    const auto flags = std::make_shared<BackupFlags>();
    CLI::App& resume =
        *cluster.add_subcommand("resume", "read the sources again after `backup --stop`");
    flags->data = kDefaultClusterFolder;
    addOption(resume, "--data DIR", flags->data,
              "folder of a local cluster, or data directory of a machine (default: "
              "foreshard-cluster)");
    addWork(resume, flags, exitCode, resumeTheCluster);
}

void addBackupCommand(CLI::App& app, int& exitCode)
{
    const auto flags = std::make_shared<BackupFlags>();
    flags->data = kDefaultClusterFolder;
    CLI::App& backup = *app.add_subcommand("backup", "copy a job's state while the job runs");
    addOption(backup, "--data DIR", flags->data, kAnyDirectoryHelp);
    addBackupOptions(backup, *flags);
    addWork(backup, flags, exitCode, backUpAnyDirectory);
}

}  // namespace foreshard
