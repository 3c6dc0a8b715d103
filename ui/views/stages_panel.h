#pragma once
// The Operators page of a SQL job: a row for each stage, and the details and charts of one.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"

#include <QWidget>

class QLabel;
class QPushButton;
class QTableView;

namespace foreshard::ui {

class LoadChartsPanel;
class TextRowsModel;

class StagesPanel final : public QWidget {
    Q_OBJECT

public:
    StagesPanel(EngineBridge& bridge, const Theme& theme, QWidget* parent);

    void refresh();

Q_SIGNALS:
    void resultsWanted(const std::string& view);

private:
    QLayout* buildCharts(const Theme& theme);
    void showChosen();
    void drawCharts(std::size_t stage);

    EngineBridge& bridge_;
    TextRowsModel* rows_;
    QTableView* table_;
    QLabel* details_;
    QPushButton* results_;
    std::vector<LoadChartsPanel*> charts_;
    std::string view_;  // of the chosen stage
    WallMillis cursorMs_ = 0;
};

}  // namespace foreshard::ui
