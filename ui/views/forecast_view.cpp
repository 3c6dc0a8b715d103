#include "ui/views/forecast_view.h"

#include "engine/model/plan_score.h"
#include "ui/bridge/policy_scores.h"
#include "ui/models/text_rows_model.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/forecast_band.h"
#include "ui/widgets/plain_table.h"
#include "ui/widgets/rehearsal_card.h"

#include <QAction>
#include <QBoxLayout>
#include <QComboBox>
#include <QLabel>
#include <QMenu>
#include <QPushButton>
#include <QStyledItemDelegate>
#include <QWheelEvent>

#include <algorithm>
#include <cmath>

namespace foreshard::ui {
namespace {

QString secondOf(WallMillis wallMs) { return formatTime(wallMs).left(8); }

// The style takes a text for wider than its cell: it forgets the room that is left at the sides.
class WholeTextDelegate final : public QStyledItemDelegate {
public:
    using QStyledItemDelegate::QStyledItemDelegate;
    QSize sizeHint(const QStyleOptionViewItem& option, const QModelIndex& index) const override
    {
        constexpr int kSides = 30;
        const QRect room(0, 0, option.rect.width() - kSides, QWIDGETSIZE_MAX);
        const QRect text =
            option.fontMetrics.boundingRect(room, Qt::TextWordWrap, index.data().toString());
        return QStyledItemDelegate::sizeHint(option, index).expandedTo(text.size());
    }
};

// The few rows are shown whole, however narrow the window.
QTableView* makeWholeTable(QAbstractItemModel* model, const QString& name,
                           const std::vector<int>& widths, QWidget* parent)
{
    auto* table = makePlainTable(model, name, parent);
    table->setWordWrap(true);
    table->setItemDelegate(new WholeTextDelegate{table});
    table->verticalHeader()->setMinimumSectionSize(space::kRowHeight);
    const auto fit = [table] {
        table->resizeRowsToContents();
        for (int row = 0; row < table->model()->rowCount(); ++row)
            table->setRowHeight(row, table->rowHeight(row) + space::kUnit);
    };
    QObject::connect(table->horizontalHeader(), &QHeaderView::sectionResized, table, fit);
    QObject::connect(model, &QAbstractItemModel::modelReset, table, fit);
    QObject::connect(model, &QAbstractItemModel::dataChanged, table, fit);
    for (std::size_t i = 0; i < widths.size(); ++i)
        table->setColumnWidth(static_cast<int>(i), widths[i]);
    table->horizontalHeader()->setStretchLastSection(true);
    return table;
}

QString millisCell(std::int64_t ms) { return formatMillis(static_cast<double>(ms)); }

QString stateText(ProposalState state)
{
    switch (state) {
        case ProposalState::kOpen:
            return QObject::tr("\u25CF open");
        case ProposalState::kMade:
            return QObject::tr("\u25D4 in progress");
        case ProposalState::kGood:
            return QObject::tr("\u2714 effective");
        case ProposalState::kVain:
            return QObject::tr("\u2716 ineffective");
        case ProposalState::kRejected:
            return QObject::tr("\u2013 rejected");
        case ProposalState::kPassed:
            return QObject::tr("\u2013 expired");
    }
    return {};
}

// Scrolling over the page must not change the cluster.
class ComboBoxWithoutWheel final : public QComboBox {
public:
    using QComboBox::QComboBox;

protected:
    void wheelEvent(QWheelEvent* event) override { event->ignore(); }
};

QString drillText(const DrillSnapshot& drill)
{
    QString name = engineText(nameOf(drill.kind)).replace(u'-', u' ');
    if (drill.kind == DrillKind::kLoseCheckpoint)
        return QStringLiteral("%1 (%2)").arg(name, shardName(ShardId{drill.target}));
    const bool counted = drill.kind != DrillKind::kKillLeader
                         && drill.kind != DrillKind::kPartitionLeader
                         && drill.kind != DrillKind::kBreakModel;
    return counted ? name + u' ' + QString::number(drill.target) : name;
}

// What became of it, without the figures that have columns of their own.
QString drillOutcome(const DrillSnapshot& drill)
{
    if (!drill.over) return QObject::tr("in progress");
    QString text = engineText(drill.outcome);
    if (drill.kind != DrillKind::kKillNode || drill.shards == 0) return text;
    const QString lost = drill.framesLost == 0
                             ? QObject::tr("nothing lost")
                             : QObject::tr("%1 frames LOST").arg(drill.framesLost);
    const bool broken = drill.promisedMs > 0 && drill.totalMs > drill.promisedMs;
    return QObject::tr("%1 shards recovered, %2%3")
        .arg(drill.shards)
        .arg(lost, broken ? QObject::tr(", target missed") : QString());
}

// The one in force, and the one before it to compare.
QString policiesText(const ClusterSnapshot& snapshot, const SnapshotHistory& history)
{
    constexpr qsizetype kNamed = 2;
    const std::vector<PolicyScore> scores = policyScores(history, snapshot.wallMs);
    QStringList said;
    if (scores.empty() || scores.front().policy != snapshot.policy)
        said << policyText(snapshot.policy);
    for (auto one = scores.begin(); one != scores.end() && said.size() < kNamed; ++one) {
        const double rate =
            1000 * static_cast<double>(one->checkpoints) / static_cast<double>(one->spanMs);
        said << QObject::tr("%1 (%2 checkpoints/s, worst-case recovery %3)")
                    .arg(policyText(one->policy), formatNumber(std::round(10 * rate) / 10),
                         formatMillis(static_cast<double>(one->awayMs)));
    }
    return said.join(QObject::tr("; previously: "));
}

}  // namespace

ForecastView::ForecastView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent),
      bridge_(bridge),
      theme_(theme),
      band_(new ForecastBand{theme, this}),
      proposals_(new TextRowsModel{{tr("Time (UTC)"), tr("State"), tr("Reason"), tr("Action"),
                                    tr("Busiest node"), tr("Outcome")},
                                   this}),
      drills_(new TextRowsModel{{tr("Time (UTC)"), tr("Drill"), tr("Target"), tr("Forecast"),
                                 tr("Measured"), tr("Replay"), tr("Records"), tr("Outcome")},
                                this})
{
    auto* column = new QVBoxLayout{this};
    column->setContentsMargins(0, space::kInCard, 0, 0);
    column->setSpacing(space::kInCard);
    column->addWidget(buildHead());
    column->addWidget(band_, 3);
    column->addWidget(buildProposals(), 3);
    column->addWidget(buildDrills(), 3);
    connect(&bridge_, &EngineBridge::figuresChanged, this, [this] { refresh(); });
    connect(&bridge_, &EngineBridge::selectionChanged, this, [this] { refresh(); });
    refresh();
}

