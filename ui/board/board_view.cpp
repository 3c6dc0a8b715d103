#include "ui/board/board_view.h"

#include "engine/common/model/scaling/release_command.h"
#include "ui/board/board_menus.h"
#include "ui/board/move_plan.h"
#include "ui/board/partition_controls.h"
#include "ui/bridge/partition_texts.h"
#include "ui/bridge/commands/shard_commands.h"
#include "ui/bridge/shard_names.h"
#include "ui/bridge/stage_names.h"
#include "ui/theme/formatting.h"
#include "ui/theme/icons.h"

#include <QHeaderView>
#include <QLabel>
#include <QMenu>
#include <QSortFilterProxyModel>
#include <QStackedWidget>
#include <QStyle>
#include <QTableView>
#include <QVBoxLayout>

namespace foreshard::ui {
namespace {

QMenu* makeRescaleMenu(PlanDraft& draft, QWidget* parent, const ClusterSnapshot& snapshot)
{
    const bool staged = !snapshot.stages.empty();
    auto* menu = new QMenu(
        staged ? QObject::tr("Shards per stage") : QObject::tr("Number of shards"), parent);
    const auto now = static_cast<std::uint32_t>(
        (staged ? snapshot.stages.front().shards : snapshot.shards.size())
        / std::max<std::size_t>(1, snapshot.partitions.size()));
    for (const std::uint32_t count : std::set{now / 2, now - 1, now + 1, 2 * now, 4 * now}) {
        if (now == 0 || count == 0 || count > kSlotCount) continue;
        menu->addAction(QString::number(count), &draft, [&draft, count] {
            draft.propose(RescaleCommand{count}, QObject::tr("%1 shards").arg(count));
        });
    }
    return menu;
}

QMenu* makeDraftMenu(const ClusterSnapshot& snapshot, PlanDraft& draft,
                     const std::vector<ShardId>& shards, QWidget* parent)
{
    auto* menu = new QMenu(parent);
    if (shards.empty()) {
        menu->addAction(
            QObject::tr("Select a shard first: click its card, or use the arrow keys."));
        return menu;
    }
    for (const NodeSnapshot& node : snapshot.nodes) {
        const MovePlan plan = planMove(snapshot, shards, node.id);
        const std::vector<PlanStep> steps = moveSteps(plan.shards, node.id);
        QAction* action =
            menu->addAction(plan.target, &draft, [&draft, steps] { draft.gather(steps); });
        action->setEnabled(plan.possible());
    }
    return menu;
}

bool spanPartitions(const std::vector<ShardId>& shards)
{
    return std::ranges::adjacent_find(shards, std::not_equal_to(), partitionOfShard)
           != shards.end();
}

void offerIsolation(QMenu& menu, PlanDraft& draft, const ShardSnapshot* shard)
{
    if (shard == nullptr || shard->hottestKey.empty()) return;
    const IsolateCommand isolate{shard->hottestKey, shard->node, 1, shard->stage};
    const QString text =
        QObject::tr("Isolate key %1 in its own shard").arg(plainText(isolate.key, 40));
    menu.addAction(QString(text).replace(u'&', QStringLiteral("&&")), &draft,
                   [&draft, isolate, text] { draft.propose(isolate, text); });
}

bool canMerge(const ClusterSnapshot& snapshot, const std::vector<ShardId>& shards)
{
    return shards.size() > 1 && stagesOfShards(snapshot, shards).size() == 1
           && !spanPartitions(shards);
}

bool canSplit(const ClusterSnapshot& snapshot, const std::vector<ShardId>& shards)
{
    return snapshot.stages.empty() || !stagesOfShards(snapshot, shards).contains(0);
}

QLabel* makeHint(QWidget* parent)
{
    auto* hint = new QLabel(parent);
    hint->setTextFormat(Qt::PlainText);
    hint->setMinimumHeight(space::kRowHeight);
    hint->setIndent(space::kAroundPanel);
    hint->setAccessibleName(QObject::tr("Preview of the change"));
    hint->setMinimumWidth(1);  // long forecasts are cut, never widen the window
    return hint;
}

// Visible while the shown moment is in the future.
QLabel* makeForecastBanner(EngineBridge& bridge, const Theme& theme, QWidget* parent)
{
    auto* banner = new QLabel(parent);
    banner->setTextFormat(Qt::PlainText);
    const auto recolour = [banner, &theme] {
        banner->setStyleSheet(QStringLiteral("background: %1; padding: %2px %3px; font-weight: 600")
                                  .arg(theme.tokens().band.name(QColor::HexArgb))
                                  .arg(space::kUnit)
                                  .arg(space::kBetweenCards));
    };
    const auto refresh = [banner, &bridge] {
        banner->setVisible(bridge.showsFuture());
        if (!bridge.showsFuture()) return;
        const QString time = formatTime(bridge.snapshot()->wallMs).left(8);
        // The choice of a stage takes the room of the full text.
        banner->setText(bridge.snapshot()->stages.empty()
                            ? QObject::tr("Forecast for %1 UTC").arg(time)
                            : QObject::tr("Forecast"));
    };
    QObject::connect(&theme, &Theme::changed, banner, recolour);
    QObject::connect(&bridge, &EngineBridge::snapshotChanged, banner, refresh);
    recolour();
    refresh();
    return banner;
}

// Empty: the column's title is.
QString widestIn(int column)
{
    switch (column) {
        case ShardTableModel::kState:
            return shardStateText(ShardState::kRestoring);
        case ShardTableModel::kReason:
            return QString(29, u'x');
        case ShardTableModel::kClass:
            return loadClassText(LoadClass::kMedium);
        case ShardTableModel::kCheckpoint:
            return QStringLiteral("00:00:00.000");
        case ShardTableModel::kPredicted:
        case ShardTableModel::kActual:
            return QStringLiteral("0.0000 %");
        case ShardTableModel::kRate:
            return formatRate(99'000);
        default:
            return {};
    }
}

}  // namespace

BoardView::BoardView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent), bridge_(bridge), theme_(theme)
{
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    bar_ = new BoardBar(theme_, this);
    bar_->layout()->addWidget(makeForecastBanner(bridge_, theme_, bar_));
    column->addWidget(bar_);
    stack_ = new QStackedWidget(this);
    column->addWidget(stack_, 1);
    buildBoard();
    buildBar();
    buildTable();
    hint_ = makeHint(this);
    column->addWidget(hint_);
    draft_ = new PlanDraft(bridge_, this);
    column->addWidget(draft_);
    plans_ = new PlanTray(bridge_, this);
    plans_->addControl(makeBalanceControls(bridge_, *draft_, plans_));
    column->addWidget(plans_);
    connect(board_, &ShardBoard::movesGathered, draft_, &PlanDraft::stage);
    connect(draft_, &PlanDraft::changed, this,
            [this] { board_->showDraft(draft_->plan(), draft_->effect()); });
    connect(draft_, &PlanDraft::closed, this, [this] { stack_->currentWidget()->setFocus(); });
    buildActions();
    showPreview({}, true);
    setFocusProxy(board_);
    connect(&bridge_, &EngineBridge::selectionChanged, this, &BoardView::selectRowOfSelection);
    const auto allow = [this] {
        const bool hasShards = !lacksShards(bridge_.newest().get());
        for (QAction* action : shardActions_)
            action->setEnabled(bridge_.takesCommands() && (hasShards || action == actions_.move));
        if (!board_->gestureUnderWay()) showPreview({}, true);
    };
    connect(&bridge_, &EngineBridge::selectionChanged, this, allow);
    connect(&bridge_, &EngineBridge::linkChanged, this, allow);
    connect(&bridge_, &EngineBridge::clusterReplaced, this, allow);
    connect(&bridge_, &EngineBridge::pausedChanged, this, allow);
    connect(&bridge_, &EngineBridge::snapshotChanged, this,
            [allow, shown = EngineState{}](const SnapshotPtr& snapshot) mutable {
                if (snapshot && std::exchange(shown, snapshot->state) != snapshot->state) allow();
            });
}

// ~QWidget takes the focus from the board, whose signal would then reach a destroyed view.
BoardView::~BoardView() { board_->disconnect(this); }

void BoardView::buildBoard()
{
    board_ = new ShardBoard(bridge_, theme_, stack_);
    stack_->addWidget(board_);
    connect(board_, &ShardBoard::previewChanged, this, &BoardView::showPreview);
    connect(&board_->input(), &BoardInput::shardMenuRequested, this, &BoardView::showShardMenu);
    connect(&board_->input(), &BoardInput::nodeMenuRequested, this, &BoardView::showNodeMenu);
    connect(&board_->input(), &BoardInput::partitionMenuRequested, this,
            [this](std::uint32_t id, QPoint at) { popUpPartitionMenu(bridge_, *draft_, id, at); });
    connect(&board_->input(), &BoardInput::intervalMenuRequested, this,
            &BoardView::showIntervalMenu);
    connect(&board_->input(), &BoardInput::checkpointRequested, this, &BoardView::checkpointChosen);
}

void BoardView::buildBar()
{
    connect(bar_, &BoardBar::choiceChanged, this, [this] { board_->choose(bar_->choice()); });
    connect(bar_, &BoardBar::left, this, [this] { stack_->currentWidget()->setFocus(); });
    const auto say = [this] {
        bar_->setScale(bridge_.showsFuture() ? QString() : board_->scaleText());
        if (!bridge_.snapshot()) return;
        bar_->setStages(stageNamesOf(*bridge_.snapshot()));
        bar_->setCount(board_->cardsShown(), bridge_.wholeSnapshot()->shards.size());
    };
    connect(board_, &ShardBoard::shown, this, say);
    say();
}

void BoardView::buildTable()
{
    model_ = new ShardTableModel(bridge_, this);
    model_->setFollowing(false);
    sorted_ = new QSortFilterProxyModel(this);
    sorted_->setSourceModel(model_);
    sorted_->setSortRole(Qt::UserRole);
    // Rows stay where they are while figures change; a click on a header sorts anew.
    sorted_->setDynamicSortFilter(false);
    table_ = new QTableView(stack_);
    table_->setModel(sorted_);
    table_->setAccessibleName(tr("Shards"));
    table_->setSelectionBehavior(QAbstractItemView::SelectRows);
    table_->setSelectionMode(QAbstractItemView::ExtendedSelection);
    table_->setSortingEnabled(true);
    table_->sortByColumn(ShardTableModel::kShard, Qt::AscendingOrder);
    table_->setShowGrid(false);
    table_->setAlternatingRowColors(true);
    table_->setTabKeyNavigation(false);
    table_->verticalHeader()->hide();
    table_->verticalHeader()->setMinimumSectionSize(space::kRowHeight);
    table_->verticalHeader()->setMaximumSectionSize(2 * space::kRowHeight);
    table_->verticalHeader()->setSectionResizeMode(QHeaderView::Stretch);
    table_->horizontalHeader()->setHighlightSections(false);
    connect(sorted_, &QAbstractItemModel::modelReset, this, [header = table_->horizontalHeader()] {
        header->moveSection(header->visualIndex(ShardTableModel::kStage), 1);
    });
    table_->setContextMenuPolicy(Qt::CustomContextMenu);
    const QFontMetrics metrics(theme_.body());
    for (int i = 0; i < ShardTableModel::kColumns; ++i) {
        const QString title = model_->headerData(i, Qt::Horizontal, Qt::DisplayRole).toString();
        const int wanted =
            std::max(metrics.horizontalAdvance(title), metrics.horizontalAdvance(widestIn(i)));
        table_->setColumnWidth(i, std::max(72, wanted + 32));
    }
    stack_->addWidget(table_);
    connect(table_, &QTableView::customContextMenuRequested, this,
            [this](QPoint at) { showShardMenu(table_->viewport()->mapToGlobal(at)); });
    connect(table_->selectionModel(), &QItemSelectionModel::currentRowChanged, this,
            [this](const QModelIndex& now) {
                if (now.isValid() && showsTable())
                    bridge_.selectShard(model_->shardAt(sorted_->mapToSource(now).row()));
            });
}

bool BoardView::event(QEvent* event)
{
    const QEvent::Type type = event->type();
    if (type == QEvent::Resize)
        board_->setFitHeight(height() - bar_->sizeHint().height() - space::kRowHeight
                             - PlanTray::kLineHeight);
    if (type == QEvent::Show || type == QEvent::Hide)
        model_->setFollowing(type == QEvent::Show && showsTable());
    return QWidget::event(event);
}

void BoardView::buildActions()
{
    const auto make = [this](const QString& name, const QString& text, const QKeySequence& key) {
        auto* action = new QAction(text, this);
        action->setObjectName(name);
        action->setShortcut(key);
        action->setShortcutContext(Qt::WidgetWithChildrenShortcut);
        addAction(action);
        // From the menu bar they can be chosen on any page.
        connect(action, &QAction::triggered, this, [this] {
            if (!isVisible()) Q_EMIT seenWanted();
        });
        return action;
    };
    actions_.table = make(QStringLiteral("boardTable"), tr("Show as table"), Qt::Key_T);
    actions_.table->setCheckable(true);
    connect(actions_.table, &QAction::toggled, this, &BoardView::setTable);
    actions_.filter = make(QStringLiteral("boardFilter"), tr("Filter the shards"), Qt::Key_Slash);
    connect(actions_.filter, &QAction::triggered, this, [this] {
        setTable(false);
        bar_->focusFilter();
    });
    if (bridge_.readOnly()) return;
    actions_.move = make(QStringLiteral("boardMove"), tr("Move\u2026"), Qt::Key_M);
    connect(actions_.move, &QAction::triggered, this, [this] {
        setTable(false);
        board_->beginMove();
    });
    actions_.stage = make(QStringLiteral("boardStage"), tr("Draft a move\u2026"), Qt::Key_D);
    connect(actions_.stage, &QAction::triggered, this, [this] {
        const auto partition = bridge_.selectedPartition();
        if (const SnapshotPtr now = bridge_.snapshot())
            popUpWithHeading(partition
                                 ? makePartitionMoveMenu(bridge_, *draft_, *partition, true, this)
                                 : makeDraftMenu(*now, *draft_, chosen(), this),
                             tr("Draft a move to"), mapToGlobal(rect().center()));
    });
    actions_.interval = make(QStringLiteral("boardInterval"), tr("Set interval\u2026"), Qt::Key_I);
    connect(actions_.interval, &QAction::triggered, this,
            [this] { showIntervalMenu(mapToGlobal(rect().center())); });
    actions_.checkpoint = make(QStringLiteral("boardCheckpoint"), tr("Checkpoint now"), Qt::Key_C);
    connect(actions_.checkpoint, &QAction::triggered, this, &BoardView::checkpointChosen);
    actions_.split = make(QStringLiteral("boardSplit"), tr("Split\u2026"), Qt::Key_S);
    connect(actions_.split, &QAction::triggered, this,
            [this] { showSplitMenu(mapToGlobal(rect().center())); });
    actions_.merge = make(QStringLiteral("boardMerge"), tr("Merge the selected shards"), Qt::Key_J);
    connect(actions_.merge, &QAction::triggered, this, &BoardView::mergeChosen);
    actions_.balance =
        make(QStringLiteral("boardBalance"), tr("Balance the load\u2026"), Qt::Key_B);
    connect(actions_.balance, &QAction::triggered, this,
            [this] { draftBalance(bridge_, *draft_); });
    actions_.undo = make(QStringLiteral("boardUndo"), tr("Undo the plan"), QKeySequence::Undo);
    connect(actions_.undo, &QAction::triggered, plans_, &PlanTray::undo);
    shardActions_ = {actions_.move,     actions_.stage,      actions_.split,   actions_.merge,
                     actions_.interval, actions_.checkpoint, actions_.balance, actions_.undo};
    applyTheme();
}

void BoardView::applyTheme()
{
    if (actions_.move == nullptr) return;
    actions_.move->setIcon(icon(QStringLiteral("move"), theme_));
    actions_.interval->setIcon(icon(QStringLiteral("interval"), theme_));
    actions_.checkpoint->setIcon(icon(QStringLiteral("checkpoint"), theme_));
}

bool BoardView::showsTable() const { return stack_->currentWidget() == table_; }

void BoardView::setStale(bool stale) { board_->setStale(stale); }

void BoardView::setTable(bool table)
{
    if (actions_.table->isChecked() != table) {
        actions_.table->setChecked(table);  // toggled() calls this function again
        return;
    }
    model_->setFollowing(table);
    // Select first: on getting the focus the table would select its first row.
    if (table) selectRowOfSelection();
    stack_->setCurrentWidget(table ? static_cast<QWidget*>(table_) : board_);
    bar_->setVisible(!table);
    setFocusProxy(stack_->currentWidget());
    stack_->currentWidget()->setFocus();
    showPreview({}, true);
}

std::vector<ShardId> BoardView::chosen() const
{
    if (!showsTable()) return board_->chosenShards();
    std::vector<ShardId> shards;
    for (const QModelIndex& row : table_->selectionModel()->selectedRows())
        shards.push_back(model_->shardAt(sorted_->mapToSource(row).row()));
    return shards;
}

void BoardView::selectRowOfSelection()
{
    const auto shard = bridge_.selectedShard();
    const int row = shard ? model_->rowOf(*shard) : -1;
    if (row < 0) return;
    const QModelIndex at = sorted_->mapFromSource(model_->index(row, 0));
    if (at.row() != table_->currentIndex().row()) table_->setCurrentIndex(at);
}

void BoardView::checkpointChosen()
{
    if (!bridge_.takesCommands()) return;
    checkpointShards(bridge_, chosen());
}

void BoardView::mergeChosen()
{
    const std::vector<ShardId> shards = chosen();
    if (!bridge_.takesCommands() || shards.size() < 2) return;
    const SnapshotPtr now = bridge_.snapshot();
    if (spanPartitions(shards))
        return showPreview(tr("Only shards of the same partition can be merged."), false);
    if (!canMerge(*now, shards))
        return showPreview(tr("Only shards of the same stage can be merged."), false);
    std::vector<PlanStep> steps;
    QStringList others;
    for (std::size_t i = 1; i < shards.size(); ++i) {
        steps.push_back({PlanStepKind::kMerge, shards.front(), {}, {}, shards[i]});
        others.append(shardNumber(*now, shards[i]));
    }
    draft_->propose(
        PlanCommand{std::move(steps)},
        tr("merge %1 into %2")
            .arg(others.join(QStringLiteral(", ")), shardName(*now, shards.front())));
}

void BoardView::showSplitMenu(QPoint global)
{
    if (!bridge_.takesCommands() || chosen().empty()) return;
    if (!canSplit(*bridge_.snapshot(), chosen()))
        return showPreview(tr("The shard that logs the source cannot be split."), false);
    const QString name = nameOfShards(*bridge_.snapshot(), chosen());
    popUpWithHeading(makeSplitMenu(bridge_, *draft_, chosen(), this),
                     tr("Split %1: place the new shard on").arg(name), global);
}

void BoardView::showIntervalMenu(QPoint global)
{
    if (!bridge_.takesCommands() || chosen().empty()) return;
    const QString name = nameOfShards(*bridge_.snapshot(), chosen());
    popUpWithHeading(makeIntervalMenu(bridge_, chosen(), this),
                     tr("Checkpoint interval of %1").arg(name), global);
}

void BoardView::showShardMenu(QPoint global)
{
    const auto shards = chosen();
    if (shards.empty()) return;
    auto* menu = new QMenu(this);
    menu->setAttribute(Qt::WA_DeleteOnClose);
    const QString name = shardName(*bridge_.snapshot(), shards.front());
    if (bridge_.takesCommands()) {
        QMenu* moveMenu = makeMoveMenu(bridge_, *draft_, shards, menu);
        moveMenu->setTitle(shards.size() == 1 ? tr("Move %1 to").arg(name)
                                              : tr("Move %1 shards to").arg(shards.size()));
        menu->addMenu(moveMenu);
        menu->addAction(actions_.move);
        if (canSplit(*bridge_.snapshot(), shards))
            menu->addMenu(makeSplitMenu(bridge_, *draft_, shards, menu));
        if (canMerge(*bridge_.snapshot(), shards)) menu->addAction(actions_.merge);
        offerIsolation(*menu, *draft_, itemWithId(bridge_.snapshot()->shards, shards.front()));
        menu->addMenu(makeIntervalMenu(bridge_, shards, menu));
        menu->addMenu(makeStandbyMenu(bridge_, shards, menu));
        menu->addAction(actions_.checkpoint);
        menu->addSeparator();
    }
    menu->addAction(tr("Explain %1").arg(name), this,
                    [this, shard = shards.front()] { Q_EMIT whyRequested(shard); });
    menu->addAction(actions_.table);
    menu->popup(global);
}

void BoardView::showNodeMenu(NodeId node, QPoint global)
{
    if (!bridge_.takesCommands()) return;
    auto* menu = new QMenu(this);
    menu->setAttribute(Qt::WA_DeleteOnClose);
    const SnapshotPtr now = bridge_.wholeSnapshot();
    const QString name = nodeName(*now, node);
    menu->addAction(tr("Drain %1: move its shards to the others\u2026").arg(name), this,
                    [this, node] { draft_->drain(node); });
    menu->addAction((isCordoned(bridge_, node) ? tr("Uncordon %1") : tr("Cordon %1")).arg(name),
                    this, [this, node] { toggleCordon(bridge_, node); });
    menu->addAction(actions_.balance);
    menu->addAction(tr("Release manual placements"), this,
                    [this] { bridge_.send(releaseCommand(), {}); });
    menu->addMenu(makeRescaleMenu(*draft_, menu, *now));
    menu->addSeparator();
    menu->addAction(icon(QStringLiteral("kill"), theme_),
                    tr("Kill %1 (drill)\u2026").arg(name), this,
                    [this, node] { Q_EMIT killRequested(node); });
    menu->popup(global);
}

void BoardView::showPreview(const QString& text, bool possible)
{
    QString line = text;
    if (board_->gestureUnderWay()) {
        line += tr("   Enter: move   Space: add to draft   Esc: cancel");
        if (hint_->fontMetrics().horizontalAdvance(line) + hint_->indent() > width()) line = text;
    } else if (!possible) {
        line.prepend(u"\u25B3 ");
    } else if (showsTable()) {
        line = tr("T: back to the board");
    } else if (bridge_.readOnly() || (bridge_.newest() && isSkewed(bridge_.newest()->protocol))) {
        line = tr("Read-only. Arrows: select   T: table");
    } else if (bridge_.newest() && bridge_.newest()->state == EngineState::kFailed) {
        line = tr("Changes are disabled: the engine has failed.");
    } else if (!bridge_.takesCommands()) {
        line = bridge_.rewound() ? tr("Showing the past: changes are disabled.   Arrows: select")
                                 : tr("Changes are disabled: no running engine is connected.");
    } else if (bridge_.showsFuture()) {
        line = tr("Drag a card to draft a move; nothing changes until you apply it.");
    } else if (isWholeCluster(bridge_.newest().get())) {
        line = tr("Drag a shard or a partition to a machine.   P: select partition   M: move   "
                  "D: draft   S: split   I: interval");
    } else {
        line =
            tr("Drag a card to a column, or press M.   D: draft   S: split   J: merge   "
               "B: balance   I: interval   C: checkpoint   T: table");
    }
    hint_->setText(line);
    hint_->setProperty("role", !possible                   ? QStringLiteral("failed")
                               : board_->gestureUnderWay() ? QStringLiteral("accent")
                                                           : QStringLiteral("faint"));
    hint_->style()->unpolish(hint_);  // the role decides the colour
    hint_->style()->polish(hint_);
}

}  // namespace foreshard::ui
