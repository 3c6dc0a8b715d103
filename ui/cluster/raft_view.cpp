#include "ui/cluster/raft_view.h"

#include "ui/bridge/cluster_marks.h"
#include "ui/bridge/shard_names.h"
#include "ui/cluster/drill_texts.h"
#include "ui/cluster/leader_rules.h"
#include "ui/cluster/member_panel.h"
#include "ui/cluster/term_strip.h"
#include "ui/cluster/wrapped_rows.h"
#include "ui/models/raft_log_model.h"
#include "ui/models/text_rows_model.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/empty_label.h"
#include "ui/widgets/plain_table.h"
#include "ui/widgets/shard_lanes.h"

#include <QEvent>
#include <QIdentityProxyModel>
#include <QRegularExpression>
#include <QStackedWidget>

#include <algorithm>

namespace foreshard::ui {
namespace {

// In a smaller page, the log needs all the room.
constexpr int kMapFromWidth = 1280;
constexpr int kOwnersFromHeight = 780;
constexpr int kKindFromWidth = 1400;  // of the log

// The log may reach further back than the samples.
WallRange laneRange(const EngineBridge& bridge)
{
    WallRange range = bridge.time().visible();
    const RaftSnapshot& raft = bridge.newest()->raft;
    if (!raft.terms.empty()) range.fromMs = std::min(range.fromMs, raft.terms.front().fromMs);
    if (!raft.recent.empty()) range.fromMs = std::min(range.fromMs, raft.recent.front().wallMs);
    range.fromMs = std::max(range.fromMs, bridge.time().chosen().fromMs);
    return range;
}

// Shows "m1" where an entry says "node 1". Tool tips keep the number, which commands use.
class MachineNamesModel final : public QIdentityProxyModel {
public:
    MachineNamesModel(const EngineBridge& bridge, QObject* parent)
        : QIdentityProxyModel(parent), bridge_(bridge)
    {
    }

    QVariant data(const QModelIndex& cell, int role) const override
    {
        QVariant value = QIdentityProxyModel::data(cell, role);
        const SnapshotPtr& newest = bridge_.newest();
        if (role != Qt::DisplayRole || !newest || newest->machines.empty()) return value;
        const QString text = value.toString();
        QString shown;
        qsizetype done = 0;
        for (const QRegularExpressionMatch& found : node_.globalMatch(text)) {
            shown += text.mid(done, found.capturedStart() - done);
            shown += nodeName(*newest, NodeId{found.captured(1).toUInt()});
            done = found.capturedEnd();
        }
        return shown.append(text.mid(done));
    }

private:
    const EngineBridge& bridge_;
    QRegularExpression node_{QStringLiteral(R"(\b(?:%1) (\d{1,9})\b)").arg(nodeWords().join(u'|'))};
};

}  // namespace

RaftView::RaftView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent),
      bridge_(bridge),
      theme_(theme),
      members_(new MemberPanel{bridge, theme, this}),
      log_(new RaftLogModel{this}),
      map_(new TextRowsModel{{tr("Shard"), tr("Runs on"), tr("Epoch"), tr("Index")}, this}),
      strip_(new TermStrip{theme, this})
{
    auto* content = new QWidget{this};
    QVBoxLayout* column = makePageColumn(content);
    auto* top = new QHBoxLayout;
    top->addWidget(buildNumbers(), 1);
    top->addWidget(members_, 1);
    column->addLayout(top);
    column->addWidget(buildLeaders());
    owners_ = new ShardLanes{ShardLanes::Kind::kOwner, bridge_, theme_, this};
    auto* changes = new QVBoxLayout;
    changes->addWidget(buildLog(), 1);
    changes->addWidget(buildChanges(), 1);
    changes->addWidget(owners_, 1);
    auto* below = new QHBoxLayout;
    below->addLayout(changes, 3);
    below->addWidget(buildMap(), 1);
    column->addLayout(below, 1);
    pages_ = new QStackedWidget{this};
    pages_->addWidget(
        makeEmptyLabel(tr("No control log yet. The term, leader, members and ownership changes "
                          "appear here once an engine is connected."),
                       this));
    pages_->addWidget(content);
    auto* all = new QVBoxLayout{this};
    all->setContentsMargins(0, 0, 0, 0);
    all->addWidget(pages_);
    refreshWhileVisible(this, bridge_, theme_, [this] { refresh(); });
}

