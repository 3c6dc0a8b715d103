#include "ui/cluster/member_panel.h"

#include "ui/bridge/partition_texts.h"
#include "ui/cluster/leader_rules.h"
#include "ui/models/raft_member_model.h"
#include "ui/widgets/plain_table.h"

#include <QMenu>

#include <algorithm>

namespace foreshard::ui {

MemberPanel::MemberPanel(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : ClusterPanel(theme, QObject::tr("Members"), parent),
      bridge_(bridge),
      members_(new RaftMemberModel(this)),
      table_(makePlainTable(members_, QObject::tr("Members of the control log"), this))
{
    table_->setSelectionMode(QAbstractItemView::SingleSelection);
    table_->horizontalHeader()->setSectionResizeMode(QHeaderView::Stretch);
    constexpr int kWidestHeader = 106;
    table_->setMinimumWidth(RaftMemberModel::kColumns * kWidestHeader);
    column().addWidget(table_);
    hint_ = addNote();
    transfer_ = addButton(QObject::tr("Make leader"), [this] {
        if (const auto member = selectedMember()) bridge_.send(TransferLeaderCommand{*member}, {});
    });
    failover_ = addButton(QObject::tr("Failover drill"), [this] {
        bridge_.send(DrillCommand{DrillKind::kKillLeader, {}}, {});
    });
    membership_ = addButton(QObject::tr("Membership"), {});
    auto* menu = new QMenu(membership_);
    membership_->setMenu(menu);
    connect(menu, &QMenu::aboutToShow, this, [this, menu] { fillMenu(*menu); });
    connect(table_->selectionModel(), &QItemSelectionModel::selectionChanged, this,
            [this] { updateButtons(); });
}

std::optional<std::uint32_t> MemberPanel::selectedMember() const
{
    const QModelIndexList rows = table_->selectionModel()->selectedRows();
    if (rows.isEmpty()) return std::nullopt;
    return members_->memberAt(rows.front().row());
}

void MemberPanel::refresh()
{
    FS_CHECK(bridge_.snapshot() != nullptr);
    members_->observe(bridge_.snapshot()->raft, bridge_.newest()->machines);
    // The history records only whether a member was reachable.
    table_->setColumnHidden(RaftMemberModel::kHeard, bridge_.rewound());
    const int rows = std::clamp(members_->rowCount(), 3, 5);
    table_->setFixedHeight(table_->horizontalHeader()->sizeHint().height()
                           + rows * space::kRowHeight + space::kUnit);
    updateButtons();
}

void MemberPanel::updateButtons()
{
    const ClusterSnapshot& snapshot = *bridge_.newest();
    const QString locked = changeObstacle(bridge_);
    enableUnless(*transfer_, {locked, transferObstacle(snapshot, selectedMember())});
    enableUnless(*failover_, {locked, failoverObstacle(snapshot)});
    enableUnless(*membership_, {locked});
    // In a cluster, the members follow from the machines.
    const bool replicated = snapshot.raft.members.size() > 1 || !snapshot.raft.terms.empty();
    membership_->setVisible(snapshot.machines.empty() && replicated && !isOnePartition(&snapshot));
    hint_->setText(transfer_->toolTip());
}

void MemberPanel::fillMenu(QMenu& menu)
{
    menu.clear();
    const RaftSnapshot& raft = bridge_.newest()->raft;
    const auto offer = [&](const QString& text, MemberCommand command) {
        menu.addAction(text.arg(command.member), this,
                       [this, command] { bridge_.send(command, {}); });
    };
    // Removed members are not reported, but an engine starts with an odd number of at least three.
    constexpr std::uint32_t kOfferedMax = 9;
    const std::uint32_t highest = raft.members.empty() ? 0 : raft.members.back().id;
    const std::uint32_t seats = std::clamp((highest + 1) | 1U, 3U, kOfferedMax);
    for (std::uint32_t id = raft.externalMembers ? 1 : 0; id < seats; ++id) {
        menu.addSeparator();
        if (std::ranges::count(raft.members, id, &RaftMemberSnapshot::id) == 0) {
            offer(QObject::tr("Add member %1"), {MemberChange::kAdd, id});
        } else if (raft.members.size() > 1) {
            offer(QObject::tr("Remove member %1"), {MemberChange::kRemove, id});
            if (!raft.externalMembers)
                offer(QObject::tr("Replace member %1"), {MemberChange::kReplace, id});
        }
    }
}

}  // namespace foreshard::ui
