#pragma once
// Results over event time: one of their figures as bars, or all of them as a table.
#include "ui/bridge/result_rows.h"
#include "ui/theme/theme.h"

#include <QFrame>
#include <QStringList>

class QComboBox;
class QTableView;

namespace foreshard::ui {

class EventTimeBars;
class TextRowsModel;

class ResultChartPanel final : public QFrame {
    Q_OBJECT

public:
    ResultChartPanel(const Theme& theme, QWidget* parent);

    // The figure that was chosen stays, if there is still one of its name.
    void setBars(const ResultBars& bars);

private:
    void showChosen();
    void fillTable(QStringList titles);

    ResultBars bars_;
    QComboBox* series_;
    EventTimeBars* chart_;
    TextRowsModel* rows_;
    QTableView* table_;
};

}  // namespace foreshard::ui
