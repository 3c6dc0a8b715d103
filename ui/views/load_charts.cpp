#include "ui/views/load_charts.h"

#include "ui/bridge/capacity_time.h"
#include "ui/bridge/shard_names.h"
#include "ui/theme/formatting.h"
#include "ui/views/load_charts_data.h"
#include "ui/views/load_charts_panel.h"
#include "ui/views/load_charts_table.h"
#include "ui/views/load_charts_words.h"
#include "ui/widgets/empty_label.h"
#include "ui/widgets/plain_table.h"

#include <QBoxLayout>
#include <QComboBox>
#include <QEvent>
#include <QHeaderView>
#include <QLabel>
#include <QSignalBlocker>
#include <QStackedWidget>
#include <QTableView>
#include <QToolButton>

#include <algorithm>
#include <cstdlib>
#include <set>

namespace foreshard::ui {

namespace {

enum Page {
    kEmptyPage,
    kChartsPage,
    kTablePage
};

constexpr std::size_t kOthersMax = 4;  // selected shards beside the chosen one

constexpr double kPercentLeast = 0.01;  // at the top of an axis

double percentOf(Ppm share) { return 100.0 * share / kOneNode; }

// The capacity is left off the chart if it would flatten the load.
void showOutlook(LoadChartsPanel& panel, ChartOutlook outlook, double highest)
{
    constexpr double kCapacityWithin = 3;
    if (panel.overlay()->content().scale.aheadMs == 0) outlook.load.clear();
    for (const FuturePoint& point : outlook.load)
        highest = std::max(highest, percentOf(point.p90));
    if (const double capacity = highestOf(outlook.capacity); capacity <= kCapacityWithin * highest)
        highest = std::max(highest, capacity);
    panel.setHighest(axisEnd(highest, kPercentLeast));
    panel.setOutlook(std::move(outlook));
}

std::vector<ChartPoint> oneNodeCapacity(const LoadChartsPanel& panel)
{
    const TimeScale& scale = panel.overlay()->content().scale;
    return {{scale.past.fromMs, 100}, {scale.past.toMs + scale.aheadMs, 100}};
}

void addPlannedCapacity(const ClusterSnapshot& now, std::vector<ChartPoint>& capacity)
{
    const WallMillis end = forecastEnd(now);
    std::set<WallMillis> changes{now.wallMs, end};
    for (const PlannedAction& action : now.capacity.planned)
        changes.insert(std::clamp(CapacityTime(now).toWall(action.readyMs), now.wallMs, end));
    for (const WallMillis at : changes)
        capacity.push_back({at, 100.0 * plannedNodesAt(now, at)});
}

}  // namespace

LoadChartsView::LoadChartsView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent),
      bridge_(bridge),
      theme_(theme),
      pages_(new QStackedWidget{this}),
      model_(new LoadChartsTable{this})
{
    buildHeader();
    empty_ = makeEmptyLabel({}, this);
    pages_->insertWidget(kEmptyPage, empty_);
    buildPanels();
    buildTable();
    auto* column = new QVBoxLayout{this};
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    column->addWidget(header_);
    column->addWidget(pages_, 1);
    connect(&bridge_, &EngineBridge::figuresChanged, this, &LoadChartsView::slide);
    connect(&bridge_, &EngineBridge::snapshotChanged, this, &LoadChartsView::drawNext);
    connect(&bridge_.time(), &TimeRange::changed, this, &LoadChartsView::refresh);
    connect(&bridge_, &EngineBridge::selectionChanged, this, [this] { followSelection(); });
    connect(&theme_, &Theme::changed, this, [this] { showWords(); });
    followSelection();
    refresh();
}

