#include "ui/start/job_actions.h"

#include "ui/bridge/engine_bridge.h"
#include "ui/bridge/partition_texts.h"
#include "ui/bridge/work_aside.h"
#include "ui/deploy/deploy_dialog.h"
#include "ui/deploy/deploy_texts.h"
#include "ui/deploy/job_panels.h"
#include "ui/deploy/versions_view.h"
#include "ui/start/job_texts.h"
#include "ui/widgets/change_dialog.h"

#include <QClipboard>
#include <QGuiApplication>
#include <QMainWindow>
#include <QMenu>

namespace foreshard::ui {
namespace {

JobDraft duplicateOf(JobDraft job)
{
    job.name = JobActions::tr("%1 copy").arg(QString::fromStdString(job.name)).toStdString();
    job.file.clear();
    for (std::string* own : {&job.data, &job.createdData, &job.listen})
        own->clear();
    return job;
}

bool onlyReads(JobAct act) { return act == JobAct::kCopy || act == JobAct::kVersions; }

JobAction clusterActionOf(JobAct act)
{
    if (act == JobAct::kStart) return JobAction::kResume;
    if (act == JobAct::kStop) return JobAction::kStop;
    if (act == JobAct::kRescale) return JobAction::kRescale;
    return act == JobAct::kBackUp ? JobAction::kBackUp : JobAction::kCancel;
}

void openForCluster(DeployDialog* dialog, const SavedCluster& cluster)
{
    dialog->setWindowTitle(QStringLiteral("%1: %2").arg(dialog->windowTitle(), titleOf(cluster)));
    dialog->open();
}

}  // namespace

JobActions::JobActions(JobContext context, Access access, QWidget* owner)
    : QObject(owner), context_(context), access_(std::move(access)), owner_(owner)
{
    access_.readOnly = access_.readOnly || context_.readOnly;
    const auto add = [this](JobAct act, const QString& text, const QString& onButton) {
        auto* one = actions_.at(static_cast<std::size_t>(act)) = new QAction(text, this);
        one->setIconText(onButton);
        one->setVisible(!access_.readOnly || onlyReads(act));
        connect(one, &QAction::triggered, this, [this, act] { report(perform(act)); });
    };
    add(JobAct::kNew, tr("New job from a file, Kafka or NATS\u2026"), tr("New job\u2026"));
    add(JobAct::kStart, tr("Start or resume the job"), {});
    add(JobAct::kStop, tr("Stop the job"), tr("Stop"));
    add(JobAct::kEdit, tr("Edit the job: source, aggregates, sinks\u2026"), tr("Edit\u2026"));
    action(JobAct::kEdit)->setObjectName(QStringLiteral("jobEdit"));
    add(JobAct::kVersions, tr("Versions and rollback"), {});
    add(JobAct::kRescale, tr("Repartition the job\u2026"), tr("Repartition\u2026"));
    add(JobAct::kBackUp, tr("Back up the job"), tr("Back up"));
    add(JobAct::kCancel, tr("Cancel the change of the job"), tr("Cancel the change"));
    add(JobAct::kDuplicate, tr("Duplicate the job\u2026"), tr("Duplicate\u2026"));
    add(JobAct::kCopy, tr("Copy the job as a command"), tr("Copy as command"));
    add(JobAct::kDelete, tr("Delete the job\u2026"), tr("Delete\u2026"));
    if (qobject_cast<QMainWindow*>(owner) != nullptr) {
        buttons_ = owner->findChild<JobButtons*>();
        versions_ = owner->findChild<VersionsView*>();
        if (auto* panel = owner->findChild<NoJobPanel*>()) panel->offer(action(JobAct::kEdit));
    }
    if (versions_ != nullptr) {
        connect(versions_, &VersionsView::editRequested, this, &JobActions::editVersion);
        connect(versions_, &VersionsView::rollBackRequested, this, &JobActions::rollBack);
    }
    setTarget({});
}

QMenu* JobActions::makeMenu() const
{
    auto* menu = new QMenu(tr("&Job"), owner_);
    for (QAction* one : actions_)
        menu->addAction(one);
    for (const JobAct first : {JobAct::kStart, JobAct::kDuplicate, JobAct::kDelete})
        menu->insertSeparator(action(first));
    return menu;
}

JobSnapshot JobActions::clusterJob() const
{
    return engine_ != nullptr ? clusterJobOf(*engine_) : JobSnapshot();
}

std::int64_t JobActions::msSinceTaskEnded() const
{
    return engine_->newest()->wallMs - engine_->newest()->job.task.endedMs;
}

void JobActions::setTarget(const JobStatus& target)
{
    const bool mayHaveStarted = target.state != target_.state || target.entry != target_.entry;
    target_ = target;
    const JobSnapshot job = clusterJob();
    const bool isCluster = job.phase != JobPhase::kUnmanaged;
    const bool isLocal = target.entry.kind == ClusterKind::kJob;
    isCluster ? enableForCluster(job) : enableForLocalJob();
    action(JobAct::kVersions)->setEnabled(versions_ != nullptr && (isLocal || job.version != 0));
    if (versions_ == nullptr || buttons_ == nullptr) return;
    if (isLocal && mayHaveStarted) followLocalVersions();
    if (!access_.readOnly)
        versions_->offerChanges(action(JobAct::kEdit)->isEnabled(),
                                isLocal ? !planning_ : action(JobAct::kRescale)->isEnabled());
    QList<QAction*> shown;
    // The job bar has the buttons of a local job that is not running.
    if (isCluster || (isLocal && target.state == JobState::kRunning))
        shown = {action(JobAct::kEdit), action(JobAct::kStop)};
    buttons_->showActions(shown);
}

void JobActions::enableForCluster(const JobSnapshot& job)
{
    const bool isBusy = job.task.state == JobTaskState::kRunning;
    if (std::exchange(wasBusy_, isBusy) && job.task.state == JobTaskState::kDone)
        Q_EMIT noted(jobTaskText(job.task), false);
    const bool isFree = engine_->takesCommands() && !isBusy;
    const bool hasJob = job.phase != JobPhase::kNoJob;
    action(JobAct::kStart)->setIconText(tr("Resume"));
    action(JobAct::kStop)->setText(tr("Pause the job"));
    action(JobAct::kStop)->setIconText(tr("Pause"));
    action(JobAct::kStart)->setEnabled(isFree && job.phase == JobPhase::kStopped);
    for (const JobAct act : {JobAct::kStop, JobAct::kRescale})
        action(act)->setEnabled(isFree && job.phase == JobPhase::kRunning);
    action(JobAct::kBackUp)->setEnabled(isFree && hasJob);
    action(JobAct::kEdit)
        ->setText(hasJob ? tr("Edit and deploy the job\u2026")
                         : tr("Write and deploy a job\u2026"));
    action(JobAct::kEdit)->setIconText(hasJob ? tr("Edit\u2026") : tr("Write a job\u2026"));
    action(JobAct::kEdit)->setEnabled(engine_->linkState() == LinkState::kConnected);
    action(JobAct::kCancel)
        ->setEnabled(engine_->takesCommands() && isBusy && createsVersion(job.task.action));
}

void JobActions::followLocalVersions()
{
    JobVersions all;
    for (LocalVersion& version : context_.jobs.versions(target_.entry.where))
        all.push_back(std::move(version.shown));
    versions_->setVersions(std::move(all));
}

void JobActions::enableForLocalJob()
{
    const JobStatus& target = target_;
    for (const JobAct act : {JobAct::kRescale, JobAct::kBackUp, JobAct::kCancel})
        action(act)->setEnabled(false);
    const ClusterKind kind = target.entry.kind;
    const bool job = kind == ClusterKind::kJob;
    const bool directory = kind == ClusterKind::kOpen && target.state != JobState::kNew;
    const bool known = job || directory || kind == ClusterKind::kStream;
    action(JobAct::kStart)
        ->setIconText(target.state == JobState::kNew ? tr("Start") : tr("Resume"));
    action(JobAct::kStart)->setEnabled(known && !target.active() && !planning_);
    action(JobAct::kStop)->setText(tr("Stop the job"));
    action(JobAct::kStop)->setIconText(tr("Stop"));
    action(JobAct::kStop)
        ->setEnabled(engine_ != nullptr ? engine_->newest() && engine_->takesCommands()
                                              && !isPartitioned(engine_->newest().get())
                                        : job && target.active());
    action(JobAct::kEdit)->setEnabled(job || (known && !target.active()));
    action(JobAct::kDuplicate)->setEnabled(known);
    action(JobAct::kCopy)->setEnabled(job || directory);
    action(JobAct::kDelete)->setEnabled(job && !target.active());
}

Status JobActions::perform(JobAct act)
{
    if (access_.readOnly && !onlyReads(act)) return {};
    if (act == JobAct::kVersions) {
        versions_->bringForward();
        return {};
    }
    if (act != JobAct::kNew && clusterJob().phase != JobPhase::kUnmanaged) {
        performOnCluster(act);
        return {};
    }
    if (act == JobAct::kStop && engine_ != nullptr) {
        engine_->send(StopCommand{}, {});
        return {};
    }
    JobDraft job;
    if (act != JobAct::kNew && act != JobAct::kDelete) {
        FS_TRY(job, context_.jobs.load(target_.entry));
    }
    switch (act) {
        case JobAct::kNew:
        case JobAct::kEdit:
            openForm(job, act == JobAct::kEdit);
            break;
        case JobAct::kStart:
            job.file.isEmpty() ? openForm(job, true) : resume(job);
            break;
        case JobAct::kStop:
            confirm(describeJobStop(titleOf(target_.entry)), job.guarded,
                    [this, file = job.file] { return context_.jobs.stop(file); });
            break;
        case JobAct::kDuplicate:
            openForm(duplicateOf(job), false);
            break;
        case JobAct::kCopy: {
            FS_TRY(const QString command, context_.jobs.command(job));
            QGuiApplication::clipboard()->setText(command);
            Q_EMIT noted(tr("The command is on the clipboard."), false);
            break;
        }
        case JobAct::kDelete:
            remove();
            break;
        case JobAct::kVersions:
        case JobAct::kRescale:
        case JobAct::kBackUp:
        case JobAct::kCancel:
            break;
    }
    return {};
}

void JobActions::performOnCluster(JobAct act)
{
    if (act == JobAct::kEdit) {
        return workAside(this, fetchJobVersions(*engine_), [this](const Result<JobVersions>& all) {
            if (!all.ok()) return report(all.error());
            editVersion(all->empty() ? JobVersion() : all->back());
        });
    }
    const ManageJobCommand command = newJobCommand(clusterActionOf(act));
    if (act == JobAct::kRescale)
        return openForCluster(new DeployDialog(*engine_, command, {}, owner_), target_.entry);
    const Change change = describeJobCommand(command);
    confirm(change, false, [this, command, title = change.title] {
        engine_->send(command, title, {.confirmed = true});
        return Status{};
    });
}

void JobActions::deploy(const JobDraft& draft, std::uint32_t edited, QWidget* over,
                        const std::function<void(const Result<bool>&)>& done)
{
    if (access_.readOnly)
        return done(Error{Errc::kReadOnly,
                          "not sent: the console is read-only: reopen it with changes allowed"});
    if (engine_ == nullptr || draft.query.empty() || !draft.sinks.empty())
        return done(Error{Errc::kUnsupported,
                          "only SQL can be deployed: write the query and its sinks as statements"});
    const ManageJobCommand command{.sql = draft.query, .fromVersion = edited};
    openForCluster(new DeployDialog(*engine_, command, done, over), target_.entry);
}

Result<JobDraft> JobActions::localVersion(std::uint32_t number) const
{
    for (const LocalVersion& version : context_.jobs.versions(target_.entry.where))
        if (version.shown.number == number) return version.draft;
    return Error{Errc::kNotFound, "the version was deleted: choose another one"};
}

void JobActions::editVersion(const JobVersion& version)
{
    if (clusterJob().phase == JobPhase::kUnmanaged) {
        const Result<JobDraft> draft = localVersion(version.number);
        return draft.ok() ? openForm(*draft, true) : report(draft.error());
    }
    if (version.number != 0 && version.sql.empty()) {
        Q_EMIT noted(tr("This job is defined by flags. Change it with foreshard cluster settings."),
                     true);
        return;
    }
    openForm({.name = titleOf(target_.entry).toStdString(), .query = version.sql}, true);
}

void JobActions::rollBack(std::uint32_t number)
{
    const ManageJobCommand command{.action = JobAction::kRollBack, .version = number};
    if (clusterJob().phase != JobPhase::kUnmanaged)
        return openForCluster(new DeployDialog(*engine_, command, {}, owner_), target_.entry);
    const Result<JobDraft> draft = localVersion(number);
    if (!draft.ok()) return report(draft.error());
    planning_ = true;
    const auto planned = [this, command, job = *draft](const Result<JobPlan>& plan) {
        planning_ = false;
        if (!plan.ok()) return report(plan.error());
        Change change = describeJobCommand(command, {.isPartial = plan->partial});
        change.cost = jobPlanText(*plan);
        confirm(change, job.guarded, [this, job, plan]() -> Status {
            FS_TRY_STATUS(context_.jobs.save(job));
            return context_.jobs.start(job.file, *plan);
        });
    };
    workAside(this, context_.jobs.plan(*draft, false), planned);
}

void JobActions::openForm(const JobDraft& draft, bool ofTarget)
{
    Q_EMIT editRequested(draft, ofTarget ? std::optional(target_.entry) : std::nullopt);
    QAction* const edit = action(JobAct::kEdit);
    if (const int line = edit->property("line").toInt(); line > 0) Q_EMIT lineRequested(line);
    edit->setProperty("line", 0);
}

// The file may have been edited since the last run, so the start may need reprocessing.
void JobActions::resume(const JobDraft& job)
{
    planning_ = true;
    setTarget(target_);
    workAside(this, context_.jobs.plan(job, false),
              [this, job, kind = target_.entry.kind](const Result<JobPlan>& plan) {
                  planning_ = false;
                  if (!plan.ok()) return report(plan.error());
                  confirm(describeJobStart(job, *plan, false), job.guarded,
                          [this, job, kind, plan]() -> Status {
                              FS_TRY_STATUS(context_.jobs.start(job.file, *plan));
                              if (kind != ClusterKind::kJob)
                                  Q_EMIT opened({ClusterKind::kJob, job.file});
                              return {};
                          });
              });
}

// A file that cannot be read can be deleted too.
void JobActions::remove()
{
    const SavedCluster entry = target_.entry;
    const Result<JobDraft> job = context_.jobs.load(entry);
    confirm(describeJobDeletion(job.ok() ? *job : JobDraft{.name = entry.name.toStdString()}), true,
            [this, entry]() -> Status {
                FS_TRY_STATUS(context_.jobs.remove(entry.where));
                Q_EMIT deleted();
                return {};
            });
}

void JobActions::confirm(const Change& change, bool guarded, const std::function<Status()>& apply)
{
    Access access = access_;
    access.guarded = access.guarded || guarded;
    confirmChange(owner_, access, change, [this, apply] { report(apply()); });
}

void JobActions::report(const Status& status)
{
    if (status.ok()) return;
    const std::string& message = status.error().message;
    const bool shown = target_.state == JobState::kFailed && target_.error.ends_with(message);
    Q_EMIT noted(
        shown ? tr("Fix the error shown above, then try again.") : jobMessage(status.error()),
        true);
}

}  // namespace foreshard::ui