QLabel* ForecastView::makeTitle(const QString& text)
{
    auto* title = new QLabel{text, this};
    title->setFont(theme_.title());
    return title;
}

// A button for an action whose key works on this page.
QPushButton* ForecastView::makeButton(QAction* action, const QString& text)
{
    action->setShortcutContext(Qt::WidgetWithChildrenShortcut);
    addAction(action);
    auto* button = new QPushButton{text, this};
    const auto follow = [button, action] {
        button->setEnabled(action->isEnabled());
        button->setToolTip(action->toolTip());
    };
    follow();
    connect(action, &QAction::changed, button, follow);
    connect(button, &QPushButton::clicked, action, &QAction::trigger);
    return button;
}

QWidget* ForecastView::buildHead()
{
    auto* head = new QWidget{this};
    auto* row = new QHBoxLayout{head};
    row->setContentsMargins(space::kAroundPanel, 0, space::kAroundPanel, 0);
    score_ = new QLabel{head};
    score_->setTextFormat(Qt::PlainText);
    score_->setWordWrap(true);
    row->addWidget(score_, 1);
    if (bridge_.readOnly()) return head;
    auto* label = new QLabel{tr("Planner"), head};
    label->setProperty("role", QStringLiteral("soft"));
    planner_ = new ComboBoxWithoutWheel{head};
    planner_->setAccessibleName(tr("Planner mode"));
    planner_->addItems({tr("off"), tr("propose"), tr("automatic")});
    row->addSpacing(2 * space::kAroundPanel);
    row->addWidget(label);
    row->addWidget(planner_);
    connect(planner_, &QComboBox::activated, this, [this](int index) {
        bridge_.send(BalanceCommand{static_cast<BalanceMode>(index)},
                     tr("Planner: %1").arg(planner_->itemText(index)));
    });
    return head;
}