QWidget* RaftView::buildNumbers()
{
    auto* panel = new ClusterPanel{theme_, tr("Raft"), this};
    auto* grid = new QGridLayout;
    grid->setVerticalSpacing(0);
    grid->setHorizontalSpacing(space::kBetweenCards);
    const std::array<QString, kNumbers> names{tr("Term"), tr("Committed index"),
                                              tr("Applied index"), tr("Leader")};
    for (std::size_t i = 0; i < kNumbers; ++i) {
        auto* name = new QLabel{names[i], panel};
        name->setWordWrap(true);
        name->setProperty("role", QStringLiteral("soft"));
        numbers_[i] = new QLabel{panel};
        numbers_[i]->setTextFormat(Qt::PlainText);
        numbers_[i]->setAccessibleName(names[i]);
        grid->addWidget(name, 0, static_cast<int>(i), Qt::AlignBottom);
        grid->addWidget(numbers_[i], 1, static_cast<int>(i));
    }
    panel->column().addLayout(grid);
    panel->column().addStretch(1);
    failover_ = panel->addNote();
    failover_->setProperty("role", QStringLiteral("accent"));
    quorum_ = panel->addNote();
    return panel;
}

QWidget* RaftView::buildLeaders()
{
    auto* panel = new ClusterPanel{theme_, tr("Leader over time"), this};
    termSummary_ = panel->addHeaderNote();
    panel->column().addWidget(strip_);
    return panel;
}

QWidget* RaftView::buildLog()
{
    logPanel_ = new ClusterPanel{theme_, tr("Control log"), this};
    auto* named = new MachineNamesModel{bridge_, this};
    named->setSourceModel(log_);
    logTable_ = makePlainTable(named, tr("Control log, newest first"), logPanel_);
    logTable_->setColumnWidth(RaftLogModel::kIndex, 72);
    logTable_->setColumnWidth(RaftLogModel::kTerm, 64);
    logTable_->setColumnWidth(RaftLogModel::kKind, 140);
    logTable_->setColumnWidth(RaftLogModel::kActor, 112);
    logTable_->setColumnWidth(RaftLogModel::kTime, 190);
    for (const int column : {RaftLogModel::kPayload, RaftLogModel::kReason})
        logTable_->horizontalHeader()->setSectionResizeMode(column, QHeaderView::Stretch);
    wrapRows(logTable_, {RaftLogModel::kPayload, RaftLogModel::kActor, RaftLogModel::kReason});
    logTable_->installEventFilter(this);
    logTable_->viewport()->installEventFilter(this);
    logPanel_->addTable(logTable_);
    return logPanel_;
}

QWidget* RaftView::buildChanges()
{
    changes_.panel = new ClusterPanel{theme_, tr("Changes in the control log"), this};
    changes_.rows = new TextRowsModel{{tr("Time (UTC)"), tr("Change"), tr("Details")}, this};
    auto* table = makePlainTable(changes_.rows, tr("Cluster changes, newest first"), this);
    table->setColumnWidth(0, 212);
    table->setColumnWidth(1, 250);
    table->horizontalHeader()->setStretchLastSection(true);
    wrapRows(table, {1, 2});
    changes_.panel->addTable(table);
    return changes_.panel;
}

void RaftView::showChanges(WallMillis untilMs)
{
    if (changes_.panel->isHidden()) return;
    std::vector<QStringList> rows;
    const std::vector<LeaderTerm>& terms = bridge_.newest()->raft.terms;
    if (!terms.empty() && terms.front().fromMs <= untilMs)
        rows.push_back({utcCell(terms.front().fromMs), tr("Term %1 began").arg(terms.front().term),
                        memberName(*bridge_.newest(), terms.front().leader)});
    for (const ClusterMark& mark : machineMarks(*bridge_.newest(), {0, untilMs}))
        rows.push_back({utcCell(mark.time.fromMs), mark.label, factsText(mark)});
    std::ranges::reverse(rows);
    changes_.rows->setRows(std::move(rows));
}

QWidget* RaftView::buildMap()
{
    mapPanel_ = new ClusterPanel{theme_, tr("Shard map"), this};
    auto* table = makePlainTable(map_, tr("Shard map, according to the log"), mapPanel_);
    table->horizontalHeader()->setSectionResizeMode(QHeaderView::Stretch);
    mapPanel_->addTable(table);
    return mapPanel_;
}

