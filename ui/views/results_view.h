#pragma once
// The Results page: what an operator has made of the stream, key by key and over event time,
// searchable, with the highest of any column first, and as it was at the moment that all views
// show. Read on another thread, and again whenever the job has changed them.
#include "engine/common/model/inquiry.h"
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"

#include <QDeadlineTimer>
#include <QWidget>

#include <optional>

class QCheckBox;
class QComboBox;
class QLabel;
class QLineEdit;
class QPushButton;
class QStackedWidget;
class QTableView;

namespace foreshard::ui {

class ResultChartPanel;
struct ResultTexts;
class ShareDelegate;
class TextRowsModel;

class ResultsView final : public QWidget {
    Q_OBJECT

public:
    ResultsView(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

    void search(const QString& words);
    void showOperator(const std::string& name);
    // Every row of the shown operator and moment, unfiltered and not rounded.
    void exportAll(const QString& path);
    // What the table shows.
    const ResultQuestion& question() const { return question_; }

Q_SIGNALS:
    void keyWanted(const foreshard::Bytes& key);  // where are its records?
    void traceWanted(const foreshard::Inquiry& row);

protected:
    void showEvent(QShowEvent* event) override;

private:
    QWidget* buildQuestion();
    QWidget* buildStatus();
    void followInsight();
    void traceRow(int row);
    bool showsViews() const;
    void sortBy(int column);
    void read();
    void ask();
    void showRows(const ResultRows& rows);
    void showOperators(const ResultRows& answer);
    void addShares(const ResultRows& answer, ResultTexts& texts);
    void say(const QString& text);
    std::optional<Offset> shownOffset() const;

    EngineBridge& bridge_;
    ResultQuestion question_;
    ResultRows shown_;
    TextRowsModel* rows_;
    std::string operator_;  // the name of the one that is asked for
    QComboBox* operators_ = nullptr;
    ResultChartPanel* chart_ = nullptr;
    QLineEdit* words_ = nullptr;
    QLineEdit* where_ = nullptr;
    QCheckBox* open_ = nullptr;
    QPushButton* trace_ = nullptr;
    QLabel* state_ = nullptr;
    QTableView* table_ = nullptr;
    ShareDelegate* shares_ = nullptr;
    QStackedWidget* pages_ = nullptr;  // why there are none, or the table
    int columns_ = 0;                  // of the answer; the table may have one more, to compare
    int by_ = -1;                      // the column whose highest come first; -1: as they are
    std::uint64_t asked_ = 0;          // grows: only the newest answer counts
    struct {
        QDeadlineTimer due{QDeadlineTimer::Forever};
        std::optional<std::uint64_t> progress;  // of the job at the last successful read
    } refresh_;
};

}  // namespace foreshard::ui
