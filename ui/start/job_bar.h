#pragma once
// The row above a job that is not running: its state or error, the progress of reprocessing, and
// Resume. Hidden while the job runs.
#include "ui/start/job_actions.h"

#include <QToolBar>

class QLabel;
class QProgressBar;

namespace foreshard::ui {

class JobBar final : public QToolBar {
    Q_OBJECT

public:
    JobBar(const JobActions& actions, QWidget* parent);

    void showStatus(const JobStatus& status);

private:
    QLabel* text_ = nullptr;
    QProgressBar* progress_ = nullptr;
};

}  // namespace foreshard::ui
