#pragma once
// Creates a cluster: the form, the progress, and for several computers the join commands with
// their arrivals. Closing the dialog does not interrupt the creation.
#include "engine/common/model/status/snapshot.h"
#include "ui/bridge/saved_clusters.h"
#include "ui/theme/theme.h"
#include "ui/tree/new_cluster.h"

#include <QDialog>
#include <QTimer>

class QLabel;
class QListWidget;
class QPlainTextEdit;
class QProgressBar;

namespace foreshard::ui {

class NewClusterForm;

// No call waits.
struct NewClusterHost {
    std::function<Result<SavedCluster>(const NewCluster&)> create;
    std::function<LocalClusterStatus(const SavedCluster&)> status;
    // Null until the cluster is open and has responded.
    std::function<std::shared_ptr<const ClusterSnapshot>(const SavedCluster&)> snapshot;
};

class NewClusterDialog final : public QDialog {
    Q_OBJECT

public:
    NewClusterDialog(const Theme& theme, NewClusterHost host, const QString& name, QWidget* parent);

Q_SIGNALS:
    void started(const foreshard::ui::SavedCluster& cluster);
    void jobRequested(const foreshard::ui::SavedCluster& cluster);

private:
    enum class Step : std::uint8_t {
        kForm,
        kStarting,
        kJoining,
        kReady
    };

    QLayout* buildButtons();
    void showStep(Step step, const QString& text);
    void createCluster();
    void followStart();
    void followArrivals();

    NewClusterHost host_;
    NewClusterForm* form_;
    QLabel* note_;
    QProgressBar* progress_;
    QListWidget* arrivals_;
    QPlainTextEdit* command_;
    QPushButton* create_ = nullptr;
    QPushButton* copy_ = nullptr;
    QPushButton* write_ = nullptr;
    Step step_ = Step::kForm;
    SavedCluster cluster_;
    QString token_;
    QTimer timer_;
};

}  // namespace foreshard::ui
