#include "ui/heatmap/heatmap_view.h"

#include "ui/bridge/shard_names.h"
#include "ui/heatmap/heatmap_legend.h"
#include "ui/heatmap/heatmap_widget.h"
#include "ui/models/event_feed_model.h"
#include "ui/models/text_rows_model.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/empty_label.h"
#include "ui/widgets/plain_table.h"

#include <QBoxLayout>
#include <QComboBox>
#include <QLabel>
#include <QStackedWidget>
#include <QToolButton>

#include <algorithm>
#include <array>

namespace foreshard::ui {
namespace {

enum Page {
    kEmptyPage,
    kMapPage,
    kTablePage
};
enum Order {
    kByNode,
    kHighestFirst
};

constexpr WallMillis kSpanMin = 2000;
// Columns are of a length that people count in.
constexpr std::array<WallMillis, 17> kSteps = {
    100,    200,     500,     1000,    2000,      5000,      10'000,    15'000,    30'000,
    60'000, 120'000, 300'000, 600'000, 1'800'000, 3'600'000, 7'200'000, 21'600'000};

WallMillis stepFor(WallMillis spanMs, std::size_t columns)
{
    const auto fits = [&](WallMillis step) {
        return spanMs / step <= static_cast<WallMillis>(columns);
    };
    const auto found = std::find_if(kSteps.begin(), kSteps.end(), fits);
    return found == kSteps.end() ? spanMs / static_cast<WallMillis>(columns) : *found;
}

// Empty for a metric that is not forecast.
std::vector<float> forecastColumn(const ClusterSnapshot& future, const HeatmapGrid::Shown& shown)
{
    if (shown.metric > ShardMetric::kBytes) return {};
    std::vector<float> values;
    for (const ShardId id : shown.rows) {
        const auto shard = std::ranges::lower_bound(future.shards, id, {}, &ShardSnapshot::id);
        const bool exists = shard != future.shards.end() && shard->id == id;
        values.push_back(exists ? static_cast<float>(metricOf(shown.metric, sampleOf(0, *shard)))
                                : 0);
    }
    return values;
}

// Empty if one of the shards does not exist at that moment.
std::vector<NodeId> nodesOfRows(const ClusterSnapshot& snapshot, const std::vector<ShardId>& rows)
{
    std::vector<NodeId> nodes;
    for (const ShardId id : rows) {
        const auto shard = std::ranges::lower_bound(snapshot.shards, id, {}, &ShardSnapshot::id);
        if (shard == snapshot.shards.end() || shard->id != id) return {};
        nodes.push_back(shard->node);
    }
    return nodes;
}

}  // namespace

HeatmapView::HeatmapView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent), bridge_(bridge), theme_(theme)
{
    buildHeader();
    buildPages();
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    column->addWidget(header_);
    column->addWidget(pages_, 1);
    setFocusProxy(map_);
    for (const QComboBox* choice : {metric_, order_})
        connect(choice, &QComboBox::currentIndexChanged, this, &HeatmapView::refresh);
    connect(&bridge_, &EngineBridge::figuresChanged, this, &HeatmapView::refresh);
    connect(&bridge_.time(), &TimeRange::changed, this, [this] {
        order_->setProperty("sorted", 0);
        if (order_->currentIndex() == kHighestFirst) refresh();
    });
    connect(&bridge_, &EngineBridge::partitionFilterChanged, this, [this] {
        order_->setProperty("sorted", 0);
        zoomedRows_.clear();
    });
    connect(&bridge_, &EngineBridge::selectionChanged, this, &HeatmapView::followSelection);
    refresh();
}

