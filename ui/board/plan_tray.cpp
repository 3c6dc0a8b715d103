#include "ui/board/plan_tray.h"

#include "ui/bridge/partition_texts.h"
#include "ui/bridge/commands/shard_commands.h"
#include "ui/models/event_feed_model.h"
#include "ui/theme/formatting.h"
#include "ui/theme/tokens.h"
#include "ui/widgets/plain_table.h"

#include <QHBoxLayout>
#include <QLabel>
#include <QPushButton>
#include <QRegularExpression>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr int kRowsShown = 4;
constexpr std::size_t kPlansListed = 100;

QString phaseText(const MoveSnapshot& move)
{
    switch (move.phase) {
        case MovePhase::kFollowing:
            return QObject::tr("%1 is catching up").arg(nodeName(move.to));
        case MovePhase::kCommitting:
            return QObject::tr("committing");
        case MovePhase::kRestoring:
            return QObject::tr("%1 is taking over").arg(nodeName(move.to));
        case MovePhase::kDone:
            return QObject::tr("done, paused %1 ms").arg(move.pauseMs);
        case MovePhase::kFailed:
            return QObject::tr("failed; the shard was not moved");
    }
    return {};
}

// Of a plan of several steps: how far it is, or how it went beside the forecast.
QString progressText(const PlanSnapshot& plan)
{
    if (plan.left > 0)
        return QObject::tr("%1 of %2 steps done").arg(plan.steps - plan.left).arg(plan.steps);
    if (!plan.outcome.empty()) return engineText(plan.outcome);
    if (plan.expectedMs == 0) return QObject::tr("done");
    // None, or control has changed since and nobody knows.
    if (plan.pauseMs == 0)
        return QObject::tr("done in %1 ms (forecast %2 ms)").arg(plan.tookMs).arg(plan.expectedMs);
    return QObject::tr("done in %1 ms (forecast %2 ms), paused %3 ms (forecast %4 ms)")
        .arg(plan.tookMs)
        .arg(plan.expectedMs)
        .arg(plan.pauseMs)
        .arg(plan.expectedPauseMs);
}

PlanTableModel::Row rowOf(const PlanSnapshot& plan, const ClusterSnapshot& snapshot)
{
    PlanTableModel::Row row{plan.index,         engineText(plan.reason),
                            progressText(plan), engineText(plan.actor),
                            plan.wallMs,        engineText(plan.obstacle)};
    row.underWay = plan.left > 0;
    row.number = planNumber(snapshot, plan.index);
    if (plan.steps != 1 || plan.expectedMs != 0) return row;
    for (const MoveSnapshot& move : snapshot.moves) {
        if (move.committedAt != plan.index) continue;
        row.state = phaseText(move);
    }
    return row;
}

// What is under way is cancelled, what is done is undone.
bool canBeTakenBack(const PlanTableModel::Row& row)
{
    return row.underWay || (row.plan != 0 && row.obstacle.isEmpty());
}

// A cluster may start a worker before it lists a plan. Until then, Undo would hit an older one.
bool mayUndoNow(const EngineBridge& bridge)
{
    const auto waits = [](const SentCommand& one) {
        return !one.asks && one.outcome == CommandOutcome::kWaiting;
    };
    return bridge.takesCommands()
           && !(isWholeCluster(bridge.newest().get())
                && std::ranges::any_of(bridge.commands().commands(), waits));
}

}  // namespace

