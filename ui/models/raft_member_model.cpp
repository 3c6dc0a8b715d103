#include "ui/models/raft_member_model.h"

#include "ui/bridge/health/quorum.h"
#include "ui/theme/formatting.h"

#include <algorithm>

namespace foreshard::ui {

QString roleText(RaftRole role)
{
    switch (role) {
        case RaftRole::kLeader:
            return QObject::tr("\u2605 leader");
        case RaftRole::kFollower:
            return QObject::tr("\u25CB follower");
        case RaftRole::kCandidate:
            return QObject::tr("\u25C7 candidate");
        case RaftRole::kLearner:
            return QObject::tr("\u25A1 learner");
        case RaftRole::kNotRunning:
            return QObject::tr("not running");
        case RaftRole::kNotAsked:
            return QObject::tr("not queried");
    }
    return unknownText();
}

RaftMemberModel::RaftMemberModel(QObject* parent) : QAbstractTableModel(parent) {}

void RaftMemberModel::observe(const RaftSnapshot& raft, std::vector<MachineSnapshot> machines)
{
    machines_ = std::move(machines);
    const bool sameIds = std::equal(
        members_.begin(), members_.end(), raft.members.begin(), raft.members.end(),
        [](const RaftMemberSnapshot& a, const RaftMemberSnapshot& b) { return a.id == b.id; });
    leader_ = raft.leader;
    if (!sameIds) {
        beginResetModel();  // membership changes are rare and a person's own act
        members_ = raft.members;
        endResetModel();
        return;
    }
    members_ = raft.members;
    if (!members_.empty()) Q_EMIT dataChanged(index(0, 0), index(rowCount() - 1, kColumns - 1));
}

int RaftMemberModel::rowCount(const QModelIndex& parent) const
{
    return parent.isValid() ? 0 : static_cast<int>(members_.size());
}

int RaftMemberModel::columnCount(const QModelIndex& parent) const
{
    return parent.isValid() ? 0 : kColumns;
}

QVariant RaftMemberModel::headerData(int section, Qt::Orientation orientation, int role) const
{
    if (orientation != Qt::Horizontal) return {};
    if (role == Qt::TextAlignmentRole)
        return QVariant::fromValue(Qt::Alignment{Qt::AlignVCenter}
                                   | (section <= kRole ? Qt::AlignLeft : Qt::AlignRight));
    if (role != Qt::DisplayRole) return {};
    switch (section) {
        case kId:
            return tr("Member");
        case kRole:
            return tr("Role");
        case kMatch:
            return tr("Match index");
        case kHeard:
            return tr("Last contact");
        default:
            return {};
    }
}

QVariant RaftMemberModel::data(const QModelIndex& index, int role) const
{
    if (!checkIndex(index, CheckIndexOption::IndexIsValid)) return {};
    const RaftMemberSnapshot& member = members_[static_cast<std::size_t>(index.row())];
    if (role == Qt::DisplayRole) return cell(member, index.column());
    if (role == Qt::TextAlignmentRole)
        return QVariant::fromValue(Qt::Alignment{Qt::AlignVCenter}
                                   | (index.column() <= kRole ? Qt::AlignLeft : Qt::AlignRight));
    return {};
}

QString RaftMemberModel::cell(const RaftMemberSnapshot& member, int column) const
{
    switch (column) {
        case kId:
            for (const MachineSnapshot& machine : machines_) {
                if (machine.member == member.id)
                    return QStringLiteral("%1 (%2)").arg(member.id).arg(plainText(machine.name));
            }
            return QString::number(member.id);
        case kRole:
            return isUnreachable(member) ? tr("\u2715 unreachable") : roleText(member.role);
        case kMatch:
            return formatCount(member.match);
        case kHeard:
            // A picture made from files has heard no member.
            if (member.role == RaftRole::kNotRunning || member.role == RaftRole::kNotAsked)
                return unknownText();
            // The leader reports these numbers itself.
            if (member.id == leader_) return tr("self");
            return tr("%1 ago").arg(formatMillis(static_cast<double>(member.lastHeardMs)));
        default:
            return {};
    }
}

}  // namespace foreshard::ui
