#pragma once
// The Forecast page: what load comes next, what the engine does about it, and what that has saved.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"

#include <QWidget>

class QLabel;
class QTabWidget;

namespace foreshard::ui {

class CardList;
class ForecastChartPanel;
class OutlookList;
class ProposalPanel;

class ForecastView final : public QWidget {
    Q_OBJECT
public:
    explicit ForecastView(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

    QAction* rehearseAction() const;
    QAction* editAction() const;  // null: read-only
    void showProposals();

Q_SIGNALS:
    void editRequested(const foreshard::ProposalSnapshot& proposal);

protected:
    void showEvent(QShowEvent* event) override;

private:
    QWidget* buildHeadline();
    // In the demo, the story comes before the page of the job.
    QWidget* withDemoStory(QWidget* job);
    // The snapshot that the forecast starts from. Null unless a job is running.
    SnapshotPtr origin() const;
    void refresh();
    void refreshHeadlines();
    void refreshTabs();

    EngineBridge& bridge_;
    const Theme& theme_;
    QLabel* expected_;
    QLabel* action_;
    ForecastChartPanel* chart_;
    QTabWidget* tabs_;
    CardList* effect_;
    CardList* incidents_;
    CardList* details_;
    OutlookList* outlooks_;
    ProposalPanel* proposals_ = nullptr;
    QTabWidget* demoTabs_ = nullptr;
};

}  // namespace foreshard::ui
