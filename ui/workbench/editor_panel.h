#pragma once
// The tabs in which a job and ad hoc queries are written. The panel checks the job as it is typed,
// and decides which query the output panel runs.
#include "ui/bridge/commands/change_gate.h"
#include "ui/theme/theme.h"
#include "ui/workbench/sql_service.h"

#include <QTimer>
#include <QWidget>

class QComboBox;
class QLabel;
class QPushButton;
class QTabWidget;

namespace foreshard::ui {

class FlagPanel;
class OutputPanel;
class SqlEditor;

class EditorPanel final : public QWidget {
    Q_OBJECT

public:
    struct Parts {
        const Theme& theme;
        std::shared_ptr<const SqlService> sql;
        FlagPanel* flags = nullptr;  // these two become tabs
        QWidget* settings = nullptr;
        OutputPanel& output;
        std::function<JobDraft()> draft;
        std::function<AskEngine()> runningJob;
        // Nothing unless a cluster is chosen.
        std::function<std::optional<Access>()> clusterAccess;
    };
    enum class Check : std::uint8_t {
        kPending,
        kInvalid,
        kHasUnknownServers,
        kValid
    };

    EditorPanel(Parts parts, QWidget* parent);
    ~EditorPanel() override { loaded_.request_stop(); }

    // Nothing: flags define the job.
    void load(const std::optional<QString>& text);
    SqlEditor& job() const { return *job_; }
    SqlEditor& scratch() const { return *scratch_; }
    Check check() const { return check_; }
    // False while the output is that of another query.
    bool showsJob() const { return !adHoc_; }
    // The text is still that of a new job.
    bool isBlank() const;

    void declare(WantedTable request);
    void showView(const QString& name, bool ofRunningJob);
    // Checks the job again, and repeats the query that is shown.
    void refresh();
    // `line` and `column` are those of the text with absolute paths.
    void showProblem(SqlProblem problem, SqlEditor* in);

Q_SIGNALS:
    void checkChanged();

private:
    struct AdHoc {
        QString select;  // at its position in the editor
        SqlEditor* editor = nullptr;
        QString title;
        bool onViews = false;
        bool runsOnce = false;  // because the statements may change the cluster
    };

    QLayout* buildNotes();
    void showButtons();
    void connectOutput();
    void followEdit();
    void checkJob();
    void showCheck(const PreparedQuery& prepared, bool hasOutput, const QString& table);
    void runStatement();
    void runAdHoc();
    void runOnCluster(const QString& statements);
    void openForm();
    void addStatements(const QString& statements, bool isTable);
    bool usesFlags() const;
    // The job as SQL with absolute paths; for any thread.
    std::function<Result<std::string>()> jobText() const;

    Parts parts_;
    QTabWidget* tabs_;
    SqlEditor* job_ = nullptr;
    SqlEditor* scratch_ = nullptr;
    QComboBox* over_ = nullptr;
    QPushButton* build_ = nullptr;
    QPushButton* run_ = nullptr;
    QLabel* news_ = nullptr;
    QLabel* error_ = nullptr;
    QPushButton* goToError_ = nullptr;
    QString typed_;
    Check check_ = Check::kPending;
    bool checking_ = false;
    std::uint64_t edits_ = 0;
    std::uint64_t adHocRuns_ = 0;
    std::optional<AdHoc> adHoc_;
    ServerNames allowed_;
    std::set<std::string> declaring_;
    std::stop_source loaded_;  // stops the work for the previous job
    QTimer typing_;
};

}  // namespace foreshard::ui