void PlanTableModel::show(const ClusterSnapshot& snapshot)
{
    std::vector<Row> rows;
    for (std::size_t i = 0; i < snapshot.plans.size(); ++i)
        if (i + kPlansListed >= snapshot.plans.size() || snapshot.plans[i].left > 0)
            rows.push_back(rowOf(snapshot.plans[i], snapshot));
    for (const MoveSnapshot& move : snapshot.moves) {
        // In a partitioned cluster, such a move is a part of a larger change.
        if (move.committedAt != 0 || !snapshot.partitions.empty()) continue;
        const bool ofPlan = std::any_of(
            snapshot.plans.begin(), snapshot.plans.end(),
            [&](const PlanSnapshot& one) { return one.left > 0 && one.index == move.plan.value; });
        if (ofPlan) continue;
        Row row;
        row.underWay = !isOver(move.phase);
        row.moving = move.shard;
        row.what = tr("%1 moves from %2 to %3")
                       .arg(shardName(move.shard), nodeName(move.from), nodeName(move.to));
        row.state = phaseText(move);
        row.wallMs = move.startedWallMs;
        row.obstacle = tr("it has not finished yet");
        rows.push_back(std::move(row));
    }
    for (Row& row : rows)
        for (QString* text : {&row.what, &row.state, &row.obstacle})
            *text = withClusterNames(snapshot, *text);
    std::reverse(rows.begin(), rows.end());
    if (rows == rows_) return;
    const bool sameRows = rows.size() == rows_.size();
    if (!sameRows) beginResetModel();
    rows_ = std::move(rows);
    if (!sameRows) return endResetModel();
    Q_EMIT dataChanged(index(0, 0), index(rowCount() - 1, kColumns - 1));
}

int PlanTableModel::rowCount(const QModelIndex& parent) const
{
    return parent.isValid() ? 0 : static_cast<int>(rows_.size());
}

int PlanTableModel::columnCount(const QModelIndex& parent) const
{
    return parent.isValid() ? 0 : kColumns;
}

QVariant PlanTableModel::data(const QModelIndex& index, int role) const
{
    const Row& row = rows_[static_cast<std::size_t>(index.row())];
    if (role == Qt::ToolTipRole) {
        const QString undo = row.obstacle.isEmpty() ? tr("Can be undone")
                                                    : tr("Cannot be undone: %1").arg(row.obstacle);
        const QStringList lines{row.what, row.state, utcCell(row.wallMs), undo};
        return tipCell(lines.join(QLatin1Char('\n')))
            .replace(QLatin1Char('\n'), QStringLiteral("<br>"));
    }
    if (role != Qt::DisplayRole) return {};
    switch (index.column()) {
        case kWhat:
            return row.plan == 0 ? row.what : tr("%1: %2").arg(row.number, row.what);
        case kState:
            return row.state;
        case kActor:
            return row.actor.section(QStringLiteral(" (key "), 0, 0);  // the audit has that
        case kTime:
            return utcCell(row.wallMs).section(QLatin1Char(' '), 1).left(8);
        default:
            return {};
    }
}

QVariant PlanTableModel::headerData(int section, Qt::Orientation orientation, int role) const
{
    if (role != Qt::DisplayRole || orientation != Qt::Horizontal) return {};
    static const std::array<const char*, kColumns> kTitles = {
        QT_TR_NOOP("Plan"), QT_TR_NOOP("State"), QT_TR_NOOP("Requested by"),
        QT_TR_NOOP("Time (UTC)")};
    return tr(kTitles[static_cast<std::size_t>(section)]);
}

PlanTray::PlanTray(EngineBridge& bridge, QWidget* parent) : QWidget(parent), bridge_(bridge)
{
    model_ = new PlanTableModel(this);
    table_ = makePlainTable(model_, tr("Plans"), this);
    table_->setSelectionMode(QAbstractItemView::SingleSelection);
    table_->horizontalHeader()->setDefaultAlignment(Qt::AlignLeft | Qt::AlignVCenter);
    // What a narrow window has no room for stands in the tool tip.
    table_->horizontalHeader()->setSectionResizeMode(PlanTableModel::kWhat, QHeaderView::Stretch);
    table_->setFixedHeight((kRowsShown + 1) * space::kRowHeight + space::kInCard);
    table_->hide();
    undo_ = new QPushButton(tr("Undo"), this);
    open_ = new QPushButton(this);
    open_->setCheckable(true);
    open_->setAccessibleName(tr("Show all plans"));
    newest_ = new QLabel(this);
    newest_->setTextFormat(Qt::PlainText);
    newest_->setProperty("role", QStringLiteral("soft"));
    newest_->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Fixed);
    newest_->setFixedHeight(kLineHeight);
    auto* row = line_ = new QHBoxLayout;
    row->setSpacing(space::kInCard);
    row->addWidget(newest_, 1);
    row->addWidget(undo_);
    row->addWidget(open_);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(space::kAroundPanel, 0, space::kAroundPanel, 0);
    column->setSpacing(0);
    column->addLayout(row);
    column->addWidget(table_);
    connect(open_, &QPushButton::toggled, this, [this](bool open) {
        table_->setVisible(open);
        table_->clearSelection();
        refresh();
    });
    connect(undo_, &QPushButton::clicked, this, &PlanTray::undo);
    connect(&bridge_, &EngineBridge::snapshotChanged, this, &PlanTray::refresh);
    connect(&bridge_, &EngineBridge::replyArrived, this, &PlanTray::showChosen);
    connect(&bridge_, &EngineBridge::linkChanged, this, &PlanTray::showChosen);
    connect(table_->selectionModel(), &QItemSelectionModel::selectionChanged, this,
            &PlanTray::showChosen);
    undo_->setVisible(!bridge_.readOnly());
}