QWidget* ForecastView::buildProposals()
{
    auto* part = new QWidget{this};
    auto* column = new QVBoxLayout{part};
    column->setContentsMargins(0, 0, 0, 0);
    auto* row = new QHBoxLayout;
    row->setContentsMargins(space::kAroundPanel, 0, space::kAroundPanel, 0);
    row->addWidget(makeTitle(tr("Proposals")));
    open_ = new QLabel{part};
    open_->setTextFormat(Qt::PlainText);
    open_->setProperty("role", QStringLiteral("soft"));
    row->addWidget(open_, 1);
    rehearseAction_ = new QAction{tr("Rehearse the open proposal"), this};
    rehearseAction_->setToolTip(tr("Simulates its steps on the last minute's load (R)"));
    rehearseAction_->setShortcut(Qt::Key_R);
    connect(rehearseAction_, &QAction::triggered, this, [this] { rehearse(); });
    row->addWidget(makeButton(rehearseAction_, tr("Rehearse")));
    if (!bridge_.readOnly()) {
        editAction_ = new QAction{tr("Edit the open proposal"), this};
        editAction_->setToolTip(tr("Opens its steps as a draft on the board (E)"));
        editAction_->setShortcut(Qt::Key_E);
        connect(editAction_, &QAction::triggered, this, [this] {
            if (const ProposalSnapshot* open = openProposal()) Q_EMIT editRequested(*open);
        });
        row->addWidget(makeButton(editAction_, tr("Edit")));
        accept_ = new QPushButton{tr("Accept"), part};
        accept_->setProperty("role", QStringLiteral("primary"));
        reject_ = new QPushButton{tr("Reject"), part};
        row->addWidget(accept_);
        row->addWidget(reject_);
        connect(accept_, &QPushButton::clicked, this, [this] { decide(true); });
        connect(reject_, &QPushButton::clicked, this, [this] { decide(false); });
    }
    column->addLayout(row);
    rehearsal_ = new RehearsalCard{bridge_, part};
    rehearsal_->setContentsMargins(space::kAroundPanel, 0, space::kAroundPanel, 0);
    column->addWidget(rehearsal_);
    column->addWidget(
        makeWholeTable(proposals_, tr("Proposals, newest first"), {104, 124, 180, 130, 132}, part),
        1);
    return part;
}

