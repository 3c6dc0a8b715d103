#pragma once
// The Operators page: how far each operator has come in event time, what it holds, and which
// records it has not counted. Where no engine says so, that is worked out from the data directory,
// on another thread.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"
#include "ui/views/chart_turn.h"

#include <QDeadlineTimer>
#include <QWidget>

#include <array>
#include <string>
#include <vector>

class QLabel;
class QStackedWidget;
class QTableView;

namespace foreshard::ui {

class FigureList;
class LoadChartsPanel;
class ResultChartPanel;
class StagesPanel;
class TextRowsModel;

class OperatorsView final : public QWidget {
    Q_OBJECT

public:
    OperatorsView(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

Q_SIGNALS:
    void resultsWanted(const std::string& name);

protected:
    void showEvent(QShowEvent* event) override;

private:
    QWidget* buildPage(const Theme& theme);
    QWidget* buildCharts(const Theme& theme, QWidget* page);
    bool fromFiles() const;
    QString whyNone() const;
    void choose(int row);
    void refresh();
    void showStages();
    void readFiles();
    void showTable();
    void showChosen(const ClusterSnapshot& snapshot);
    void drawCharts();
    void drawLines();

    EngineBridge& bridge_;
    const Theme& theme_;
    StagesPanel* stages_ = nullptr;  // made for the first SQL job
    ChartTurn turn_{bridge_, [this] { drawLines(); }};
    std::vector<OperatorSnapshot> operators_;  // that are shown
    std::size_t chosen_ = 0;
    WallMillis cursorMs_ = 0;
    struct {
        ResultRows results;
        QString problem;
        std::optional<std::uint64_t> seq;  // of the picture that they were read for
        std::size_t member = 0;
        bool busy = false;
        QDeadlineTimer rest;
    } files_;
    QStackedWidget* pages_ = nullptr;
    QLabel* none_ = nullptr;
    TextRowsModel* rows_ = nullptr;
    QTableView* table_ = nullptr;
    FigureList* operator_ = nullptr;
    FigureList* stream_ = nullptr;
    QLabel* late_ = nullptr;
    QStackedWidget* below_ = nullptr;  // charts, results, or why there is neither
    std::array<LoadChartsPanel*, 4> charts_{};
    ResultChartPanel* results_ = nullptr;
};

}  // namespace foreshard::ui