void HeatmapView::buildHeader()
{
    header_ = new QWidget(this);
    const auto box = [this](const QString& name, const QStringList& items) {
        auto* made = new QComboBox(header_);
        made->addItems(items);
        made->setAccessibleName(name);
        return made;
    };
    QStringList metrics;
    for (const ShardMetric metric : kShardMetrics)
        metrics.append(metricTitle(metric));
    metric_ = box(tr("Metric"), metrics);
    order_ = box(tr("Order of the shards"), {tr("By node"), tr("Highest first")});
    all_ = new QToolButton(header_);
    all_->setText(tr("Reset zoom"));
    all_->setVisible(false);
    connect(all_, &QToolButton::clicked, this, &HeatmapView::showAll);
    asTable_ = new QToolButton(header_);
    asTable_->setCheckable(true);
    asTable_->setText(tr("Show as table"));
    connect(asTable_, &QToolButton::toggled, this, [this](bool on) {
        asTable_->setText(on ? tr("Show as heatmap") : tr("Show as table"));
        refresh();
    });
    legend_ = new HeatmapLegend(theme_, header_);
    auto* row = new QHBoxLayout(header_);
    row->setContentsMargins(space::kAroundPanel, space::kInCard, space::kAroundPanel,
                            space::kInCard);
    row->setSpacing(space::kInCard);
    row->addWidget(metric_);
    row->addWidget(order_);
    row->addWidget(all_);
    row->addStretch(1);
    row->addWidget(legend_);
    row->addWidget(asTable_);
}

void HeatmapView::buildPages()
{
    pages_ = new QStackedWidget(this);
    empty_ = makeEmptyLabel({}, this);
    map_ = new HeatmapWidget(theme_, this);
    map_->setToolTip(tr("Drag to zoom; double-click to rewind all pages to that moment"));
    model_ = new TextRowsModel(
        {tr("Shard"), tr("Runs on"), tr("Highest"), tr("At (UTC)"), tr("Last")}, this);
    table_ = makePlainTable(model_, tr("The highest value of each shard"), this);
    pages_->insertWidget(kEmptyPage, empty_);
    pages_->insertWidget(kMapPage, map_);
    pages_->insertWidget(kTablePage, table_);
    connect(map_, &HeatmapWidget::rowChosen, this, [this](std::size_t row) {
        if (row < grid_.shown().rows.size()) bridge_.selectShard(grid_.shown().rows[row]);
    });
    connect(map_, &HeatmapWidget::momentWanted, &bridge_,
            [this](qint64 wallMs) { bridge_.rewind(wallMs); });
    connect(map_, &HeatmapWidget::zoomWanted, this, &HeatmapView::zoom);
    connect(map_, &HeatmapWidget::allWanted, this, &HeatmapView::showAll);
}

void HeatmapView::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    refresh();
}

std::vector<ShardId> HeatmapView::rowsInOrder(const ClusterSnapshot& snapshot) const
{
    std::vector<std::pair<double, ShardId>> rows;
    const auto metric = kShardMetrics[static_cast<std::size_t>(metric_->currentIndex())];
    for (const ShardSnapshot& shard : snapshot.shards) {
        const auto& samples = bridge_.history().samples(shard.id);
        double most = 0;
        if (order_->currentIndex() == kByNode) {
            most = -static_cast<double>(shard.node.value);
        } else {
            const WallRange range = bridge_.time().visible();
            for (const LoadSample& sample : samples)
                if (range.has(sample.wallMs)) most = std::max(most, metricOf(metric, sample));
        }
        rows.emplace_back(most, shard.id);
    }
    std::stable_sort(rows.begin(), rows.end(),
                     [](const auto& a, const auto& b) { return a.first > b.first; });
    std::vector<ShardId> ids;
    for (const auto& [most, id] : rows)
        ids.push_back(id);
    return ids;
}

HeatmapGrid::Shown HeatmapView::wanted(const ClusterSnapshot& snapshot) const
{
    HeatmapGrid::Shown shown;
    shown.cluster = bridge_.newest();
    shown.metric = kShardMetrics[static_cast<std::size_t>(metric_->currentIndex())];
    const WallRange range = bridge_.time().visible();
    shown.toMs = range.toMs;
    // Early in a run, what there is takes the whole width.
    const WallMillis firstMs = bridge_.history().cluster().front().wallMs;
    shown.fromMs = firstMs > range.toMs
                       ? range.fromMs
                       : std::max(range.fromMs, std::min(firstMs, range.toMs - kSpanMin));
    shown.stepMs = stepFor(range.lengthMs(), map_->columnsWanted());
    // Sorting by what is drawn would never rest: it is done when somebody asks for something else.
    const HeatmapGrid::Shown& before = grid_.shown();
    const bool same = before.metric == shown.metric && before.rows.size() == snapshot.shards.size()
                      && order_->currentIndex() == kHighestFirst
                      && order_->property("sorted").toInt() == metric_->currentIndex() + 1;
    shown.rows = !zoomedRows_.empty() ? zoomedRows_ : same ? before.rows : rowsInOrder(snapshot);
    shown.nodes = nodesOfRows(snapshot, shown.rows);
    if (bridge_.showsFuture()) shown.forecast = forecastColumn(snapshot, shown);
    return shown;
}

