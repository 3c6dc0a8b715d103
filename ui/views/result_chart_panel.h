#pragma once
// Results over event time or by label: one of their figures as bars, or all of them as a table.
#include "ui/bridge/result_rows.h"
#include "ui/theme/theme.h"

#include <QFrame>
#include <QStringList>

class QComboBox;
class QLabel;
class QStackedWidget;
class QTableView;

namespace foreshard::ui {

class EventTimeBars;
class LabelBars;
class TextRowsModel;

class ResultChartPanel final : public QFrame {
    Q_OBJECT

public:
    ResultChartPanel(const Theme& theme, QWidget* parent);

    // The figure that was chosen stays, if there is still one of its name.
    void setBars(const ResultBars& bars);
    // Draws their `overTime`, or else what can be made of the rows. False: nothing can.
    bool showRows(const ResultRows& rows);

private:
    void showBars(const ResultBars& bars, const QString& axis);
    void showChosen();
    void fillTable(QStringList titles);

    ResultBars bars_;
    QComboBox* series_;
    EventTimeBars* chart_;
    TextRowsModel* rows_;
    QTableView* table_;
    std::vector<std::string> labels_;  // of the bars; none: they are over time
    QString axis_;
    LabelBars* labelled_;
    QLabel* title_;
    QStackedWidget* kinds_;
};

}  // namespace foreshard::ui
