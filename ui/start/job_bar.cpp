#include "ui/start/job_bar.h"

#include "ui/start/form_parts.h"
#include "ui/start/job_texts.h"

#include <QBoxLayout>
#include <QProgressBar>

namespace foreshard::ui {

JobBar::JobBar(const JobActions& actions, QWidget* parent) : QToolBar(parent)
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
    QPushButton* resume = makeActionButton(actions.action(JobAct::kStart), content);
    resume->setProperty("role", QStringLiteral("primary"));
    row->addWidget(resume);
    row->addWidget(makeActionButton(actions.action(JobAct::kEdit), content));
    addWidget(content);
}

void JobBar::showStatus(const JobStatus& status)
{
    setVisible(status.entry.kind == ClusterKind::kJob ? status.state != JobState::kRunning
                                                      : status.state == JobState::kStopped);
    const bool failed = status.state == JobState::kFailed;
    showNote(*text_,
             failed ? tr("The job failed: %1").arg(jobMessage(status.error))
                    : tr("Job state: %1").arg(jobStateText(status)),
             failed);
    // A tool bar does not ask for the height that wrapped text needs.
    text_->setFixedHeight(text_->fontMetrics()
                              .boundingRect(QRect(0, 0, std::max(text_->width(), 400), 0),
                                            Qt::TextWordWrap, text_->text())
                              .height());
    progress_->setVisible(status.state == JobState::kReprocessing);
    progress_->setValue(status.percent);
}

}  // namespace foreshard::ui