void HeatmapView::refresh()
{
    const SnapshotPtr& snapshot = bridge_.snapshot();
    const bool waits = snapshot == nullptr;
    const bool empty = waits || bridge_.history().cluster().empty();
    empty_->setText(
        waits ? tr("No load data yet. Each shard gets a row here once an engine is connected.")
        : bridge_.time().loading()
            ? tr("Loading history\u2026")
            : tr("No samples: this data directory has no history, or its history cannot be read."));
    header_->setVisible(!empty);
    pages_->setCurrentIndex(empty ? kEmptyPage : asTable_->isChecked() ? kTablePage : kMapPage);
    if (!bridge_.time().isAbsolute()) zoomedRows_.clear();
    if (empty || !isVisible()) return;
    order_->setItemText(kByNode,
                        bridge_.newest()->machines.empty() ? tr("By node") : tr("By machine"));
    // A moment within an outage has no shards.
    grid_.show(bridge_.history(), wanted(snapshot->shards.empty() ? *bridge_.newest() : *snapshot));
    order_->setProperty("sorted",
                        order_->currentIndex() == kHighestFirst ? metric_->currentIndex() + 1 : 0);
    map_->show(grid_);
    const ShardMetric metric = grid_.shown().metric;
    const QString orMore = topOf(grid_) < grid_.highest() ? QStringLiteral("\u2265 ") : QString();
    legend_->setEnds(metricText(metric, 0), orMore + metricText(metric, topOf(grid_)));
    all_->setVisible(bridge_.time().isAbsolute());
    if (asTable_->isChecked()) fillTable();
}

void HeatmapView::fillTable()
{
    std::vector<QStringList> rows;
    const HeatmapGrid::Shown& shown = grid_.shown();
    for (std::size_t row = 0; row < shown.rows.size(); ++row) {
        std::optional<double> most;
        std::optional<double> last;
        std::size_t when = 0;
        for (std::size_t column = 0; column < grid_.columns(); ++column) {
            const auto value = grid_.at(row, column);
            if (!value) continue;
            last = value;
            if (most && *value <= *most) continue;
            most = value;
            when = column;
        }
        const auto& samples = bridge_.history().samples(shown.rows[row]);
        const auto text = [&](const std::optional<double>& value) {
            return value ? metricText(shown.metric, *value) : unknownText();
        };
        const QString node =
            samples.empty() ? unknownText() : nodeName(*shown.cluster, samples.back().node);
        rows.push_back({shardName(*shown.cluster, shown.rows[row]), node, text(most),
                        most ? utcCell(grid_.timeOf(when)) : unknownText(), text(last)});
    }
    model_->setRows(std::move(rows));
}

void HeatmapView::zoom(std::size_t firstRow, std::size_t lastRow, WallMillis fromMs,
                       WallMillis toMs)
{
    const std::vector<ShardId>& rows = grid_.shown().rows;
    if (lastRow >= rows.size()) return;
    zoomedRows_.assign(rows.begin() + static_cast<std::ptrdiff_t>(firstRow),
                       rows.begin() + static_cast<std::ptrdiff_t>(lastRow) + 1);
    bridge_.time().zoom({fromMs, toMs});
}

void HeatmapView::showAll()
{
    if (bridge_.time().isAbsolute()) bridge_.setPaused(false);
}

void HeatmapView::followSelection()
{
    const auto shard = bridge_.selectedShard();
    const std::vector<ShardId>& rows = grid_.shown().rows;
    const auto row = shard ? std::find(rows.begin(), rows.end(), *shard) : rows.end();
    if (row != rows.end()) map_->selectRow(static_cast<std::size_t>(row - rows.begin()));
}

}  // namespace foreshard::ui
