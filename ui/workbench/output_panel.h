#pragma once
// Runs one query at a time while it is visible, and shows its rows, a chart and its plan.
#include "ui/theme/theme.h"
#include "ui/workbench/sql_service.h"

#include <QTimer>
#include <QWidget>

class QComboBox;
class QLabel;
class QPlainTextEdit;
class QPushButton;
class QTabWidget;
class QTableView;

namespace foreshard::ui {

class ResultChartPanel;
class TextRowsModel;

class OutputPanel final : public QWidget {
    Q_OBJECT

public:
    OutputPanel(const Theme& theme, QWidget* parent);

    // REQUIRES: the query has no problem.
    void start(const QString& title, const PreparedQuery& prepared);
    // Ends the query. Its rows stay, greyed out, unless `clears`.
    void stop(const QString& reason, bool clears);
    // Whether the job will wait for more input, so that its last windows can stay open.
    void setWaitsAtEnd(bool waits);
    const QueryRows& rows() const { return rows_; }

Q_SIGNALS:
    void serversAllowed(const foreshard::ui::ServerNames& servers);
    void delaysWanted();
    void idleWanted();

private:
    struct Buttons {
        QPushButton* allow = nullptr;
        QPushButton* more = nullptr;
        QPushButton* delay = nullptr;
        QPushButton* idle = nullptr;
    };

    QLayout* buildSummary();
    void advance();
    void take(const QueryRows& rows);
    const QueryRows::Output& chosenOutput() const;
    void showRows();
    void showSummary();

    QTabWidget* tabs_;
    QLabel* title_ = nullptr;
    QComboBox* outputs_ = nullptr;
    QLabel* summary_ = nullptr;
    Buttons buttons_;
    TextRowsModel* model_;
    QTableView* table_ = nullptr;
    ResultChartPanel* chart_ = nullptr;
    QPlainTextEdit* plan_ = nullptr;
    QStringList headers_;
    std::shared_ptr<LiveQuery> query_;
    ServerNames unknown_;
    QueryRows rows_;
    std::uint64_t rowsMax_ = 0;
    bool waitsAtEnd_ = true;
    QTimer pause_;
};

}  // namespace foreshard::ui