void LoadChartsView::buildHeader()
{
    header_ = new QWidget{this};
    choice_.shown = new QComboBox{header_};
    choice_.shown->setMinimumWidth(160);
    choice_.shown->setAccessibleName(tr("Shown in the chart"));
    tableButton_ = new QToolButton{header_};
    tableButton_->setCheckable(true);
    tableButton_->setText(tr("Show as table"));
    choice_.figure = new QComboBox{header_};
    choice_.figure->addItems(
        {tr("Latency of the job"), tr("Throughput of the job"), tr("Lag of the job")});
    for (const ShardMetric metric : kShardMetrics)
        choice_.figure->addItem(metricTitle(metric));
    choice_.figure->setAccessibleName(tr("Metric of the bottom chart"));
    choice_.figure->setToolTip(choice_.figure->accessibleName());
    all_ = new QToolButton{header_};
    all_->setText(tr("Reset zoom"));
    all_->hide();
    pinnedText_ = new QLabel{header_};
    pinnedText_->setTextFormat(Qt::PlainText);
    auto* zone = new QLabel{tr("Times are UTC"), header_};
    zone->setProperty("role", QStringLiteral("soft"));
    auto* row = new QHBoxLayout{header_};
    row->setContentsMargins(space::kAroundPanel, space::kInCard, space::kAroundPanel,
                            space::kInCard);
    row->setSpacing(space::kInCard);
    row->addWidget(choice_.shown);
    row->addWidget(choice_.figure);
    row->addWidget(all_);
    row->addWidget(pinnedText_);
    row->addStretch(1);
    row->addWidget(zone);
    row->addWidget(tableButton_);
    connect(choice_.shown, &QComboBox::activated, this, [this](int index) { choose(index); });
    connect(choice_.figure, &QComboBox::currentIndexChanged, this, [this] { refresh(); });
    connect(all_, &QToolButton::clicked, this, [this] { bridge_.setPaused(false); });
    connect(tableButton_, &QToolButton::toggled, this, [this](bool on) {
        tableButton_->setText(on ? tr("Show as charts") : tr("Show as table"));
        refresh();
    });
}

void LoadChartsView::buildPanels()
{
    using Ink = LoadChartsPanel::Ink;
    auto* page = new QWidget{this};
    panels_.load =
        new LoadChartsPanel{theme_, {}, {{Ink::kActual, false}, {Ink::kPredicted, true}}, page};
    panels_.interval =
        new LoadChartsPanel{theme_, tr("Checkpoint interval, ms"), {{Ink::kActual, false}}, page};
    panels_.job =
        new LoadChartsPanel{theme_, tr("Load of the job, %"), {{Ink::kActual, false}}, page};
    panels_.chosen = new LoadChartsPanel{theme_,
                                         {},
                                         {{Ink::kActual, false},
                                          {Ink::kActual, true},
                                          {Ink::kFaint, false},
                                          {Ink::kFaint, false},
                                          {Ink::kFaint, false},
                                          {Ink::kFaint, false}},
                                         page};
    auto* column = new QVBoxLayout{page};
    column->setContentsMargins(space::kAroundPanel, 0, space::kAroundPanel, space::kInCard);
    column->setSpacing(space::kInCard);
    column->addWidget(panels_.job, 4);
    column->addWidget(panels_.load, 4);
    for (LoadChartsPanel* panel : {panels_.interval, panels_.chosen})
        column->addWidget(panel, 3);
    for (LoadChartsPanel* panel : panels()) {
        connect(panel, &LoadChartsPanel::cursorMoved, this,
                [this](qint64 timeMs) { setCursor(timeMs); });
        connect(panel, &LoadChartsPanel::timePressed, this, [this](qint64 timeMs) { pin(timeMs); });
        connect(panel, &LoadChartsPanel::rangeDragged, this, [this](qint64 fromMs, qint64 toMs) {
            bridge_.time().zoom({fromMs, toMs});
        });
    }
    pages_->insertWidget(kChartsPage, page);
}

std::vector<LoadChartsPanel*> LoadChartsView::panels() const
{
    return {panels_.chosen, panels_.load, panels_.job, panels_.interval};
}

void LoadChartsView::buildTable()
{
    table_ = makePlainTable(model_, tr("Load of the shard, newest first"), this);
    table_->horizontalHeader()->setDefaultSectionSize(104);
    table_->setColumnWidth(LoadChartsTable::kTime, 212);
    table_->viewport()->installEventFilter(this);
    pages_->insertWidget(kTablePage, table_);
}

