#include "ui/start/job_bar.h"

#include "ui/deploy/deploy_texts.h"
#include "ui/start/form_parts.h"
#include "ui/start/job_texts.h"

#include <QBoxLayout>
#include <QProgressBar>

namespace foreshard::ui {
namespace {

// How long a failure or the place of a backup is shown.
constexpr std::int64_t kImportantOutcomeMs = 3'600'000;

}  // namespace

struct JobBar::Content {
    QString text = {};  // empty: the bar is hidden
    bool failed = false;
    QList<JobAct> buttons = {};
    std::uint64_t news = 0;  // not 0: the text can be dismissed
};

JobBar::JobBar(const JobActions& actions, QWidget* parent) : QToolBar(parent), actions_(actions)
{
    setObjectName(QStringLiteral("jobBar"));
    setMovable(false);
    toggleViewAction()->setVisible(false);
    auto* content = new QWidget(this);
    content->setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Preferred);
    auto* row = new QHBoxLayout(content);
    row->setContentsMargins(0, 0, 0, 0);
    row->addWidget(text_ = makeNote(tr("Job state"), content), 3);
    row->addWidget(progress_ = new QProgressBar(content), 1);
    progress_->setAccessibleName(tr("Progress of reprocessing"));
    progress_->setTextVisible(false);
    for (const JobAct act : {JobAct::kStart, JobAct::kEdit, JobAct::kCancel}) {
        buttons_.emplace_back(act, makeActionButton(actions.action(act), content));
        row->addWidget(buttons_.back().second);
    }
    buttons_.front().second->setProperty("role", QStringLiteral("primary"));
    row->addWidget(dismiss_ = makeFormButton(tr("Dismiss"), content));
    connect(dismiss_, &QPushButton::clicked, this, [this] { dismissedNews_ = shownNews_; });
    addWidget(content);
}

JobBar::Content JobBar::contentOf(const JobStatus& status) const
{
    const auto restarts = static_cast<std::uint64_t>(status.restarts);
    if (restarts > 0 && status.state == JobState::kStarting)
        return {tr("The engine was killed, and is being restarted."), true};
    if (restarts > dismissedNews_ && status.state == JobState::kRunning)
        return {.text = tr("The engine was killed, and was restarted automatically. Restarts: %1")
                            .arg(restarts),
                .news = restarts};
    if (status.entry.kind == ClusterKind::kJob ? status.state == JobState::kRunning
                                               : status.state != JobState::kStopped)
        return {};
    const bool failed = status.state == JobState::kFailed;
    return {failed ? tr("The job failed: %1").arg(jobMessage(status.error))
                   : tr("Job state: %1").arg(jobStateText(status)),
            failed,
            {JobAct::kStart, JobAct::kEdit}};
}

JobBar::Content JobBar::contentOf(const JobSnapshot& job) const
{
    const JobTask& task = job.task;
    Content content{jobTaskText(task), task.state == JobTaskState::kFailed};
    if (task.state == JobTaskState::kRunning) {
        if (createsVersion(task.action)) content.buttons = {JobAct::kCancel};
        return content;
    }
    const bool isStopped = job.phase == JobPhase::kStopped;
    if (isStopped) content.buttons = {JobAct::kStart};
    const bool isImportant = content.failed || task.action == JobAction::kBackUp;
    if (task.id != dismissedNews_ && isImportant
        && actions_.msSinceTaskEnded() < kImportantOutcomeMs)
        content.news = task.id;
    else
        content.text = isStopped ? tr("The job is paused, and reads no input.") : QString();
    content.failed = content.failed && content.news != 0;
    return content;
}

void JobBar::showStatus(const JobStatus& status)
{
    const JobSnapshot job = actions_.clusterJob();
    const Content content = job.phase == JobPhase::kUnmanaged ? contentOf(status) : contentOf(job);
    setVisible(!content.text.isEmpty());
    showNote(*text_, content.text, content.failed);
    for (const auto& [act, button] : buttons_)
        button->setVisible(content.buttons.contains(act) && actions_.action(act)->isVisible());
    shownNews_ = content.news;
    dismiss_->setVisible(shownNews_ != 0);
    // A tool bar does not ask for the height that wrapped text needs.
    text_->setFixedHeight(text_->fontMetrics()
                              .boundingRect(QRect(0, 0, std::max(text_->width(), 400), 0),
                                            Qt::TextWordWrap, text_->text())
                              .height());
    const bool isBusy = job.task.state == JobTaskState::kRunning;
    progress_->setVisible(isBusy || status.state == JobState::kReprocessing);
    progress_->setMaximum(isBusy ? 0 : 100);
    progress_->setValue(status.percent);
}

}  // namespace foreshard::ui
