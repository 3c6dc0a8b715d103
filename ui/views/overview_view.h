#pragma once
// The first page: the job as a graph, its throughput and lag, the forecast, alerts and recent
// records. Qt thread only.
#include "ui/bridge/engine_bridge.h"
#include "ui/bridge/health/alert_watch.h"
#include "ui/theme/theme.h"

#include <QScrollArea>
#include <QTabWidget>

namespace foreshard::ui {

class AlertsPanel;
class DiagnosisBanner;
class ForecastSummary;
class JobGraph;
class LoadChartsPanel;
class PipelineGraph;

class OverviewView final : public QScrollArea {
    Q_OBJECT

public:
    OverviewView(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

    // Borrows the window's alerts.
    void watch(const AlertWatch& alerts);
    // A detail takes the place of everything below the graph. A negative index closes it.
    void addDetail(QWidget* view, const QString& title) { details_->addTab(view, title); }
    void showDetail(int index);
    const QTabWidget& details() const { return *details_; }

Q_SIGNALS:
    void jumpWanted(const foreshard::ui::Target& target);
    void cardChosen(const QString& title);  // after its jump

protected:
    void showEvent(QShowEvent* event) override;

private:
    LoadChartsPanel* addChart(const Theme& theme, const QString& title);
    QTabWidget* buildDetails();
    void refresh();
    void showGraph();
    void readStoredOperators();
    void drawCharts();

    EngineBridge& bridge_;
    const AlertWatch* watch_ = nullptr;
    DiagnosisBanner* banner_ = nullptr;
    JobGraph* graph_ = nullptr;
    PipelineGraph* pipeline_ = nullptr;  // shown instead for a SQL job
    QWidget* summary_ = nullptr;
    QTabWidget* details_ = nullptr;
    LoadChartsPanel* rate_ = nullptr;
    LoadChartsPanel* lag_ = nullptr;
    ForecastSummary* forecast_ = nullptr;
    AlertsPanel* alerts_ = nullptr;
    WallMillis cursorMs_ = 0;
    // The snapshot of a stopped job has no operators: they are read from its checkpoints.
    std::vector<OperatorSnapshot> storedOperators_;
    WallMillis storedMs_ = 0;
};

}  // namespace foreshard::ui
