#include "ui/timeline/timeline_view.h"

#include "ui/bridge/commands/checkpoint_effect.h"
#include "ui/bridge/paced_redraw.h"
#include "ui/bridge/commands/shard_commands.h"
#include "ui/models/checkpoint_table_model.h"
#include "ui/theme/formatting.h"
#include "ui/timeline/savepoint_panel.h"
#include "ui/timeline/timeline_details.h"
#include "ui/timeline/timeline_legend.h"
#include "ui/timeline/timeline_widget.h"
#include "ui/widgets/empty_label.h"
#include "ui/widgets/plain_table.h"

#include <QBoxLayout>
#include <QComboBox>
#include <QEvent>
#include <QHeaderView>
#include <QLabel>
#include <QPushButton>
#include <QStackedWidget>
#include <QTableView>
#include <QToolButton>

#include <algorithm>

namespace foreshard::ui {

namespace {

constexpr int kRetainedEveryMs = 250;

enum Page {
    kTimelinePage,
    kTablePage,
    kEmptyPage
};

const CheckpointInfo* beforeOfSameKind(const TimelineScene& scene, const CheckpointInfo& info)
{
    const auto lane = scene.laneOf(info.shard);
    if (!lane) return nullptr;
    const auto& bars = scene.lanes()[*lane].bars;
    const auto found = std::find_if(bars.rbegin(), bars.rend(), [&](const CheckpointInfo& bar) {
        return bar.id < info.id && bar.wallMs <= info.wallMs && bar.kind == info.kind;
    });
    return found == bars.rend() ? nullptr : &*found;
}

// Empty unless clearly more checkpoints were taken in the visible time than are drawn.
QString incompleteText(const TimelineWidget& timeline, const SnapshotHistory& history)
{
    std::uint64_t drawn = 0;
    for (const TimelineLane& lane : timeline.scene().lanes())
        drawn += barsWithin(lane, timeline.time());
    const std::uint64_t taken = checkpointsTaken(history, timeline.time());
    if (taken <= drawn + drawn / 10 + timeline.scene().lanes().size()) return {};
    return QObject::tr(
               "Showing %1 of %2 checkpoints. Choose a shorter time range to see the others.")
        .arg(formatCount(drawn), formatCount(taken));
}

WallRange rangeAround(const std::vector<ClusterMark>& marks)
{
    constexpr WallMillis kMarginMs = 5000;
    WallRange range = marks.front().time;
    for (const ClusterMark& one : marks)
        range = {std::min(range.fromMs, one.time.fromMs), std::max(range.toMs, one.time.toMs)};
    return {range.fromMs - kMarginMs, range.toMs + kMarginMs};
}

QToolButton* headerButton(const QString& text, const QString& tip, QWidget* parent)
{
    auto* button = new QToolButton{parent};
    button->setText(text);
    button->setToolTip(tip);
    return button;
}

}  // namespace

TimelineView::TimelineView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent),
      bridge_(bridge),
      theme_(theme),
      timeline_(new TimelineWidget{theme, this}),
      details_(new TimelineDetails{theme, this}),
      model_(new CheckpointTableModel{this}),
      savepoints_(new SavepointPanel{bridge, this}),
      incomplete_(new QLabel{this}),
      gain_(new QLabel{this})
{
    auto* column = new QVBoxLayout{this};
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    buildHeader();
    buildPages();
    column->addWidget(header_);
    column->addWidget(pages_, 1);
    column->addWidget(incomplete_);
    column->addWidget(gain_);
    column->addWidget(savepoints_);
    for (QLabel* note : {incomplete_, gain_}) {
        note->setProperty("role", QStringLiteral("soft"));
        note->setContentsMargins(space::kAroundPanel, space::kUnit, space::kAroundPanel, 0);
        note->setWordWrap(true);
        note->hide();
    }
    details_->hide();
    connectBridge();
    connectDetails();
}

QWidget* TimelineView::details() const { return details_; }

const QAbstractItemModel& TimelineView::checkpointRows()
{
    model_->observe(bridge_.history(), bridge_.partitionFilter());
    model_->setNewest(bridge_.newest());
    return *model_;
}

void TimelineView::buildHeader()
{
    header_ = new QWidget{this};
    auto* row = new QHBoxLayout{header_};
    row->setContentsMargins(space::kAroundPanel, space::kUnit, space::kAroundPanel, space::kUnit);
    legend_ = new TimelineLegend{theme_, header_};
    row->addWidget(legend_, 1);
    order_ = new QComboBox{header_};
    order_->addItems({tr("By shard"), tr("By node"), tr("Slowest first"), tr("By stage")});
    order_->setAccessibleName(tr("Order of the shards"));
    order_->setToolTip(
        tr("Click a group's name to fold or unfold it. Slowest first: sorted by the longest of the "
           "last 20 checkpoints."));
    connect(order_, &QComboBox::currentIndexChanged, timeline_, [this](int order) {
        isOrderChosen_ = true;
        timeline_->setOrder(static_cast<TimelineOrder>(order));
    });
    row->addWidget(order_);
    auto* fit =
        headerButton(tr("Fit"),
                     tr("Fit the time range (F). Comma and period step through a lane, W and S "
                        "zoom, A and D pan. Shift-drag selects an area to summarise."),
                     header_);
    connect(fit, &QToolButton::clicked, timeline_, [this] { timeline_->fit(); });
    row->addWidget(fit);
    tableButton_ =
        headerButton(tr("Show as table"), tr("The same checkpoints as a table"), header_);
    tableButton_->setCheckable(true);
    connect(tableButton_, &QToolButton::toggled, this, [this](bool on) { showTable(on); });
    row->addWidget(tableButton_);
}

