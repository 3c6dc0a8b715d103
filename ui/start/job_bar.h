#pragma once
// The row above a job that is stopped or changing: its state, progress or outcome, and the next
// step. Hidden while there is nothing to report.
#include "ui/start/job_actions.h"

#include <QToolBar>

class QLabel;
class QProgressBar;
class QPushButton;

namespace foreshard::ui {

class JobBar final : public QToolBar {
    Q_OBJECT

public:
    JobBar(const JobActions& actions, QWidget* parent);

    void showStatus(const JobStatus& status);

private:
    struct Content;

    Content contentOf(const JobStatus& status) const;
    Content contentOf(const JobSnapshot& job) const;

    const JobActions& actions_;
    // A task's id, or a number of restarts.
    std::uint64_t shownNews_ = 0;
    std::uint64_t dismissedNews_ = 0;
    std::vector<std::pair<JobAct, QPushButton*>> buttons_;
    QPushButton* dismiss_ = nullptr;
    QLabel* text_ = nullptr;
    QProgressBar* progress_ = nullptr;
};

}  // namespace foreshard::ui