QWidget* ForecastView::buildDrills()
{
    auto* part = new QWidget{this};
    auto* column = new QVBoxLayout{part};
    column->setContentsMargins(0, 0, 0, 0);
    auto* row = new QHBoxLayout;
    row->setContentsMargins(space::kAroundPanel, 0, space::kAroundPanel, 0);
    row->addWidget(makeTitle(tr("Drills")));
    row->addStretch(1);
    if (!bridge_.readOnly()) {
        auto* begin = new QPushButton{tr("Run a drill"), part};
        auto* menu = new QMenu{begin};
        const std::pair<DrillKind, QString> kinds[] = {
            {DrillKind::kKillNode, tr("Kill a node\u2026")},
            {DrillKind::kFreezeNode, tr("Freeze a node for 2 s")},
            {DrillKind::kDelayBox, tr("Delay a buffer box for 2 s")},
            {DrillKind::kLoseCheckpoint, tr("Lose a shard's latest checkpoint")},
            {DrillKind::kBreakModel, tr("Break the model for 30 s")}};
        for (const auto& [kind, text] : kinds)
            connect(menu->addAction(text), &QAction::triggered, this,
                    [this, kind = kind] { drill(kind); });
        menu->setToolTipsVisible(true);
        begin->setMenu(menu);
        begin->setToolTip(tr("Targets the selected node or shard, otherwise the busiest"));
        row->addWidget(begin);
    }
    column->addLayout(row);
    column->addWidget(
        makeWholeTable(drills_, tr("Drills, newest first"), {104, 132, 76, 84, 100, 80, 80}, part),
        1);
    return part;
}

void ForecastView::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    refresh();
}

NodeId ForecastView::wantedNode() const
{
    if (bridge_.selectedNode()) return *bridge_.selectedNode();
    const SnapshotPtr& snapshot = bridge_.snapshot();
    if (!snapshot || snapshot->nodes.empty()) return {};
    for (const ShardSnapshot& shard : snapshot->shards)
        if (shard.id == bridge_.selectedShard()) return shard.node;
    return std::max_element(snapshot->nodes.begin(), snapshot->nodes.end(),
                            [](const auto& a, const auto& b) { return a.load < b.load; })
        ->id;
}

void ForecastView::drill(DrillKind kind)
{
    const SnapshotPtr& snapshot = bridge_.snapshot();
    if (!snapshot || snapshot->shards.empty()) return;
    const NodeId node = wantedNode();
    if (kind == DrillKind::kKillNode) {
        Q_EMIT killRequested(node);
        return;
    }
    const ShardId shard = bridge_.selectedShard().value_or(snapshot->shards.front().id);
    const bool ofShard = kind == DrillKind::kLoseCheckpoint;
    DrillSnapshot asked;
    asked.kind = kind;
    asked.target = ofShard ? shard.value : node.value;
    bridge_.send(DrillCommand{kind, NodeId{asked.target}}, tr("Drill: %1").arg(drillText(asked)));
}

// Only the newest can be.
const ProposalSnapshot* ForecastView::openProposal() const
{
    const SnapshotPtr& snapshot = bridge_.snapshot();
    if (!snapshot || snapshot->proposals.empty()) return nullptr;
    const ProposalSnapshot& newest = snapshot->proposals.back();
    return newest.state == ProposalState::kOpen ? &newest : nullptr;
}

void ForecastView::rehearse()
{
    const ProposalSnapshot* open = openProposal();
    if (open == nullptr) return;
    rehearsed_ = open->id;
    rehearsal_->rehearse(*open);
}

void ForecastView::decide(bool accept)
{
    const ProposalSnapshot* open = openProposal();
    if (open == nullptr) return;
    const std::uint64_t id = open->id;
    bridge_.send(DecideCommand{id, accept},
                 (accept ? tr("Accept proposal %1") : tr("Reject proposal %1")).arg(id));
}

void ForecastView::showBand(const ClusterSnapshot& snapshot)
{
    const ShardSnapshot* shown = nullptr;
    for (const ShardSnapshot& shard : snapshot.shards) {
        if (bridge_.selectedShard() == shard.id) {
            shown = &shard;
            break;
        }
        if (shown == nullptr || shard.predicted > shown->predicted) shown = &shard;
    }
    if (shown == nullptr) return band_->show(tr("No shard"), std::deque<LoadSample>{}, 0);
    const bool chosen = bridge_.selectedShard() == shown->id;
    QString title = tr(chosen ? "Load of %1" : "Load of %1, the busiest").arg(shardName(shown->id));
    for (const NodeSnapshot& node : snapshot.nodes)
        if (node.id == shown->node)
            title += tr("; its node is at %1").arg(formatPercent(node.load));
    band_->show(title, bridge_.history().samples(shown->id), bridge_.snapshot()->wallMs);
}