void TimelineView::buildPages()
{
    table_ = makePlainTable(model_, tr("Checkpoints, newest first"), this);
    table_->setSelectionMode(QAbstractItemView::SingleSelection);
    table_->horizontalHeader()->setStretchLastSection(true);
    table_->horizontalHeader()->setDefaultSectionSize(84);
    for (const auto& [column, width] : {std::pair{CheckpointTableModel::kTime, 212},
                                        {CheckpointTableModel::kId, 80},
                                        {CheckpointTableModel::kShard, 76},
                                        {CheckpointTableModel::kKind, 88},
                                        {CheckpointTableModel::kStatus, 100},
                                        {CheckpointTableModel::kN, 88},
                                        {CheckpointTableModel::kOffset, 116},
                                        {CheckpointTableModel::kKeys, 80},
                                        {CheckpointTableModel::kBytes, 92},
                                        {CheckpointTableModel::kSnapshotMs, 104},
                                        {CheckpointTableModel::kStoreMs, 88},
                                        {CheckpointTableModel::kInterval, 96}})
        table_->setColumnWidth(column, width);
    table_->viewport()->installEventFilter(this);
    connect(table_->selectionModel(), &QItemSelectionModel::currentRowChanged, this,
            [this](const QModelIndex& current) {
                if (!current.isValid()) return;
                const CheckpointInfo info = model_->rowAt(current.row());
                timeline_->selectCheckpoint(info);
                bridge_.selectShard(info.shard);
            });
    empty_ = makeEmptyLabel(
        tr("No shards yet. Each shard gets a lane here once an engine is connected."), this);
    pages_ = new QStackedWidget{this};
    pages_->insertWidget(kTimelinePage, timeline_);
    pages_->insertWidget(kTablePage, table_);
    pages_->insertWidget(kEmptyPage, empty_);
    if (!bridge_.snapshot()) pages_->setCurrentIndex(kEmptyPage);
    setFocusProxy(timeline_);
}

void TimelineView::connectBridge()
{
    redrawWithSnapshots(bridge_, this, [this] { refresh(); });
    connect(&bridge_, &EngineBridge::pausedChanged, this,
            [this](bool paused) { timeline_->setLive(!paused); });
    connect(&bridge_, &EngineBridge::selectionChanged, this, [this] {
        if (!isVisible()) return;
        timeline_->selectLane(bridge_.selectedShard());
        savepoints_->refresh();
    });
    connect(&bridge_.time(), &TimeRange::changed, this, &TimelineView::changeRange);
    connect(&retainedTimer_, &QTimer::timeout, this, &TimelineView::refreshRetained);
    connect(timeline_, &TimelineWidget::laneChosen, this,
            [this](ShardId shard) { bridge_.selectShard(shard); });
    connect(timeline_, &TimelineWidget::checkpointChosen, this, [this] { showSelected(); });
    connect(timeline_, &TimelineWidget::leftLive, this, [this] { bridge_.setPaused(true); });
    connect(timeline_, &TimelineWidget::liveWanted, this, [this] { bridge_.setPaused(false); });
}

void TimelineView::connectDetails()
{
    connect(timeline_, &TimelineWidget::areaMarked, this, [this] { showSelected(); });
    connect(&timeline_->markRow(), &MarkRow::choiceChanged, this, [this] {
        if (!timeline_->markRow().chosen().empty()) timeline_->unmark();
        showSelected();
    });
    connect(details_, &TimelineDetails::areaWanted, this, [this] {
        if (const std::optional<TimelineArea> area = timeline_->area())
            bridge_.time().zoom({std::llround(area->fromMs), std::llround(area->toMs)});
        else if (!timeline_->markRow().chosen().empty())
            bridge_.time().zoom(rangeAround(timeline_->markRow().chosen()));
    });
    connect(details_, &TimelineDetails::momentWanted, this, [this] {
        if (const auto* info = timeline_->selected()) bridge_.rewind(info->wallMs);
    });
    connect(details_, &TimelineDetails::recordsWanted, this, [this] {
        const auto* info = timeline_->selected();
        // `offset` is the one behind the newest record that the checkpoint contains.
        if (info != nullptr) Q_EMIT recordWanted(info->offset == 0 ? 0 : info->offset - 1);
    });
    connect(details_, &TimelineDetails::restoreWanted, this, &TimelineView::restoreSelected);
    connect(details_, &TimelineDetails::pinWanted, this, [this] {
        if (const auto* info = timeline_->selected()) savepoints_->pin(info->shard, info->id);
    });
}

