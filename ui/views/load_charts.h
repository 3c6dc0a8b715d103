#pragma once
// The Charts page: the load of the job and of the chosen shard or node, continued into the
// forecast; the shard's checkpoint interval; and one metric to choose. The charts share the time
// range and a cursor; a press pins a second cursor, and a drag zooms all pages. The same numbers as
// a table.
#include "ui/bridge/engine_bridge.h"
#include "ui/bridge/health/health.h"
#include "ui/models/shard_metric.h"
#include "ui/theme/theme.h"

#include <QWidget>

#include <optional>
#include <vector>

class QComboBox;
class QLabel;
class QStackedWidget;
class QTableView;
class QToolButton;

namespace foreshard::ui {

class LoadChartsPanel;
class LoadChartsTable;

class LoadChartsView final : public QWidget {
    Q_OBJECT
public:
    explicit LoadChartsView(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

    // Drawn where they apply.
    void setLimits(const HealthLimits& limits);

protected:
    void showEvent(QShowEvent* event) override;
    bool eventFilter(QObject* watched, QEvent* event) override;

private:
    void buildHeader();
    void buildPanels();
    void buildTable();
    void refresh();
    void refreshChooser(const ClusterSnapshot& snapshot);
    void followSelection();
    void choose(int index);
    void slide();
    void drawNext();
    void drawInterval();
    void drawJob();
    void drawShard();
    void drawNode();
    void drawChosen();
    void drawMetric(ShardMetric metric);
    std::vector<LoadChartsPanel*> panels() const;
    void pin(WallMillis timeMs);
    std::optional<ShardMetric> chosenMetric() const;  // empty: a JobMetric is chosen
    void setCursor(WallMillis timeMs);
    void showWords();
    void showPage();
    bool showsNode() const { return node_.has_value(); }

    EngineBridge& bridge_;
    const Theme& theme_;
    QWidget* header_ = nullptr;
    struct {
        QComboBox* shown = nullptr;
        QComboBox* figure = nullptr;
    } choice_;
    QToolButton* tableButton_ = nullptr;
    QStackedWidget* pages_ = nullptr;
    QLabel* empty_ = nullptr;
    struct {
        LoadChartsPanel* load = nullptr;
        LoadChartsPanel* interval = nullptr;
        LoadChartsPanel* job = nullptr;
        LoadChartsPanel* chosen = nullptr;  // choice_.figure says what it draws
    } panels_;
    QLabel* pinnedText_ = nullptr;
    QToolButton* all_ = nullptr;
    LoadChartsTable* model_ = nullptr;
    QTableView* table_ = nullptr;
    std::vector<ShardId> shards_;  // in the chooser, before the nodes
    std::vector<NodeId> nodes_;
    ShardId shard_;
    std::optional<NodeId> node_;  // shown instead of the shard
    std::vector<LoadChartsPanel*> outdated_;  // drawn from the back
    WallMillis slidMs_ = 0;
    HealthLimits limits_;
    struct {
        WallMillis pinnedMs = 0;
        WallMillis cursorMs = 0;  // 0: the newest moment
    } at_;
};

}  // namespace foreshard::ui