void ForecastView::refresh()
{
    refreshChoices();
    const SnapshotPtr& snapshot = bridge_.snapshot();
    if (!isVisible() || !snapshot) return;
    const PredictorStatus& predictor = snapshot->predictor;
    const QString policies = policiesText(*snapshot, bridge_.history());
    const QString text =
        predictor.errorRatio <= 0
            ? tr("No forecast has been scored yet. Intervals: %1.").arg(policies)
            : tr("Forecast error is %1 times that of a moving average, and %2 of the loads were "
                 "below p90. Forecaster weights: %3. Intervals: %4.")
                  .arg(formatRatio(predictor.errorRatio),
                       formatPercent(clampPpm(predictor.coverageP90 * kOneNode)),
                       engineText(predictor.experts), policies);
    const std::string plans = describe(scoreOf(snapshot->proposals));
    score_->setText(plans.empty() ? text : text + u' ' + engineText(plans) + u'.');
    if (planner_ != nullptr && !planner_->view()->isVisible())
        planner_->setCurrentIndex(static_cast<int>(snapshot->balance));
    showBand(*snapshot);
    showProposals(*snapshot);
    showDrills(*snapshot);
}

void ForecastView::showProposals(const ClusterSnapshot& snapshot)
{
    std::vector<QStringList> rows;
    for (auto one = snapshot.proposals.rbegin(); one != snapshot.proposals.rend(); ++one)
        rows.push_back({secondOf(one->wallMs), stateText(one->state), engineText(one->need),
                        plainText(one->command),
                        tr("%1 \u2192 %2").arg(formatPercent(one->idle), formatPercent(one->after)),
                        engineText(one->verdict)});
    proposals_->setRows(std::move(rows));
    const ProposalSnapshot* open = openProposal();
    const bool planRuns = std::any_of(snapshot.plans.begin(), snapshot.plans.end(),
                                      [](const PlanSnapshot& plan) { return plan.left > 0; });
    open_->setText(open != nullptr ? tr("one is waiting for a decision")
                   : planRuns      ? tr("the planner is waiting for a plan to finish")
                   : snapshot.proposals.empty()
                       ? tr("none yet: one is made when a node is forecast to reach 80 %")
                       : QString());
}

// Also while the page is hidden: menu and palette offer the same.
void ForecastView::refreshChoices()
{
    const ProposalSnapshot* open = openProposal();
    for (QPushButton* button : {accept_, reject_})
        if (button != nullptr) button->setEnabled(open != nullptr);
    rehearseAction_->setEnabled(open != nullptr && rehearsal_->can(*open));
    if (editAction_ != nullptr) editAction_->setEnabled(open != nullptr && !open->steps.empty());
    if (open == nullptr || open->id != rehearsed_) rehearsal_->forget();
}

void ForecastView::showDrills(const ClusterSnapshot& snapshot)
{
    std::vector<QStringList> rows;
    for (auto one = snapshot.drills.rbegin(); one != snapshot.drills.rend(); ++one) {
        const bool measured = one->over && one->kind == DrillKind::kKillNode && one->shards > 0;
        const QString none = unknownText();
        rows.push_back({secondOf(one->wallMs), drillText(*one),
                        one->promisedMs > 0 ? millisCell(one->promisedMs) : none,
                        measured ? millisCell(one->forecastMs) : none,
                        one->totalMs > 0 ? millisCell(one->totalMs) : none,
                        measured ? millisCell(one->replayMs) : none,
                        measured ? formatCount(one->recordsReplayed) : none, drillOutcome(*one)});
    }
    drills_->setRows(std::move(rows));
}

}  // namespace foreshard::ui
