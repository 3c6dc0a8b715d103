#include "ui/views/load_charts.h"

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
#include <array>
#include <cstdlib>

namespace foreshard::ui {

namespace {

enum Page {
    kEmptyPage,
    kChartsPage,
    kTablePage
};

// A window and the distance of its labels.
struct Span {
    WallMillis lengthMs;
    WallMillis stepMs;
};
constexpr std::array<Span, 3> kSpans{{{60'000, 10'000}, {120'000, 20'000}, {600'000, 100'000}}};

constexpr std::size_t kOthersMax = 4;  // selected shards beside the chosen one

constexpr double kPercentLeast = 0.01;  // at the top of an axis

double percentOf(Ppm share) { return 100.0 * share / kOneNode; }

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
    connect(&bridge_, &EngineBridge::figuresChanged, this, [this] { refresh(); });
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
    choice_.shown->setAccessibleName(tr("Shard or node shown"));
    choice_.span = new QComboBox{header_};
    choice_.span->addItems({tr("Last minute"), tr("Last 2 minutes"), tr("Last 10 minutes")});
    choice_.span->setCurrentIndex(1);
    choice_.span->setAccessibleName(tr("Time shown"));
    tableButton_ = new QToolButton{header_};
    tableButton_->setCheckable(true);
    tableButton_->setText(tr("Show as table"));
    choice_.figure = new QComboBox{header_};
    choice_.figure->addItem(tr("Latency"));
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
    row->addWidget(choice_.span);
    row->addWidget(choice_.figure);
    row->addWidget(all_);
    row->addWidget(pinnedText_);
    row->addStretch(1);
    row->addWidget(zone);
    row->addWidget(tableButton_);
    connect(choice_.shown, &QComboBox::activated, this, [this](int index) { choose(index); });
    connect(choice_.span, &QComboBox::currentIndexChanged, this, [this] { refresh(); });
    connect(choice_.figure, &QComboBox::currentIndexChanged, this, [this] { refresh(); });
    connect(all_, &QToolButton::clicked, this, [this] { zoom({}); });
    connect(tableButton_, &QToolButton::toggled, this, [this](bool on) {
        tableButton_->setText(on ? tr("Show as charts") : tr("Show as table"));
        refresh();
    });
}

void LoadChartsView::buildPanels()
{
    using Ink = LoadChartsPanel::Ink;
    auto* page = new QWidget{this};
    panels_.load = new LoadChartsPanel{
        theme_, {}, {{Ink::kActual, false}, {Ink::kPredicted, true}}, true, page};
    panels_.interval = new LoadChartsPanel{
        theme_, tr("Checkpoint interval, ms"), {{Ink::kAccent, false}}, false, page};
    panels_.rate =
        new LoadChartsPanel{theme_, tr("Cluster, records/s"), {{Ink::kActual, false}}, false, page};
    panels_.chosen = new LoadChartsPanel{theme_,
                                         {},
                                         {{Ink::kActual, false},
                                          {Ink::kActual, true},
                                          {Ink::kFaint, false},
                                          {Ink::kFaint, false},
                                          {Ink::kFaint, false},
                                          {Ink::kFaint, false}},
                                         false,
                                         page};
    auto* column = new QVBoxLayout{page};
    column->setContentsMargins(space::kAroundPanel, 0, space::kAroundPanel, space::kAroundPanel);
    column->setSpacing(space::kInCard);
    column->addWidget(panels_.load, 4);
    for (LoadChartsPanel* panel : {panels_.interval, panels_.rate, panels_.chosen})
        column->addWidget(panel, 3);
    for (LoadChartsPanel* panel : panels()) {
        connect(panel, &LoadChartsPanel::cursorMoved, this,
                [this](qint64 timeMs) { setCursor(timeMs); });
        connect(panel, &LoadChartsPanel::timePressed, this, [this](qint64 timeMs) { pin(timeMs); });
        connect(panel, &LoadChartsPanel::rangeDragged, this, [this](qint64 fromMs, qint64 toMs) {
            zoom(Window{fromMs, toMs});
        });
    }
    pages_->insertWidget(kChartsPage, page);
}

std::vector<LoadChartsPanel*> LoadChartsView::panels() const
{
    return {panels_.load, panels_.interval, panels_.rate, panels_.chosen};
}

void LoadChartsView::buildTable()
{
    table_ =
        makePlainTable(model_, tr("Load of the shard, one row per second, newest first"), this);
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
            choice_.shown->addItem(shardName(shard.id));
        }
        for (const NodeSnapshot& node : snapshot.nodes) {
            nodes_.push_back(node.id);
            choice_.shown->addItem(tr("%1, all its shards").arg(nodeName(node.id)));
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
    model_->observe(bridge_.history(), shard_);
    setWindow(snapshot->wallMs);
    panels_.interval->setVisible(!showsNode());
    if (showsNode())
        drawNode(snapshot->wallMs);
    else
        drawShard(snapshot->wallMs);
    drawRates(snapshot->wallMs);
    drawChosen(snapshot->wallMs);
    showWords();
}

void LoadChartsView::showPage()
{
    const bool waits = bridge_.snapshot() == nullptr;
    const bool empty = waits || (!bridge_.live() && bridge_.history().cluster().empty());
    empty_->setText(
        waits
            ? tr("No load data yet. Each shard's predicted and actual load appears here once an "
                 "engine is connected.")
            : tr("No samples: this data directory has no history, or its history cannot be read."));
    header_->setVisible(!empty);
    const bool table = tableButton_->isChecked() && !showsNode();
    tableButton_->setEnabled(!showsNode());
    pages_->setCurrentIndex(empty ? kEmptyPage : table ? kTablePage : kChartsPage);
}

void LoadChartsView::setWindow(WallMillis nowMs)
{
    Span span = kSpans[static_cast<std::size_t>(choice_.span->currentIndex())];
    window_.toMs = (nowMs / span.stepMs + 1) * span.stepMs;
    window_.fromMs = window_.toMs - span.lengthMs;
    if (zoom_) {
        window_ = *zoom_;
        span.stepMs = std::max<WallMillis>(1000, (window_.toMs - window_.fromMs) / 6000 * 1000);
    }
    for (LoadChartsPanel* panel : panels())
        panel->setWindow(window_.fromMs, window_.toMs, span.stepMs);
}

void LoadChartsView::drawShard(WallMillis nowMs)
{
    const auto& samples = bridge_.history().samples(shard_);
    const auto line = [&](auto value) {
        return decimate(samples, window_.fromMs, nowMs, kChartPointsMax, value);
    };
    const auto actual = line([](const LoadSample& one) { return percentOf(one.actual); });
    const auto predicted = line([](const LoadSample& one) { return percentOf(one.predicted); });
    const auto p90 = line([](const LoadSample& one) { return percentOf(one.p90); });
    panels_.load->setTitle(tr("Load of %1, % of a node").arg(shardName(shard_)));
    panels_.load->setHighest(axisEnd(std::max(highestOf(actual), highestOf(p90)), kPercentLeast));
    panels_.load->setLine(0, actual);
    panels_.load->setLine(1, predicted);
    panels_.load->setLimit(0);
    // Files keep no p10 to p90 band, nor of the time before somebody watched.
    const auto banded = std::find_if(samples.begin(), samples.end(),
                                     [](const LoadSample& one) { return one.p90 > 0; });
    const WallMillis bandFromMs =
        banded == samples.end() ? nowMs : std::max(window_.fromMs, banded->wallMs);
    const auto edge = [&](auto value) {
        return decimate(samples, bandFromMs, nowMs, kChartPointsMax, value);
    };
    if (bridge_.live())
        panels_.load->setBand(edge([](const LoadSample& one) { return percentOf(one.p10); }),
                              edge([](const LoadSample& one) { return percentOf(one.p90); }));
    else
        panels_.load->setBand({}, {});
    const auto interval =
        line([](const LoadSample& one) { return static_cast<double>(one.intervalMs); });
    // Half a second above the longest usual one: its line is not on the edge, and the labels fit
    // into a low window.
    const double longest = highestOf(interval);
    panels_.interval->setHighest(longest <= 1'000 ? 1'500 : axisEnd(longest * 1.1, 1'500),
                                 longest <= 1'000 ? 3 : 4);
    panels_.interval->setLine(0, stepped(interval));
}

void LoadChartsView::drawNode(WallMillis nowMs)
{
    const auto& samples = bridge_.history().samples(*node_);
    const auto actual = decimate(samples, window_.fromMs, nowMs, kChartPointsMax,
                                 [](const NodeSample& one) { return percentOf(one.load); });
    const auto predicted = decimate(samples, window_.fromMs, nowMs, kChartPointsMax,
                                    [](const NodeSample& one) { return percentOf(one.predicted); });
    panels_.load->setTitle(tr("Load of %1, %").arg(nodeName(*node_)));
    panels_.load->setHighest(
        axisEnd(std::max(highestOf(actual), highestOf(predicted)), kPercentLeast));
    panels_.load->setLine(0, actual);
    panels_.load->setLine(1, predicted);
    panels_.load->setBand({}, {});
    panels_.load->setLimit(percentOf(limits_.nodeLoad));
}

void LoadChartsView::drawRates(WallMillis nowMs)
{
    const auto rate = decimate(bridge_.history().cluster(), window_.fromMs, nowMs, kChartPointsMax,
                               [](const ClusterSample& one) { return one.recordsPerSecond; });
    panels_.rate->setHighest(axisEnd(highestOf(rate), 100));
    panels_.rate->setLine(0, rate);
}

std::optional<ShardMetric> LoadChartsView::chosenMetric() const
{
    const int index = choice_.figure->currentIndex();
    if (index <= 0) return std::nullopt;
    return kShardMetrics[static_cast<std::size_t>(index - 1)];
}

void LoadChartsView::drawChosen(WallMillis nowMs)
{
    for (std::size_t line = 0; line < 2 + kOthersMax; ++line)
        panels_.chosen->setLine(line, {});
    if (const auto metric = chosenMetric())
        drawMetric(nowMs, *metric);
    else
        drawLatency(*panels_.chosen, bridge_.history(), window_.fromMs, nowMs, limits_.p99Ms);
}

// The chosen shard, and the others that are selected with it.
void LoadChartsView::drawMetric(WallMillis nowMs, ShardMetric metric)
{
    const bool percent = metric == ShardMetric::kLoad || metric == ShardMetric::kForecast;
    const auto lineOf = [&](ShardId shard) {
        return decimate(bridge_.history().samples(shard), window_.fromMs, nowMs, kChartPointsMax,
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
    const QString beside = line > 2 ? tr(", compared with %1 others").arg(line - 2) : QString();
    panels_.chosen->setTitle(tr("%1 of %2%3").arg(metricTitle(metric), shardName(shard_), beside));
    const double least = percent ? kPercentLeast : metricLeast(metric);
    panels_.chosen->setHighest(axisEnd(highest, least));
    panels_.chosen->setLimit(0);
}

void LoadChartsView::setLimits(const HealthLimits& limits)
{
    limits_ = limits;
    refresh();
}

std::optional<std::pair<WallMillis, WallMillis>> LoadChartsView::zoomed() const
{
    if (!zoom_) return std::nullopt;
    return std::pair{zoom_->fromMs, zoom_->toMs};
}

void LoadChartsView::zoom(std::optional<Window> window)
{
    constexpr WallMillis kLeast = 1000;
    zoom_ = window;
    if (zoom_) zoom_->toMs = std::max(zoom_->toMs, zoom_->fromMs + kLeast);
    all_->setVisible(zoom_.has_value());
    choice_.span->setEnabled(!zoom_);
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
    pinnedText_->setText(
        at_.pinnedMs == 0
            ? QString()
            : tr("%1 from %2")
                  .arg(formatMillis(static_cast<double>(std::abs(atMs - at_.pinnedMs))),
                       formatTime(at_.pinnedMs).left(10)));
    const ChartWords say{bridge_, theme_.tokens(), atMs};
    say.sayLoad(*panels_.load, shard_, node_);
    say.sayFigure(*panels_.chosen, shard_, chosenMetric());
    if (!showsNode()) say.sayInterval(*panels_.interval, shard_, at_.cursorMs == 0);
    if (const auto* total = sampleAt(bridge_.history().cluster(), atMs); total != nullptr) {
        const QString words = formatRate(total->recordsPerSecond);
        panels_.rate->setWords(words, words);
    }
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
