#include "ui/views/raft_view.h"

#include "ui/models/raft_log_model.h"
#include "ui/models/raft_member_model.h"
#include "ui/models/text_rows_model.h"
#include "ui/theme/formatting.h"
#include "ui/views/machine_panel.h"
#include "ui/widgets/empty_label.h"
#include "ui/widgets/plain_table.h"
#include "ui/widgets/shard_lanes.h"
#include "ui/widgets/term_strip.h"

#include <QBoxLayout>
#include <QEvent>
#include <QHeaderView>
#include <QLabel>
#include <QStackedWidget>
#include <QStyledItemDelegate>
#include <QTableView>

#include <algorithm>

namespace foreshard::ui {

namespace {

constexpr int kMapFrom = 1200;      // pixels of the page; below, the log needs them all
constexpr int kOneLineFrom = 1080;  // pixels of the log
constexpr int kStripFrom = 480;     // pixels of the page's height that the machines leave

// The newest change of the log that names `shard`.
QString changedBy(const std::deque<AssignmentEntry>& entries, ShardId shard, WallMillis until)
{
    const auto names = [shard, until](const AssignmentEntry& entry) {
        return entry.wallMs <= until
               && std::any_of(entry.shards.begin(), entry.shards.end(),
                              [shard](const ShardAssignment& one) { return one.shard == shard; });
    };
    const auto entry = std::find_if(entries.rbegin(), entries.rend(), names);
    return entry == entries.rend() ? unknownText() : QString::number(entry->index);
}

}  // namespace

QString membershipText(const RaftSnapshot& raft)
{
    const auto members = raft.members.size();
    if (members == 0)
        return QObject::tr("The engine has not reported the members of its control log.");
    const RaftRole first = raft.members.front().role;
    if (members == 1 && (first == RaftRole::kNotRunning || first == RaftRole::kNotAsked))
        return QObject::tr("This is the log of member 0. Other members' logs are not read.");
    if (members == 1)
        return QObject::tr(
            "1 member: commits are durable on this machine only. For replication, start the engine "
            "with --members 3.");
    const auto voters = std::count_if(
        raft.members.begin(), raft.members.end(),
        [](const RaftMemberSnapshot& member) { return member.role != RaftRole::kLearner; });
    const auto majority = voters / 2 + 1;
    return QObject::tr(
               "%1 members, %2 voting: an entry is committed when %3 of them have stored it, so %4 "
               "may fail.")
        .arg(members)
        .arg(voters)
        .arg(majority)
        .arg(voters - majority);
}

RaftView::RaftView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent),
      bridge_(bridge),
      theme_(theme),
      members_(new RaftMemberModel{this}),
      log_(new RaftLogModel{this}),
      map_(new TextRowsModel{{tr("Shard"), tr("Node"), tr("Epoch"), tr("Index")}, this}),
      strip_(new TermStrip{theme, this}),
      machines_(new MachinePanel{theme, this})
{
    auto* content = new QWidget{this};
    auto* column = new QVBoxLayout{content};
    column->setContentsMargins(space::kAroundPanel, space::kBetweenCards, space::kAroundPanel,
                               space::kAroundPanel);
    column->setSpacing(space::kBetweenCards);
    auto* top = new QHBoxLayout;
    top->setSpacing(space::kBetweenCards);
    top->addWidget(buildNumbers(), 6);
    top->addWidget(buildMembers(), 5);
    column->addLayout(top);
    column->addWidget(machines_);
    column->addWidget(strip_);
    auto* below = new QHBoxLayout;
    below->setSpacing(space::kBetweenCards);
    owners_ = new ShardLanes{ShardLanes::Kind::kOwner, bridge_, theme_, this};
    auto* changes = new QVBoxLayout;
    changes->addWidget(buildLog(), 2);
    changes->addWidget(owners_, 3);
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
    connect(&bridge_, &EngineBridge::figuresChanged, this, [this] { refresh(); });
    connect(&theme_, &Theme::changed, this, [this] { applyTheme(); });
    applyTheme();
    refresh();
}

