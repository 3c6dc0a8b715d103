// `foreshard cluster task`: the process in which a machine runs a client's ManageJobCommand.
#include "app/cli/cluster/cluster_command.h"
#include "app/cli/commands.h"
#include "app/cli/run/run_settings.h"
#include "app/settings/add_option.h"
#include "engine/cluster/membership/generation_change.h"
#include "engine/cluster/membership/partition_count.h"
#include "engine/common/base/error_reason.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/common/env/real/helper_thread.h"
#include "engine/common/model/job/event_time.h"
#include "engine/common/model/plain_text.h"
#include "engine/server/backup/cluster_backup.h"
#include "engine/server/deploy/job_manager.h"
#include "engine/server/deploy/task_folder.h"
#include "engine/server/generation/job_deployment.h"
#include "engine/server/machine/machine_setup.h"
#include "engine/server/sql/login_files.h"

#include <mutex>
#include <thread>
#include <unistd.h>

namespace foreshard {
namespace {

constexpr Nanos kAbandonsWithin = 20s;
constexpr Nanos kRosterArrivesWithin = 10s;

Result<Membership> awaitRoster(const MachineFolder& folder, std::uint64_t version)
{
    const auto isCurrent = [&] {
        const Result<Membership> here = folder.read();
        return !here.ok() || here->roster.version >= version;
    };
    if (waitUntil(kRosterArrivesWithin, isCurrent)) return folder.read();
    return Error{Errc::kStale, "this machine does not have the current settings: try again"};
}

Result<ClusterBackup> savepointRequest(const JobDeployment& job)
{
    ClusterBackup request;
    request.folder = job.folder;
    request.here = job.here;
    FS_TRY(request.words, decodeSettings(job.here.roster.settings));
    request.ask = job.host.ask;
    request.say = request.sayProgress = job.say;
    return request;
}

// The client does not choose the folder, so that it cannot write elsewhere.
Result<std::string> backUpForClient(const JobDeployment& job)
{
    FS_TRY(ClusterBackup request, savepointRequest(job));
    std::string time = isoMoment(StrandThread("fs-clock").wallNow());
    std::erase(time, ':');
    const std::string parent = DataDirectory(job.folder.home()).at("backups");
    request.to = parent + '/' + time + "-v" + std::to_string(job.request.version);
    if (job.here.roster.job != 0) request.to += '-' + generationName(job.here.roster.job);
    PosixDisk disk;
    disk.keepPrivate(job.folder.home());
    FS_TRY_STATUS(disk.createDirectories(parent));
    FS_TRY_STATUS(removeInterruptedBackups(parent));
    FS_TRY_STATUS(backUpCluster(request));
    if (!request.words.sql.empty())
        FS_TRY_STATUS(writePrivate(request.to + ".sql", request.words.sql + '\n'));
    return "the backup is on machine " + job.here.self.name + " in " + request.to;
}

Result<std::string> stopOrResume(const JobDeployment& job, bool stops)
{
    FS_TRY(const ClusterBackup request, savepointRequest(job));
    if (!stops) {
        FS_TRY_STATUS(request.ask(jobSavepointCommand(SavepointAction::kRestore, kOperatorStop)));
        return std::string("the job has resumed");
    }
    FS_TRY_STATUS(takeSavepoint(request, kOperatorStop));
    // Otherwise the savepoint expires.
    static_cast<void>(request.ask(jobSavepointCommand(SavepointAction::kRelease, kOperatorStop)));
    return std::string("the job is paused");
}

// A console keeps passwords in files on its own computer, and does not send them.
Result<std::vector<std::string>> checkLoginFiles(const JobDeployment& job)
{
    std::vector<std::string> notes;
    for (const std::string& file : loginFilesOf(job.request.command.sql)) {
        const std::string what = "the login file " + printable(file);
        if (::access(file.c_str(), R_OK) != 0)
            return Error{Errc::kNotFound, what + " cannot be read on machine " + job.here.self.name}
                .withAdvice(
                    "copy it to that path on every machine, readable only by the service's user, "
                    "or write password = '${NAME}' instead and set that variable there");
        notes.push_back("every machine needs " + what);
    }
    return notes;
}

// A change first gets some time to be abandoned through the other machines.
void exitAfterMachine(pid_t serve, Nanos grace)
{
    while (::getppid() == serve)
        std::this_thread::sleep_for(500ms);
    std::this_thread::sleep_for(grace);
    ::_exit(1);
}

Result<JobReport> runJobTask(const TaskFolder& folder, const std::string& jobData)
{
    std::mutex reporting;
    JobDeployment job;
    job.folder = {folder.machineData};
    if (!jobData.empty()) job.folder = {jobData, folder.machineData};
    job.host = changeHostOf(job.folder);
    const pid_t serve = ::getppid();
    FS_TRY(job.request, folder.takeRequest());
    const JobAction action = job.request.command.action;
    const Nanos grace = createsVersion(action) ? kAbandonsWithin : Nanos{0};
    startHelperThread("fs-parent", [=] { exitAfterMachine(serve, grace); }).detach();
    FS_TRY(job.here, awaitRoster(job.folder, job.request.rosterVersion));
    job.say = [&](const std::string& text) {
        const std::lock_guard lock(reporting);
        say(text);
        static_cast<void>(folder.write({folder.task, JobTaskState::kRunning, text}));
    };
    job.isCancelled = [&folder, serve] { return folder.isCancelled() || ::getppid() != serve; };
    JobReport report{folder.task, JobTaskState::kDone, "the job is unchanged"};
    FS_TRY(const std::vector<std::string> logins, checkLoginFiles(job));
    if (job.request.isCleanUp()) {
        FS_TRY_STATUS(job.deleteExpiredGeneration());
    } else if (createsVersion(action) && job.request.isDryRun) {
        FS_TRY(report.plan, job.plan());
        report.plan.notes.insert(report.plan.notes.end(), logins.begin(), logins.end());
    } else if (createsVersion(action)) {
        FS_TRY_STATUS(job.apply());
    } else if (!job.request.isDryRun) {
        FS_TRY(report.text, action == JobAction::kBackUp
                                ? backUpForClient(job)
                                : stopOrResume(job, action == JobAction::kStop));
    }
    return report;
}

JobReport reportOfFailure(std::uint64_t task, const Error& error)
{
    JobReport report = JobReport::failure(task, error);
    report.plan.isPartial = error.reason == ErrorReason::kNeedsPartial;
    return report;
}

}  // namespace

void addJobTaskCommand(CLI::App& cluster, int& exitCode)
{
    const auto folder = std::make_shared<TaskFolder>();
    CLI::App& command =
        *cluster.add_subcommand("task", "internal: a machine runs a client's change of the job");
    addOption(command, "--data DIR", folder->machineData, "data directory of this machine")
        ->required();
    addOption(command, "--id N", folder->task, "number of the task")->required();
    const auto jobData = std::make_shared<std::string>();
    addOption(command, "--job-data DIR", *jobData, "folder of the task's job");
    command.callback([folder, jobData, &exitCode] {
        const Result<JobReport> report = runJobTask(*folder, *jobData);
        const Status written =
            folder->write(report.ok() ? *report : reportOfFailure(folder->task, report.error()));
        const Status outcome = report.ok() ? written : report.error();
        exitCode = outcome.ok() ? 0 : reportError(outcome.error());
    });
}

}  // namespace foreshard
