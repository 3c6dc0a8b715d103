#pragma once
// DeployDialog takes one change of a cluster's job from its plan through the confirmation to its
// outcome. The cluster keeps the progress, so a lost connection only delays the dialog. It deletes
// itself, at the latest with the bridge.
#include "ui/deploy/cluster_job.h"

#include <QDeadlineTimer>
#include <QDialog>

class QCheckBox;
class QLabel;
class QPlainTextEdit;
class QProgressBar;
class QSpinBox;

namespace foreshard::ui {

class DeployDialog final : public QDialog {
    Q_OBJECT

public:
    // False: the user has cancelled.
    using Done = std::function<void(const Result<bool>&)>;

    // `command.fromVersion`: the version that the user has edited, or 0. With `done`, the caller
    // shows the errors.
    DeployDialog(EngineBridge& bridge, ManageJobCommand command, Done done, QWidget* parent);

    void reject() override;

private:
    enum class Step : std::uint8_t {
        kChecking,
        kReviewing,
        kRunning,
        kFailed,
        kEnded
    };

    void build();
    bool offersFromNow() const;
    void enter(Step step, const QString& text);
    void check();
    void poll();
    void review(const JobChangePlan& plan);
    void confirm();
    void follow();
    void reviewAsPartial(const std::string& loss);
    void refusePlan(const Error& error);
    void fail(const Error& error);
    void end(const Result<bool>& outcome);

    EngineBridge& bridge_;
    ManageJobCommand command_;
    std::uint32_t editedVersion_;
    Done done_;
    Step step_ = Step::kChecking;
    JobChangePlan plan_;
    bool isAsking_ = false;
    std::optional<std::uint64_t> sent_;  // the command's id; 0 while it is being sent
    QDeadlineTimer patience_;
    QTimer timer_;
    QSpinBox* partitions_ = nullptr;
    QCheckBox* fromNow_ = nullptr;
    QLabel* text_ = nullptr;
    QLabel* warning_ = nullptr;
    QPlainTextEdit* notes_ = nullptr;
    QProgressBar* progress_ = nullptr;
    QPushButton* confirm_ = nullptr;
    QPushButton* other_ = nullptr;  // cancels a running change, or retries without the savepoint
    QPushButton* close_ = nullptr;
};

}  // namespace foreshard::ui