QWidget* RaftView::buildNumbers()
{
    auto* panel = new QFrame{this};
    panel->setProperty("role", QStringLiteral("panel"));
    auto* column = new QVBoxLayout{panel};
    column->setContentsMargins(space::kAroundPanel, space::kBetweenCards, space::kAroundPanel,
                               space::kBetweenCards);
    auto* row = new QHBoxLayout;
    const std::array<QString, kNumbers> names{tr("Term"), tr("Leader"), tr("Committed index"),
                                              tr("Applied index")};
    for (std::size_t i = 0; i < kNumbers; ++i) {
        auto* cell = new QVBoxLayout;
        cell->setSpacing(0);
        auto* name = new QLabel{names[i], panel};
        name->setProperty("role", QStringLiteral("soft"));
        numbers_[i] = new QLabel{panel};
        numbers_[i]->setTextFormat(Qt::PlainText);
        numbers_[i]->setAccessibleName(names[i]);
        cell->addWidget(name);
        cell->addWidget(numbers_[i]);
        row->addLayout(cell, i == kTerm ? 2 : 3);
    }
    sentence_ = new QLabel{panel};
    sentence_->setWordWrap(true);
    sentence_->setProperty("role", QStringLiteral("soft"));
    row->setSpacing(2 * space::kBetweenCards);
    column->addLayout(row);
    column->addStretch(1);
    column->addWidget(sentence_);
    return panel;
}

QWidget* RaftView::buildMembers()
{
    auto* panel = new QFrame{this};
    panel->setProperty("role", QStringLiteral("panel"));
    auto* column = new QVBoxLayout{panel};
    column->setContentsMargins(space::kInCard, space::kInCard, space::kInCard, space::kInCard);
    membersTitle_ = new QLabel{tr("Members"), panel};
    membersTitle_->setContentsMargins(space::kInCard, 0, 0, 0);
    memberTable_ = makePlainTable(members_, tr("Members of the control log"), panel);
    memberTable_->horizontalHeader()->setSectionResizeMode(QHeaderView::ResizeToContents);
    memberTable_->horizontalHeader()->setStretchLastSection(true);
    // The four short columns always fit; a scroll bar would keep the range of a wider table.
    memberTable_->setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    memberTable_->setFixedHeight(space::kRowHeight * 5);
    column->addWidget(membersTitle_);
    column->addWidget(memberTable_);
    return panel;
}

QWidget* RaftView::buildLog()
{
    auto* panel = new QFrame{this};
    panel->setProperty("role", QStringLiteral("panel"));
    auto* column = new QVBoxLayout{panel};
    column->setContentsMargins(space::kInCard, space::kInCard, space::kInCard, space::kInCard);
    logTitle_ = new QLabel{panel};
    logTitle_->setContentsMargins(space::kInCard, 0, 0, 0);
    logTable_ = makePlainTable(log_, tr("Control log, newest first"), panel);
    logTable_->setColumnWidth(RaftLogModel::kIndex, 64);
    logTable_->setColumnWidth(RaftLogModel::kTerm, 64);
    logTable_->setColumnWidth(RaftLogModel::kKind, 140);
    logTable_->setColumnWidth(RaftLogModel::kActor, 92);
    logTable_->setColumnWidth(RaftLogModel::kTime, 170);
    logTable_->horizontalHeader()->setSectionResizeMode(RaftLogModel::kPayload,
                                                        QHeaderView::Stretch);
    logTable_->setItemDelegate(new QStyledItemDelegate{logTable_});  // it can break lines
    logTable_->installEventFilter(this);
    logTable_->viewport()->installEventFilter(this);
    column->addWidget(logTitle_);
    column->addWidget(logTable_, 1);
    return panel;
}

// In a narrow table sentences get two lines, and the room of the kind, which they tell too.
void RaftView::fitLog()
{
    const bool narrow = logTable_->width() < kOneLineFrom;
    logTable_->setColumnHidden(RaftLogModel::kKind, narrow);
    logTable_->setColumnWidth(RaftLogModel::kReason, logTable_->width() / 5);
    logTable_->setWordWrap(narrow);
    logTable_->verticalHeader()->setDefaultSectionSize(space::kRowHeight
                                                       + (narrow ? fontMetrics().height() : 0));
}

