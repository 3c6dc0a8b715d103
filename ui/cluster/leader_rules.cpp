#include "ui/cluster/leader_rules.h"

#include "ui/bridge/health/quorum.h"
#include "ui/theme/formatting.h"

#include <QObject>

#include <algorithm>

namespace foreshard::ui {
namespace {

const MachineSnapshot* machineOfMember(const ClusterSnapshot& snapshot, std::int64_t member)
{
    const auto found = std::ranges::find(snapshot.machines, member, &MachineSnapshot::member);
    return found == snapshot.machines.end() ? nullptr : &*found;
}

}  // namespace

QString memberName(const ClusterSnapshot& snapshot, std::uint32_t member)
{
    const MachineSnapshot* machine = machineOfMember(snapshot, member);
    return machine != nullptr ? plainText(machine->name) : QObject::tr("member %1").arg(member);
}

QString membershipText(const RaftSnapshot& raft)
{
    const auto members = std::ssize(raft.members);
    if (members == 0)
        return QObject::tr("The engine has not reported the members of its control log.");
    const RaftRole first = raft.members.front().role;
    if (members == 1 && (first == RaftRole::kNotRunning || first == RaftRole::kNotAsked))
        return QObject::tr("This is the log of member 0. Other members' logs are not read.");
    if (raft.etcd) return QObject::tr("etcd stores the control log and elects the leader.");
    if (members == 1) return QObject::tr("1 member: commits are durable on this machine only.");
    const Quorum quorum = quorumOf(raft);
    if (quorum.unreachable > 0) {
        const QString reserve =
            quorum.spare() > 0    ? QObject::tr("%1 more may fail.").arg(quorum.spare())
            : quorum.spare() == 0 ? QObject::tr("One more failure stops failovers and changes.")
                                  : QObject::tr("Nothing can be committed.");
        return QObject::tr("Only %1 of %2 voting members are reachable, and a commit needs %3.")
                   .arg(quorum.voters - quorum.unreachable)
                   .arg(quorum.voters)
                   .arg(quorum.majority())
               + u' ' + reserve;
    }
    return QObject::tr(
               "%1 members, %2 voting: an entry is committed when %3 of them have stored it, so %4 "
               "may fail.")
        .arg(members)
        .arg(quorum.voters)
        .arg(quorum.majority())
        .arg(quorum.spare());
}

namespace {

QString successorObstacle(const ClusterSnapshot& snapshot)
{
    if (snapshot.raft.members.size() < 2) return QObject::tr("No other member could take over.");
    return {};
}

}  // namespace

QString failoverObstacle(const ClusterSnapshot& snapshot)
{
    const Quorum quorum = quorumOf(snapshot.raft);
    if (!snapshot.raft.etcd && quorum.unreachable > 0 && quorum.spare() < 1)
        return QObject::tr("The remaining members would have no majority.");
    return successorObstacle(snapshot);
}

QString transferObstacle(const ClusterSnapshot& snapshot, std::optional<std::uint32_t> member)
{
    const RaftSnapshot& raft = snapshot.raft;
    if (raft.etcd) return QObject::tr("etcd does not let you choose the leader.");
    if (raft.externalMembers) return QObject::tr("External members vote, but cannot run the job.");
    if (QString obstacle = successorObstacle(snapshot); !obstacle.isEmpty()) return obstacle;
    const auto target =
        std::ranges::find(raft.members, member.value_or(raft.leader), &RaftMemberSnapshot::id);
    if (target == raft.members.end() || target->role != RaftRole::kFollower)
        return QObject::tr("Select a follower to make it the leader.");
    if (isUnreachable(*target)) return QObject::tr("This member is unreachable.");
    return {};
}

}  // namespace foreshard::ui