void TimelineView::restoreSelected()
{
    const CheckpointInfo* info = timeline_->selected();
    if (info == nullptr || !bridge_.newest()) return;
    if (const SavepointSnapshot* savepoint = savepointOf(*info, *bridge_.newest()))
        bridge_.send(SavepointCommand{SavepointAction::kRestore, savepoint->name, info->shard}, {});
    else
        restoreShard(bridge_, info->shard, info->id);
}

void TimelineView::offerOrders(const ClusterSnapshot& newest)
{
    const int byNode = static_cast<int>(TimelineOrder::kNode);
    const QString text = newest.machines.empty() ? tr("By node") : tr("By machine");
    if (order_->itemText(byNode) != text) order_->setItemText(byNode, text);
    if (isOrderChosen_ || newest.shards.empty()) return;
    if (!newest.stages.empty())
        order_->setCurrentIndex(static_cast<int>(TimelineOrder::kStage));
    else if (!newest.machines.empty())
        order_->setCurrentIndex(byNode);
}

void TimelineView::changeRange()
{
    // The history of a stopped directory is reloaded regularly, which must not undo a zoom.
    const TimeRange& time = bridge_.time();
    const WallRange chosen = time.isAbsolute() ? time.chosen() : WallRange{0, time.spanMs()};
    if (std::exchange(chosen_, chosen) != chosen) timeline_->restart();
    refresh();
}

void TimelineView::refreshRetained()
{
    savepoints_->refresh();
    const SnapshotPtr& newest = bridge_.newest();
    if (!newest) return;
    timeline_->setNewest(newest);
    if (tableButton_->isChecked()) model_->setNewest(newest);
    legend_->setStatusKnown(newest->listsRestorable);
    const CheckpointInfo* info = timeline_->selected();
    details_->setStatus(
        info == nullptr ? CheckpointStatus::kDeleted : checkpointStatus(*info, *newest),
        bridge_.takesCommands());
    incomplete_->setText(incompleteText(*timeline_, bridge_.history()));
    incomplete_->setVisible(!incomplete_->text().isEmpty() && !tableButton_->isChecked());
    const SnapshotPtr& shown = bridge_.wholeSnapshot();
    gain_->setText(shown ? checkpointEffectText(*shown, bridge_.history()) : QString());
    gain_->setVisible(!gain_->text().isEmpty());
}

void TimelineView::refresh()
{
    // The history keeps everything, so a hidden page may wait until it is shown.
    if (!isVisible()) return;
    const SnapshotPtr& snapshot = bridge_.showsFuture() ? bridge_.newest() : bridge_.snapshot();
    if (snapshot != nullptr) {
        offerOrders(*bridge_.newest());
        timeline_->setPartition(bridge_.partitionFilter());
        timeline_->setSight(bridge_.sight());
        timeline_->setLive(!bridge_.paused());
        timeline_->setNewest(bridge_.newest());
        timeline_->observe(bridge_.history(), *snapshot, bridge_.time().visible());
        timeline_->setShownMoment(bridge_.rewound() ? std::optional(snapshot->wallMs)
                                                    : std::nullopt);
        if (tableButton_->isChecked())
            model_->observe(bridge_.history(), bridge_.partitionFilter());
    }
    const bool empty = timeline_->scene().empty() && (!snapshot || snapshot->machines.empty());
    header_->setVisible(!empty);
    if (empty)
        pages_->setCurrentIndex(kEmptyPage);
    else
        pages_->setCurrentIndex(tableButton_->isChecked() ? kTablePage : kTimelinePage);
}

void TimelineView::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    retainedTimer_.start(kRetainedEveryMs);
    refresh();
    timeline_->selectLane(bridge_.selectedShard());
    showSelected();
}

void TimelineView::hideEvent(QHideEvent* event)
{
    QWidget::hideEvent(event);
    retainedTimer_.stop();
    Q_EMIT detailsShown(false);
}

bool TimelineView::eventFilter(QObject* watched, QEvent* event)
{
    if (watched == table_->viewport()) {
        if (event->type() == QEvent::Enter) model_->setPaused(true);
        if (event->type() == QEvent::Leave) model_->setPaused(false);
    }
    return QWidget::eventFilter(watched, event);
}

void TimelineView::showSelected()
{
    const CheckpointInfo* info = timeline_->selected();
    const auto sum = timeline_->areaSummary();
    const std::vector<ClusterMark>& marks = timeline_->markRow().chosen();
    if (sum)
        details_->show(*timeline_->area(), *sum, *bridge_.newest());
    else if (!marks.empty())
        details_->show(marks);
    else if (info != nullptr)
        details_->show(*info, beforeOfSameKind(timeline_->scene(), *info), *bridge_.newest());
    refreshRetained();
    Q_EMIT detailsShown(sum || !marks.empty() || info != nullptr);
}

void TimelineView::showTable(bool table)
{
    tableButton_->setText(table ? tr("Show as timeline") : tr("Show as table"));
    refresh();
    refreshRetained();
    (table ? static_cast<QWidget*>(table_) : timeline_)->setFocus();
}

}  // namespace foreshard::ui