void PlanTray::addControl(QWidget* control) { line_->insertWidget(1, control); }

void PlanTray::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    refresh();
}

void PlanTray::refresh()
{
    if (!isVisible()) return;
    if (bridge_.snapshot()) model_->show(*bridge_.wholeSnapshot());
    const std::vector<PlanTableModel::Row>& rows = model_->rows();
    QString line =
        rows.empty() ? tr("No plans yet")
                     : tr("Latest plan: %1 \u00B7 %2").arg(rows.front().what, rows.front().state);
    // The list of plans has the forecasts too.
    static const QRegularExpression kForecasts(QStringLiteral(R"( \([^)]*\))"));
    if (newest_->fontMetrics().horizontalAdvance(line) > newest_->width()) line.remove(kForecasts);
    newest_->setText(newest_->fontMetrics().elidedText(line, Qt::ElideRight, newest_->width()));
    open_->setText(open_->isChecked() ? tr("Hide plans") : tr("All plans (%1)").arg(rows.size()));
    showChosen();
    if (!open_->isChecked()) return;
    for (const int column :
         {PlanTableModel::kState, PlanTableModel::kActor, PlanTableModel::kTime}) {
        int cells = 0;
        for (int row = 0; row < model_->rowCount(); ++row) {
            const QString text = model_->index(row, column).data().toString();
            cells = std::max(cells, table_->fontMetrics().horizontalAdvance(text));
        }
        table_->setColumnWidth(column, std::max(table_->horizontalHeader()->sectionSizeHint(column),
                                                std::min(cells + 4 * space::kInCard, width() / 2)));
    }
}

const PlanTableModel::Row* PlanTray::chosen() const
{
    if (!table_->selectionModel()->hasSelection()) return nullptr;
    const int row = table_->currentIndex().row();
    const bool known = row >= 0 && row < model_->rowCount();
    return known ? &model_->rows()[static_cast<std::size_t>(row)] : nullptr;
}

// The chosen row, or the newest plan that can be taken back.
const PlanTableModel::Row* PlanTray::target() const
{
    if (const PlanTableModel::Row* row = chosen()) return row;
    const std::vector<PlanTableModel::Row>& rows = model_->rows();
    const auto newest = std::find_if(rows.begin(), rows.end(), canBeTakenBack);
    return newest == rows.end() ? nullptr : &*newest;
}

void PlanTray::showChosen()
{
    const PlanTableModel::Row* row = target();
    const bool can = row != nullptr && canBeTakenBack(*row);
    // The line shows the newest plan, so the button names any other one.
    const bool older = can && row != &model_->rows().front();
    undo_->setText(can && row->underWay ? tr("Cancel")
                   : older              ? tr("Undo plan %1").arg(row->number)
                                        : tr("Undo"));
    undo_->setEnabled(can && mayUndoNow(bridge_));
    const QString tip = row == nullptr ? tr("No plan can be undone")
                        : can          ? row->what
                                       : row->obstacle;
    undo_->setToolTip(tipCell(tip));
    if (undo_->accessibleDescription() != tip) undo_->setAccessibleDescription(tip);
}

void PlanTray::undo()
{
    if (!mayUndoNow(bridge_)) return;
    const PlanTableModel::Row* row = target();
    if (row != nullptr && row->underWay) {
        row->moving == kNoShard ? cancelPlan(bridge_, row->plan) : cancelMove(bridge_, row->moving);
    } else {
        undoPlan(bridge_, row == nullptr ? 0 : row->plan);
    }
    table_->clearSelection();
}

}  // namespace foreshard::ui
