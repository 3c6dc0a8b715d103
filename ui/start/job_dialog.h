#pragma once
// The form that creates or edits a job. It is accepted once the job has been checked and saved.
#include "ui/bridge/change_gate.h"
#include "ui/start/connector_row.h"
#include "ui/start/job_service.h"
#include "ui/theme/theme.h"

#include <QDialog>
#include <QTimer>

class QCheckBox;
class QFormLayout;
class QTabBar;

namespace foreshard::ui {

class JobPreview;
class SqlPanel;

class JobDialog final : public QDialog {
    Q_OBJECT

public:
    // `guarded`: saving needs a confirmation. `theme` and `jobs` outlive the dialog.
    JobDialog(const Theme& theme, JobService& jobs, JobDraft draft, bool guarded, QWidget* parent);

    JobDraft draft() const;

Q_SIGNALS:
    void saved(const foreshard::ui::SavedCluster& job, bool started);

private:
    QLayout* buildIdentity();
    void followLanguage(const Theme& theme, QFormLayout& above);
    bool usesSql() const;
    QLayout* buildRunning();
    QLayout* buildButtons();
    QWidget* buildConnectors(ConnectorRole role, const std::vector<std::string>& uris);
    void addConnector(QWidget* list, ConnectorRole role, const std::string& uri);
    ConnectorRow& firstSource() const;
    void followSource(ConnectorRow& row, const FileForm& form);
    void testSource(ConnectorRow& row);
    void testSink(ConnectorRow& row);
    void followChange();
    void allowSaving();
    // Calls `then`, unless the job is invalid or changes meanwhile.
    void checkPlan(const std::function<void(JobPlan)>& then);
    void submit(bool starts);
    Status store(std::optional<JobPlan> start);

    JobService& jobs_;
    JobDraft given_;
    bool guarded_;
    bool active_;
    QLineEdit* name_ = nullptr;
    QLineEdit* data_ = nullptr;
    QWidget* sources_ = nullptr;
    JobPreview* preview_ = nullptr;
    QTabBar* language_ = nullptr;
    SqlPanel* sql_ = nullptr;  // made when it is first shown
    QWidget* sinks_ = nullptr;
    QComboBox* place_ = nullptr;
    QComboBox* end_ = nullptr;
    QComboBox* rate_ = nullptr;
    QCheckBox* guard_ = nullptr;
    QCheckBox* reprocess_ = nullptr;
    QLabel* verdict_ = nullptr;
    QList<QPushButton*> saves_;
    QTimer planning_;
    int pending_ = 0;  // previews and checks that saving waits for
};

}  // namespace foreshard::ui