void RaftView::showMap(const ClusterSnapshot& snapshot)
{
    if (mapPanel_->isHidden()) return;
    std::map<ShardId, LogIndex> changedAt;
    for (const AssignmentEntry& entry : bridge_.history().logEntries()) {
        if (entry.wallMs > snapshot.wallMs) break;
        for (const ShardAssignment& one : entry.shards)
            changedAt[one.shard] = entry.index;
    }
    std::vector<QStringList> rows;
    for (const ShardSnapshot& shard : snapshot.shards) {
        const LogIndex index = changedAt[shard.id];
        rows.push_back({QString::number(shard.id.value), nodeName(snapshot, shard.node),
                        formatCount(shard.epoch.value),
                        index == 0 ? unknownText() : QString::number(index)});
    }
    map_->setRows(std::move(rows));
}

void RaftView::showNumbers(const ClusterSnapshot& snapshot)
{
    const RaftSnapshot& raft = snapshot.raft;
    const auto leader =
        std::ranges::find(raft.members, RaftRole::kLeader, &RaftMemberSnapshot::role);
    numbers_[kTerm]->setText(formatCount(raft.term));
    numbers_[kLeader]->setText(leader != raft.members.end() ? memberName(snapshot, leader->id)
                               : bridge_.live()             ? tr("none", "no leader")
                                                            : unknownText());
    numbers_[kCommit]->setText(formatCount(raft.commit));
    numbers_[kApplied]->setText(formatCount(raft.applied));
    for (QLabel* number : numbers_)
        if (number->font().pointSize() != theme_.number().pointSize())
            number->setFont(theme_.number());
    const auto machine = std::ranges::find(snapshot.machines, true, &MachineSnapshot::leads);
    if (machine != snapshot.machines.end())
        numbers_[kLeader]->setText(plainText(machine->name, 16));
    QString note = membershipText(raft);
    if (!snapshot.partitions.empty())
        note += u' ' + tr("Shard changes have indexes in their partition's own log.");
    quorum_->setText(note);
    failover_->setText(lastFailoverText(snapshot.drills));
}

void RaftView::refresh()
{
    // The log has no forecast.
    const SnapshotPtr& snapshot = bridge_.showsFuture() ? bridge_.newest() : bridge_.snapshot();
    pages_->setCurrentIndex(snapshot == nullptr ? 0 : 1);
    if (snapshot == nullptr) return;
    showShardPanels();
    members_->refresh();
    showNumbers(*snapshot);
    strip_->setTimeline(leaderTimeline(*bridge_.newest(), bridge_.history(), laneRange(bridge_)),
                        *snapshot);
    termSummary_->setText(strip_->accessibleDescription());
    log_->observe(bridge_.history());
    hideRowsAfter(*logTable_, bridge_.rewound() ? snapshot->wallMs : 0,
                  [this](int row) { return log_->rowAt(row).entry.wallMs; });
    const int waiting = log_->waiting();
    logPanel_->setTitle(waiting == 0
                            ? tr("Control log")
                            : tr("Control log, %1 new (paused while hovering)").arg(waiting));
    showMap(*snapshot);
    showChanges(snapshot->wallMs);
}

void RaftView::showShardPanels()
{
    const SnapshotPtr& newest = bridge_.newest();
    const bool hasShards =
        !newest || (newest->partitions.empty() && newest->job.phase != JobPhase::kNoJob);
    changes_.panel->setVisible(!hasShards);
    logPanel_->setVisible(hasShards);
    mapPanel_->setVisible(hasShards && width() >= kMapFromWidth);
    owners_->setVisible(hasShards && height() >= kOwnersFromHeight);
}

void RaftView::resizeEvent(QResizeEvent* event)
{
    QWidget::resizeEvent(event);
    showShardPanels();
    if (isVisible()) refresh();
}

void RaftView::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    refresh();
}

bool RaftView::eventFilter(QObject* watched, QEvent* event)
{
    if (watched == logTable_) {
        if (event->type() == QEvent::Resize)
            logTable_->setColumnHidden(RaftLogModel::kKind, logTable_->width() < kKindFromWidth);
    } else if (event->type() == QEvent::Enter || event->type() == QEvent::Leave) {
        log_->setPaused(event->type() == QEvent::Enter);
    }
    return QWidget::eventFilter(watched, event);
}

}  // namespace foreshard::ui
