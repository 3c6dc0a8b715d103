#include "ui/start/job_actions.h"

#include "ui/bridge/engine_bridge.h"
#include "ui/bridge/partition_texts.h"
#include "ui/bridge/work_aside.h"
#include "ui/start/job_dialog.h"
#include "ui/start/job_texts.h"
#include "ui/widgets/change_dialog.h"

#include <QClipboard>
#include <QGuiApplication>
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

}  // namespace

JobActions::JobActions(JobContext context, Access access, QWidget* owner)
    : QObject(owner), context_(context), access_(std::move(access)), owner_(owner)
{
    access_.readOnly = access_.readOnly || context_.readOnly;
    const auto add = [this](JobAct act, const QString& text, const QString& onButton) {
        auto* one = actions_.at(static_cast<std::size_t>(act)) = new QAction(text, this);
        one->setIconText(onButton);
        one->setVisible(!access_.readOnly || act == JobAct::kCopy);
        connect(one, &QAction::triggered, this, [this, act] { report(perform(act)); });
    };
    add(JobAct::kNew, tr("New job from a file, Kafka or NATS\u2026"), tr("New job\u2026"));
    add(JobAct::kStart, tr("Start or resume the job"), {});
    add(JobAct::kStop, tr("Stop the job"), tr("Stop"));
    add(JobAct::kEdit, tr("Edit the job: source, aggregates, sinks\u2026"), tr("Edit\u2026"));
    add(JobAct::kDuplicate, tr("Duplicate the job\u2026"), tr("Duplicate\u2026"));
    add(JobAct::kCopy, tr("Copy the job as a command"), tr("Copy as command"));
    add(JobAct::kDelete, tr("Delete the job\u2026"), tr("Delete\u2026"));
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

void JobActions::setTarget(const JobStatus& target)
{
    target_ = target;
    const ClusterKind kind = target.entry.kind;
    const bool job = kind == ClusterKind::kJob;
    const bool directory = kind == ClusterKind::kOpen && target.state != JobState::kNew;
    const bool known = job || directory || kind == ClusterKind::kStream;
    action(JobAct::kStart)
        ->setIconText(target.state == JobState::kNew ? tr("Start") : tr("Resume"));
    action(JobAct::kStart)->setEnabled(known && !target.active() && !planning_);
    action(JobAct::kStop)
        ->setEnabled(engine_ != nullptr
                         ? engine_->takesCommands() && !isPartitioned(engine_->newest().get())
                         : job && target.active());
    action(JobAct::kEdit)->setEnabled(job || (known && !target.active()));
    action(JobAct::kDuplicate)->setEnabled(known);
    action(JobAct::kCopy)->setEnabled(job || directory);
    action(JobAct::kDelete)->setEnabled(job && !target.active());
}

Status JobActions::perform(JobAct act)
{
    if (access_.readOnly && act != JobAct::kCopy) return {};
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
    }
    return {};
}

void JobActions::openForm(const JobDraft& draft, bool ofTarget)
{
    auto* form = new JobDialog(context_.theme, context_.jobs, draft,
                               access_.guarded || draft.guarded, owner_);
    form->setAttribute(Qt::WA_DeleteOnClose);
    connect(form, &JobDialog::saved, this,
            [this, ofTarget, former = target_.entry](const SavedCluster& job, bool started) {
                if (ofTarget && former.kind != ClusterKind::kJob) forgetCluster(former);
                Q_EMIT saved(job);
                if (started) Q_EMIT opened(job);
            });
    form->open();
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
