#include "ui/timeline/timeline_view.h"

#include "ui/models/checkpoint_table_model.h"
#include "ui/theme/formatting.h"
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
        return bar.id < info.id && bar.kind == info.kind;
    });
    return found == bars.rend() ? nullptr : &*found;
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
      model_(new CheckpointTableModel{this})
{
    auto* column = new QVBoxLayout{this};
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    buildHeader();
    buildPages();
    column->addWidget(header_);
    column->addWidget(pages_, 1);
    details_->hide();
    connectBridge();
    connectDetails();
    timeline_->setLive(!bridge_.paused());
    refresh();
}

QWidget* TimelineView::details() const { return details_; }

void TimelineView::buildHeader()
{
    header_ = new QWidget{this};
    auto* row = new QHBoxLayout{header_};
    row->setContentsMargins(space::kAroundPanel, space::kUnit, space::kAroundPanel, space::kUnit);
    row->addWidget(new TimelineLegend{theme_, header_}, 1);
    order_ = new QComboBox{header_};
    order_->addItems({tr("By shard"), tr("By node"), tr("Slowest first")});
    order_->setAccessibleName(tr("Order of the shards"));
    order_->setToolTip(
        tr("By node: click a node's name to collapse its shards. Slowest first: sorted by the "
           "longest of the last 20 checkpoints."));
    connect(order_, &QComboBox::currentIndexChanged, timeline_,
            [this](int order) { timeline_->setOrder(static_cast<TimelineOrder>(order)); });
    row->addWidget(order_);
    auto* fit = headerButton(tr("Fit"),
                             tr("Fit all data (F). Comma and period step through a lane, W and S "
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
    setFocusProxy(timeline_);
}

void TimelineView::connectBridge()
{
    connect(&bridge_, &EngineBridge::snapshotChanged, this, [this] { refresh(); });
    connect(&bridge_, &EngineBridge::pausedChanged, this,
            [this](bool paused) { timeline_->setLive(!paused); });
    connect(&bridge_, &EngineBridge::selectionChanged, this,
            [this] { timeline_->selectLane(bridge_.selectedShard()); });
    connect(timeline_, &TimelineWidget::laneChosen, this,
            [this](ShardId shard) { bridge_.selectShard(shard); });
    connect(timeline_, &TimelineWidget::checkpointChosen, this, [this] { showSelected(); });
    connect(timeline_, &TimelineWidget::leftLive, this, [this] { bridge_.setPaused(true); });
    connect(timeline_, &TimelineWidget::liveWanted, this, [this] { bridge_.setPaused(false); });
}

void TimelineView::connectDetails()
{
    connect(timeline_, &TimelineWidget::areaMarked, this, [this] { showSelected(); });
    connect(details_, &TimelineDetails::areaWanted, timeline_, &TimelineWidget::fit);
    connect(details_, &TimelineDetails::momentWanted, this, [this] {
        if (const auto* info = timeline_->selected()) bridge_.rewind(info->wallMs);
    });
    connect(details_, &TimelineDetails::recordsWanted, this, [this] {
        const auto* info = timeline_->selected();
        // `offset` is the one behind the newest record that the checkpoint contains.
        if (info != nullptr) Q_EMIT recordWanted(info->offset == 0 ? 0 : info->offset - 1);
    });
    connect(details_, &TimelineDetails::restoreWanted, this, [this] {
        if (const auto* info = timeline_->selected()) Q_EMIT restoreWanted(info->shard, info->id);
    });
}

void TimelineView::refresh()
{
    const SnapshotPtr& snapshot = bridge_.snapshot();
    // The history keeps everything, so a hidden page may wait until it is shown.
    if (snapshot != nullptr && (isVisible() || timeline_->scene().empty())) {
        timeline_->setSight(bridge_.sight());
        timeline_->observe(bridge_.history(), *snapshot);
        timeline_->setShownMoment(bridge_.rewound() ? std::optional(snapshot->wallMs)
                                                    : std::nullopt);
        model_->observe(bridge_.history());
    }
    const bool empty = timeline_->scene().empty();
    details_->setCanRestore(bridge_.takesCommands());
    header_->setVisible(!empty);
    if (empty)
        pages_->setCurrentIndex(kEmptyPage);
    else
        pages_->setCurrentIndex(tableButton_->isChecked() ? kTablePage : kTimelinePage);
}

void TimelineView::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    refresh();
    timeline_->selectLane(bridge_.selectedShard());
    showSelected();
}

void TimelineView::hideEvent(QHideEvent* event)
{
    QWidget::hideEvent(event);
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
    if (sum)
        details_->show(*timeline_->area(), *sum);
    else if (info != nullptr)
        details_->show(*info, beforeOfSameKind(timeline_->scene(), *info));
    Q_EMIT detailsShown(sum || info != nullptr);
}

void TimelineView::showTable(bool table)
{
    tableButton_->setText(table ? tr("Show as timeline") : tr("Show as table"));
    refresh();
    (table ? static_cast<QWidget*>(table_) : timeline_)->setFocus();
}

}  // namespace foreshard::ui
