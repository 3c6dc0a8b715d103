#pragma once
// The Checkpoints page: the timeline with its key, the savepoints, the details of the chosen
// checkpoint, and the same checkpoints as a table. Shares selection and pause with the other views.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"

#include <QWidget>

class QAbstractItemModel;
class QComboBox;
class QFrame;
class QLabel;
class QStackedWidget;
class QTableView;
class QToolButton;

namespace foreshard::ui {

class CheckpointTableModel;
class SavepointPanel;
class TimelineDetails;
class TimelineLegend;
class TimelineWidget;

class TimelineView final : public QWidget {
    Q_OBJECT
public:
    explicit TimelineView(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

    TimelineWidget& timeline() { return *timeline_; }
    // Belongs into the inspector, while detailsShown() says so.
    QWidget* details() const;
    // Brought up to date, for an export.
    const QAbstractItemModel& checkpointRows();

Q_SIGNALS:
    void detailsShown(bool shown);
    void recordWanted(foreshard::Offset offset);  // where is it?

protected:
    void showEvent(QShowEvent* event) override;
    void hideEvent(QHideEvent* event) override;
    bool eventFilter(QObject* watched, QEvent* event) override;

private:
    void buildHeader();
    void buildPages();
    void connectBridge();
    void refresh();
    void refreshRetained();
    void offerOrders(const ClusterSnapshot& newest);
    void changeRange();
    void restoreSelected();
    void connectDetails();
    void showSelected();
    void showTable(bool table);

    EngineBridge& bridge_;
    const Theme& theme_;
    TimelineWidget* timeline_;
    TimelineDetails* details_;
    CheckpointTableModel* model_;
    SavepointPanel* savepoints_;
    QLabel* incomplete_;
    QLabel* gain_;
    TimelineLegend* legend_ = nullptr;
    QTableView* table_ = nullptr;
    QWidget* header_ = nullptr;
    QLabel* empty_ = nullptr;
    QStackedWidget* pages_ = nullptr;
    QToolButton* tableButton_ = nullptr;
    QComboBox* order_ = nullptr;
    bool isOrderChosen_ = false;
    WallRange chosen_;      // in the time picker; a sliding range begins at 0
    QTimer retainedTimer_;  // checkpoints also expire while the picture is paused
};

}  // namespace foreshard::ui
