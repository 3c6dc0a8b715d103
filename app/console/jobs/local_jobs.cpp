#include "app/console/jobs/local_jobs.h"

#include "app/console/jobs/job_checks.h"
#include "app/console/jobs/job_directory.h"
#include "app/console/jobs/job_secrets.h"
#include "app/console/jobs/job_text.h"
#include "app/console/jobs/job_versions.h"
#include "engine/common/env/zmq/endpoint_probe.h"
#include "engine/common/model/job/job.h"
#include "engine/connectors/drivers/sources.h"

#include <QDeadlineTimer>
#include <QFileInfo>

#include <thread>

namespace foreshard {
namespace {

ui::JobDraft draftOfStream(const ui::SavedCluster& entry)
{
    const ui::StreamWords words = ui::streamOf(entry.where);
    return {.name = ui::titleOf(entry).toStdString(),
            .sources = {words.source.toStdString()},
            .pattern = words.pattern.toStdString(),
            .dialect = words.dialect,
            .job = words.job,
            .value = words.value.toStdString(),
            .rate = words.rate.toStdString(),
            .background = false,
            .guarded = entry.mode != ui::ClusterMode::kFree};
}

}  // namespace

LocalJobs::LocalJobs(Options options) : options_(std::move(options)), store_(options_.root)
{
    QObject::connect(&timer_, &QTimer::timeout, &timer_, [this] {
        for (auto& [file, runner] : runners_)
            runner.advance();
    });
    timer_.start(100);
}

JobRunner& LocalJobs::runnerOf(const QString& file)
{
    return runners_.try_emplace(file, options_.program).first->second;
}

std::vector<ui::JobStatus> LocalJobs::jobs()
{
    std::vector<ui::JobStatus> all;
    for (const QString& file : store_.files())
        all.push_back(status({ui::ClusterKind::kJob, file}));
    return all;
}

ui::JobStatus LocalJobs::status(const ui::SavedCluster& entry)
{
    if (entry.kind != ui::ClusterKind::kJob) {
        ui::JobStatus status;
        if (entry.kind == ui::ClusterKind::kOpen)
            status = directoryStatus(entry.where.toStdString());
        status.entry = entry;
        return status;
    }
    const Result<ui::JobDraft> job = readJobFile(entry.where);
    if (!job.ok())
        return {.entry = {entry.kind, entry.where, QFileInfo(entry.where).completeBaseName()},
                .state = ui::JobState::kFailed,
                .error = job.error().message};
    ui::JobStatus status = runnerOf(entry.where).status(*job);
    status.entry = {entry.kind, entry.where, QString::fromStdString(job->name),
                    job->guarded ? ui::ClusterMode::kGuarded : ui::ClusterMode::kFree};
    if (job->usesSql()) status.source = job->sqlFile.empty() ? "SQL" : job->sqlFile;
    if (!job->sources.empty())
        status.source = withoutSecrets(splitName(job->sources.front()).second);
    return status;
}

Result<ui::JobDraft> LocalJobs::load(const ui::SavedCluster& entry)
{
    if (entry.kind == ui::ClusterKind::kStream) return draftOfStream(entry);
    if (entry.kind == ui::ClusterKind::kJob) {
        FS_TRY(ui::JobDraft job, readJobFile(entry.where));
        if (!store_.ownsData(job)) job.createdData.clear();
        return job;
    }
    for (const ui::JobStatus& job : jobs())
        if (isSamePlace(job.data, entry.where.toStdString())) return load(job.entry);
    return draftOfDirectory(entry.where.toStdString());
}

std::string LocalJobs::unusedDataDirectory(const std::string& name)
{
    return store_.unusedDataDirectory(name);
}

ui::Work<bool> LocalJobs::testSink(const ui::JobDraft& draft, const std::string& sink)
{
    return [draft, sink](const WorkWatch&) -> Result<bool> {
        FS_TRY_STATUS(testSinkConnection(draft, sink));
        return true;
    };
}

ui::Work<ui::JobPlan> LocalJobs::plan(const ui::JobDraft& draft, bool reprocess)
{
    return [store = store_, program = options_.program, draft,
            reprocess](const WorkWatch&) -> Result<ui::JobPlan> {
        FS_TRY_STATUS(store.check(draft));
        return planJob(program, draft, reprocess);
    };
}

Result<QString> LocalJobs::command(const ui::JobDraft& draft)
{
    FS_TRY_STATUS(checkHasNoSecrets(draft));
    return formatCommand(draft);
}

std::vector<ui::LocalVersion> LocalJobs::versions(const QString& file)
{
    const Result<ui::JobDraft> job = load({ui::ClusterKind::kJob, file});
    return job.ok() ? readJobVersions(*job) : std::vector<ui::LocalVersion>();
}

Result<ui::SavedCluster> LocalJobs::save(const ui::JobDraft& draft)
{
    const ui::JobStatus before = status({ui::ClusterKind::kJob, draft.file});
    if (before.data != draft.data && (before.active() || directoryStatus(draft.data).active()))
        return Error{Errc::kBusy,
                     "an engine is running on the old or the new data directory: stop it first"};
    FS_TRY(const QString file, store_.save(draft));
    return status({ui::ClusterKind::kJob, file}).entry;
}

Status LocalJobs::start(const QString& file, ui::JobPlan plan)
{
    FS_TRY(const ui::JobDraft job, readJobFile(file));
    FS_TRY_STATUS(checkSavedJobHasNoSecrets(job));  // the log repeats the settings
    FS_TRY_STATUS(store_.addVersion(job));
    return runnerOf(file).start(job, plan);
}

Status LocalJobs::stop(const QString& file)
{
    FS_TRY(const ui::JobDraft job, readJobFile(file));
    return runnerOf(file).stop(job);
}

Status LocalJobs::remove(const QString& file)
{
    if (status({ui::ClusterKind::kJob, file}).active())
        return Error{Errc::kBusy, "the job is running: stop it first"};
    if (!readJobFile(file).ok() && listenerAt(defaultEndpointOf(file)) != Listener::kNobody)
        return Error{
            Errc::kBusy,
            "the job is running, but its file is damaged: correct the file, then stop the job"};
    return store_.remove(file);
}

QStringList LocalJobs::runningInConsole() const
{
    QStringList names;
    for (const auto& [file, runner] : runners_)
        if (runner.runsInConsole()) names << QString::fromStdString(runner.job().name);
    return names;
}

bool LocalJobs::shutDown()
{
    const QDeadlineTimer patience(60s);
    bool clean = true;
    for (auto& [file, runner] : runners_) {
        while (!runner.release() && !patience.hasExpired())
            std::this_thread::sleep_for(20ms);
        clean = clean && !runner.hasUsedConsole();
    }
    return clean;
}

}  // namespace foreshard