void LoadChartsView::refreshChooser(const ClusterSnapshot& snapshot)
{
    const bool same =
        std::equal(shards_.begin(), shards_.end(), snapshot.shards.begin(), snapshot.shards.end(),
                   [](ShardId id, const ShardSnapshot& shard) { return id == shard.id; })
        && std::equal(nodes_.begin(), nodes_.end(), snapshot.nodes.begin(), snapshot.nodes.end(),
                      [](NodeId id, const NodeSnapshot& node) { return id == node.id; });
    if (!same) {
        shards_.clear();
        nodes_.clear();
        const QSignalBlocker quiet{choice_.shown};
        choice_.shown->clear();
        for (const ShardSnapshot& shard : snapshot.shards) {
            shards_.push_back(shard.id);
            choice_.shown->addItem(shardName(snapshot, shard.id));
        }
        for (const NodeSnapshot& node : snapshot.nodes) {
            nodes_.push_back(node.id);
            choice_.shown->addItem(tr("%1, all its shards").arg(nodeName(snapshot, node.id)));
        }
    }
    if (std::find(shards_.begin(), shards_.end(), shard_) == shards_.end() && !shards_.empty())
        shard_ = shards_.front();
    if (node_ && std::find(nodes_.begin(), nodes_.end(), *node_) == nodes_.end()) node_.reset();
    const auto index = node_ ? std::find(nodes_.begin(), nodes_.end(), *node_) - nodes_.begin()
                                   + static_cast<std::ptrdiff_t>(shards_.size())
                             : std::find(shards_.begin(), shards_.end(), shard_) - shards_.begin();
    if (choice_.shown->currentIndex() != index)
        choice_.shown->setCurrentIndex(static_cast<int>(index));
}

void LoadChartsView::followSelection()
{
    if (const auto shard = bridge_.selectedShard(); shard) {
        shard_ = *shard;
        node_.reset();
    } else if (const auto node = bridge_.selectedNode(); node) {
        node_ = *node;
    }
    refresh();
}

void LoadChartsView::choose(int index)
{
    const auto at = static_cast<std::size_t>(index);
    if (at < shards_.size())
        bridge_.selectShard(shards_[at]);
    else if (at - shards_.size() < nodes_.size())
        bridge_.selectNode(nodes_[at - shards_.size()]);
}

void LoadChartsView::refresh()
{
    const SnapshotPtr& snapshot = bridge_.snapshot();
    showPage();
    if (snapshot == nullptr || !isVisible()) return;
    refreshChooser(*snapshot);
    model_->observe(bridge_.history(), shard_, bridge_.time().chosen());
    all_->setVisible(bridge_.time().isAbsolute());
    panels_.interval->setVisible(!showsNode());
    for (outdated_ = panels(); !outdated_.empty();)
        drawNext();
    showWords();
}

// Four charts take longer than a frame, so while the range only slides, each snapshot redraws one.
void LoadChartsView::slide()
{
    constexpr WallMillis kSteadyMs = 700;
    const bool live =
        bridge_.live() && !bridge_.paused() && bridge_.snapshot()->state == EngineState::kRunning;
    const WallMillis nowMs = live ? bridge_.snapshot()->wallMs : 0;
    const WallMillis passedMs = nowMs - std::exchange(slidMs_, nowMs);
    if (passedMs <= 0 || passedMs > kSteadyMs || !panels_.job->isVisible()) return refresh();
    refreshChooser(*bridge_.snapshot());
    model_->observe(bridge_.history(), shard_, bridge_.time().chosen());
    if (outdated_.empty()) {
        outdated_ = panels();
        drawNext();
    }
    showWords();
}

void LoadChartsView::drawNext()
{
    if (outdated_.empty() || !isVisible()) return;
    LoadChartsPanel* panel = outdated_.back();
    outdated_.pop_back();
    panel->setTime(bridge_, true);
    if (panel == panels_.job) return drawJob();
    if (panel == panels_.interval) return drawInterval();
    if (panel == panels_.chosen) return drawChosen();
    return showsNode() ? drawNode() : drawShard();
}

void LoadChartsView::showPage()
{
    const bool waits = bridge_.snapshot() == nullptr;
    const bool empty = waits || (!bridge_.live() && bridge_.history().cluster().empty());
    empty_->setText(
        waits ? tr("No load data yet. Each shard's predicted and actual load appears here once an "
                   "engine is connected.")
        : bridge_.time().loading()
            ? tr("Loading history\u2026")
            : tr("No samples: this data directory has no history, or its history cannot be read."));
    header_->setVisible(!empty);
    const bool table = tableButton_->isChecked() && !showsNode();
    tableButton_->setEnabled(!showsNode());
    pages_->setCurrentIndex(empty ? kEmptyPage : table ? kTablePage : kChartsPage);
}

