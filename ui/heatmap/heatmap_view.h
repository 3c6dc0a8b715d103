#pragma once
// The Heatmap page: one figure of all shards over time, with an absolute scale; what is dragged
// over is looked at closer. Its table twin names the highest value of each shard and when that was.
#include "ui/bridge/engine_bridge.h"
#include "ui/heatmap/heatmap_grid.h"
#include "ui/theme/theme.h"

#include <QStringList>
#include <QWidget>

#include <optional>
#include <vector>

class QComboBox;
class QLabel;
class QStackedWidget;
class QTableView;
class QToolButton;

namespace foreshard::ui {

class HeatmapLegend;
class HeatmapWidget;
class TextRowsModel;

class HeatmapView final : public QWidget {
    Q_OBJECT

public:
    HeatmapView(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

    HeatmapWidget& map() { return *map_; }
    const HeatmapGrid& grid() const { return grid_; }
    // By itself the table follows the map only while it is seen.
    void fillTable();

protected:
    void showEvent(QShowEvent* event) override;

private:
    void buildHeader();
    void buildPages();
    void refresh();
    std::vector<ShardId> rowsInOrder(const ClusterSnapshot& snapshot) const;
    HeatmapGrid::Shown wanted(const ClusterSnapshot& snapshot) const;
    void zoom(std::size_t firstRow, std::size_t lastRow, WallMillis fromMs, WallMillis toMs);
    void showAll();
    void followSelection();

    EngineBridge& bridge_;
    const Theme& theme_;
    HeatmapGrid grid_;
    std::vector<ShardId> zoomedRows_;  // empty: all
    QWidget* header_ = nullptr;
    QComboBox* metric_ = nullptr;
    QComboBox* order_ = nullptr;
    QToolButton* all_ = nullptr;
    QToolButton* asTable_ = nullptr;
    HeatmapLegend* legend_ = nullptr;
    QStackedWidget* pages_ = nullptr;
    QLabel* empty_ = nullptr;
    HeatmapWidget* map_ = nullptr;
    TextRowsModel* model_ = nullptr;
    QTableView* table_ = nullptr;
};

}  // namespace foreshard::ui
