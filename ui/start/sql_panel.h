#pragma once
// A job's SQL, beside its plan and its results on the first rows.
#include "ui/start/job_service.h"
#include "ui/theme/theme.h"

#include <QSplitter>
#include <QTimer>

class QComboBox;
class QLabel;
class QPlainTextEdit;
class QPushButton;
class QTableView;

namespace foreshard::ui {

class SqlEditor;
class TextRowsModel;

class SqlPanel final : public QSplitter {
    Q_OBJECT

public:
    // `theme` and `jobs` outlive the panel.
    SqlPanel(const Theme& theme, JobService& jobs, const JobDraft& draft, QWidget* parent);

    // Declares a table for a file, and selects from it if there is no other statement.
    void addTable(const QString& path);
    // The job with these statements in place of its sources and processing.
    JobDraft appliedTo(JobDraft job) const;
    // False from a change until the statements have compiled.
    bool ready() const { return ready_; }
    bool hasLateRows() const { return trial_.late > 0; }
    // Of the first view or sink table; may be empty.
    QString firstOutput() const;
    // In the order of the Tab key.
    QWidgetList sections() const;

Q_SIGNALS:
    void changed();
    void tried();

private:
    QWidget* buildEditor(const Theme& theme);
    QWidget* buildPreview(const Theme& theme);
    QWidget* buildPlan(const Theme& theme);
    void readFile(const QString& path, const QString& folder);
    void followText();
    void tryOut();
    void showError(const SqlError& error);
    void showTrial(const SqlTrial& trial);
    void showOutput();

    JobService& jobs_;
    SqlEditor* editor_ = nullptr;
    QLabel* error_ = nullptr;
    QPushButton* goToError_ = nullptr;
    QComboBox* outputs_ = nullptr;
    QPushButton* readServers_ = nullptr;
    QLabel* summary_ = nullptr;
    TextRowsModel* rows_ = nullptr;
    QTableView* table_ = nullptr;
    QPlainTextEdit* plan_ = nullptr;
    QTimer typing_;
    QString given_;        // the text at the start
    QString current_;      // the text at the last change
    SqlTrial trial_;       // the last one without an error
    bool trying_ = false;  // one at a time
    bool serversWanted_ = false;
    bool ready_ = false;
};

}  // namespace foreshard::ui