void LoadChartsView::drawJob()
{
    const ClusterSnapshot& now = *bridge_.newest();
    const auto line = [this](auto value) {
        return lineAcross(bridge_.history().cluster(), bridge_.time().visible(), value);
    };
    const auto load = line([](const ClusterSample& one) { return percentOf(one.load); });
    auto capacity = line([](const ClusterSample& one) { return 100.0 * one.nodesUp; });
    if (panels_.job->overlay()->content().scale.aheadMs > 0) addPlannedCapacity(now, capacity);
    showOutlook(*panels_.job, {clusterFuture(now), stepped(capacity), plannedActions(now)},
                highestOf(load));
    panels_.job->setLine(0, load);
}

void LoadChartsView::drawShard()
{
    const auto line = [this](auto value) {
        return lineAcross(bridge_.history().samples(shard_), bridge_.time().visible(), value);
    };
    const auto actual = line([](const LoadSample& one) { return percentOf(one.actual); });
    const auto p90 = line([](const LoadSample& one) { return percentOf(one.p90); });
    std::vector<FutureAction> actions = plannedActions(*bridge_.newest());
    std::erase_if(actions, [this](const FutureAction& one) {
        return one.action.kind != CapacityActionKind::kPrepareShard || one.action.shard != shard_;
    });
    showOutlook(*panels_.load,
                {shardFuture(*bridge_.newest(), shard_), oneNodeCapacity(*panels_.load), actions},
                std::max(highestOf(actual), highestOf(p90)));
    panels_.load->setTitle(tr("Load of %1, %").arg(shardName(*bridge_.newest(), shard_)));
    panels_.load->setLine(0, actual);
    panels_.load->setLine(1, line([](const LoadSample& one) { return percentOf(one.predicted); }));
    panels_.load->setLimit(0);
    panels_.load->setBand(line([](const LoadSample& one) { return percentOf(one.p10); }), p90);
}