QWidget* RaftView::buildMap()
{
    mapPanel_ = new QFrame{this};
    mapPanel_->setProperty("role", QStringLiteral("panel"));
    auto* column = new QVBoxLayout{mapPanel_};
    column->setContentsMargins(space::kInCard, space::kInCard, space::kInCard, space::kInCard);
    mapTitle_ = new QLabel{tr("Shard map"), mapPanel_};
    mapTitle_->setContentsMargins(space::kInCard, 0, 0, 0);
    auto* table = makePlainTable(map_, tr("Shard map, according to the log"), mapPanel_);
    table->horizontalHeader()->setSectionResizeMode(QHeaderView::Stretch);
    column->addWidget(mapTitle_);
    column->addWidget(table, 1);
    return mapPanel_;
}

void RaftView::showMap(const ClusterSnapshot& snapshot)
{
    if (!mapPanel_->isVisible()) return;
    std::vector<QStringList> rows;
    for (const ShardSnapshot& shard : snapshot.shards)
        rows.push_back({QString::number(shard.id.value), nodeName(shard.node),
                        formatCount(shard.epoch.value),
                        changedBy(bridge_.history().logEntries(), shard.id, snapshot.wallMs)});
    map_->setRows(std::move(rows));
}

void RaftView::applyTheme()
{
    mapTitle_->setFont(theme_.title());
    for (QLabel* number : numbers_)
        number->setFont(theme_.number());
    membersTitle_->setFont(theme_.title());
    logTitle_->setFont(theme_.title());
}

void RaftView::refresh()
{
    const SnapshotPtr& snapshot = bridge_.snapshot();
    pages_->setCurrentIndex(snapshot == nullptr ? 0 : 1);
    if (snapshot == nullptr) return;
    const RaftSnapshot& raft = snapshot->raft;
    members_->observe(raft);
    log_->observe(bridge_.history());
    hideRowsAfter(*logTable_, bridge_.rewound() ? snapshot->wallMs : 0,
                  [this](int row) { return log_->rowAt(row).entry.wallMs; });
    if (bridge_.live())
        strip_->observe(bridge_.history(), raft, snapshot->wallMs);
    else
        strip_->observeLog(bridge_.history(), snapshot->wallMs);
    if (!isVisible()) return;
    const auto leads = std::find_if(
        raft.members.begin(), raft.members.end(),
        [](const RaftMemberSnapshot& member) { return member.role == RaftRole::kLeader; });
    numbers_[kTerm]->setText(formatCount(raft.term));
    numbers_[kLeader]->setText(leads != raft.members.end() ? tr("member %1").arg(leads->id)
                               : bridge_.live()            ? tr("none", "no leader")
                                                           : unknownText());
    numbers_[kCommit]->setText(formatCount(raft.commit));
    numbers_[kApplied]->setText(formatCount(raft.applied));
    // What is advised for one member is about one process.
    const bool fits = snapshot->machines.empty() || raft.members.size() > 1;
    sentence_->setText(fits ? membershipText(raft) : QString());
    machines_->observe(*snapshot, bridge_.live());
    const int taken = machines_->isHidden() ? 0 : machines_->sizeHint().height();
    strip_->setVisible(taken == 0 || height() - taken >= kStripFrom);
    owners_->setVisible(height() - taken >= ShardLanes::kPageHeightMin);
    showMap(*snapshot);
    const int waiting = log_->waiting();
    logTitle_->setText(waiting == 0
                           ? tr("Control log")
                           : tr("Control log, %1 new (paused while hovering)").arg(waiting));
}

void RaftView::resizeEvent(QResizeEvent* event)
{
    QWidget::resizeEvent(event);
    mapPanel_->setVisible(width() >= kMapFrom);
    owners_->setVisible(height() >= ShardLanes::kPageHeightMin);
    refresh();
}

void RaftView::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    refresh();
}

bool RaftView::eventFilter(QObject* watched, QEvent* event)
{
    if (watched == logTable_ && event->type() == QEvent::Resize) fitLog();
    if (watched == logTable_->viewport()) {
        if (event->type() == QEvent::Enter) log_->setPaused(true);
        if (event->type() == QEvent::Leave) log_->setPaused(false);
    }
    return QWidget::eventFilter(watched, event);
}

}  // namespace foreshard::ui