void LoadChartsView::drawInterval()
{
    const auto interval =
        lineAcross(bridge_.history().samples(shard_), bridge_.time().visible(),
                   [](const LoadSample& one) { return static_cast<double>(one.intervalMs); });
    // Half a second above the longest usual one: its line is not on the edge, and the labels fit
    // into a low window.
    const double longest = highestOf(interval);
    panels_.interval->setHighest(longest <= 1'000 ? 1'500 : axisEnd(longest * 1.1, 1'500),
                                 longest <= 1'000 ? 3 : 4);
    panels_.interval->setLine(0, stepped(interval));
}

void LoadChartsView::drawNode()
{
    const auto line = [this](auto value) {
        return lineAcross(bridge_.history().samples(*node_), bridge_.time().visible(), value);
    };
    const auto actual = line([](const NodeSample& one) { return percentOf(one.load); });
    const auto predicted = line([](const NodeSample& one) { return percentOf(one.predicted); });
    panels_.load->setTitle(tr("Load of %1, %").arg(nodeName(*bridge_.newest(), *node_)));
    showOutlook(*panels_.load,
                {nodeFuture(*bridge_.newest(), *node_), oneNodeCapacity(*panels_.load)},
                std::max(highestOf(actual), highestOf(predicted)));
    panels_.load->setLine(0, actual);
    panels_.load->setLine(1, predicted);
    panels_.load->setBand({}, {});
    panels_.load->setLimit(percentOf(limits_.nodeLoad));
}

std::optional<ShardMetric> LoadChartsView::chosenMetric() const
{
    const int index = choice_.figure->currentIndex();
    if (index < kJobMetrics) return std::nullopt;
    return kShardMetrics[static_cast<std::size_t>(index - kJobMetrics)];
}

void LoadChartsView::drawChosen()
{
    if (const auto metric = chosenMetric())
        drawMetric(*metric);
    else
        drawJobMetric(*panels_.chosen, bridge_,
                      static_cast<JobMetric>(choice_.figure->currentIndex()), limits_.p99Ms);
}

// The chosen shard, and the others that are selected with it.
void LoadChartsView::drawMetric(ShardMetric metric)
{
    const bool percent = metric == ShardMetric::kLoad || metric == ShardMetric::kForecast;
    const auto lineOf = [&](ShardId shard) {
        return lineAcross(bridge_.history().samples(shard), bridge_.time().visible(),
                          [metric, percent](const LoadSample& one) {
                              const double value = metricOf(metric, one);
                              return percent ? percentOf(static_cast<Ppm>(value)) : value;
                          });
    };
    const std::vector<ChartPoint> own = lineOf(shard_);
    double highest = highestOf(own);
    panels_.chosen->setLine(0, own);
    std::size_t line = 2;
    for (const ShardId shard : bridge_.selectedShards()) {
        if (shard == shard_ || line >= 2 + kOthersMax) continue;
        const std::vector<ChartPoint> other = lineOf(shard);
        highest = std::max(highest, highestOf(other));
        panels_.chosen->setLine(line++, other);
    }
    const QString unit = percent                            ? QStringLiteral(", %")
                         : metric == ShardMetric::kCost     ? QStringLiteral(", ns")
                         : metric == ShardMetric::kRecovery ? QStringLiteral(", ms")
                                                            : QString();
    const QString beside = line > 2 ? tr(", compared with %1 others").arg(line - 2) : QString();
    panels_.chosen->setTitle(
        tr("%1 of %2%3")
            .arg(metricTitle(metric), shardName(*bridge_.newest(), shard_), unit + beside));
    const double least = percent ? kPercentLeast : metricLeast(metric);
    panels_.chosen->setHighest(axisEnd(highest, least));
    panels_.chosen->setLimit(0);
}

void LoadChartsView::setLimits(const HealthLimits& limits)
{
    limits_ = limits;
    refresh();
}

// The second press takes the cursor away again.
void LoadChartsView::pin(WallMillis timeMs)
{
    at_.pinnedMs = at_.pinnedMs == 0 ? timeMs : 0;
    for (LoadChartsPanel* panel : panels())
        panel->setPinned(at_.pinnedMs);
    showWords();
}

void LoadChartsView::setCursor(WallMillis timeMs)
{
    at_.cursorMs = timeMs;
    for (LoadChartsPanel* panel : panels())
        panel->setCursor(timeMs);
    showWords();
}

void LoadChartsView::showWords()
{
    const SnapshotPtr& snapshot = bridge_.snapshot();
    if (snapshot == nullptr || !isVisible()) return;
    const WallMillis atMs = at_.cursorMs > 0 ? at_.cursorMs : snapshot->wallMs;
    pinnedText_->setText(at_.pinnedMs == 0 ? QString()
                                           : tr("%1 from %2")
                                                 .arg(formatAge(std::abs(atMs - at_.pinnedMs)),
                                                      formatTime(at_.pinnedMs).left(10)));
    const ChartWords say{bridge_, theme_.tokens(), atMs};
    if (const Outage* outage = outageAt(bridge_.history().outages(), atMs)) {
        for (LoadChartsPanel* panel : panels())
            panel->setWords(outageText(*outage), outageText(*outage));
        return;
    }
    if (atMs > bridge_.newest()->wallMs) {
        for (LoadChartsPanel* panel : panels())
            say.sayForecast(*panel);
        return;
    }
    say.sayJob(*panels_.job);
    say.sayLoad(*panels_.load, shard_, node_);
    if (const auto metric = chosenMetric())
        say.sayFigure(*panels_.chosen, shard_, *metric);
    else
        say.sayFigure(*panels_.chosen, static_cast<JobMetric>(choice_.figure->currentIndex()));
    if (!showsNode()) say.sayInterval(*panels_.interval, shard_, at_.cursorMs == 0);
}

void LoadChartsView::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    refresh();
}

bool LoadChartsView::eventFilter(QObject* watched, QEvent* event)
{
    if (watched == table_->viewport()) {
        if (event->type() == QEvent::Enter) model_->setPaused(true);
        if (event->type() == QEvent::Leave) model_->setPaused(false);
    }
    return QWidget::eventFilter(watched, event);
}

}  // namespace foreshard::ui
