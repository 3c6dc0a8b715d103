#include "ui/bridge/commands/cluster_changes.h"

#include "ui/bridge/commands/shard_changes.h"
#include "ui/theme/formatting.h"

#include <QObject>

#include <algorithm>

namespace foreshard::ui {
namespace {

Change drillChange(const QString& action, const QString& cost, const QString& warning = {})
{
    return {QObject::tr("%1 (drill)").arg(action), action,
            cost + u' ' + QObject::tr("No records are lost."), warning, true};
}

Change killNodeChange(NodeId node, const ClusterSnapshot& snapshot)
{
    std::uint64_t records = 0;
    std::int64_t longestMs = 0;
    int shards = 0;
    int missing = 0;
    for (const ShardSnapshot& shard : snapshot.shards) {
        if (shard.node != node) continue;
        ++shards;
        missing += shard.promiseKept ? 0 : 1;
        records += shard.bufferedRecords;
        longestMs = std::max(longestMs, shard.recoveryEstimateMs);
    }
    const QString cost = QObject::tr("The node restarts, and its %1 shards recover in about %2.")
                             .arg(shards)
                             .arg(formatMillis(static_cast<double>(longestMs)));
    return drillChange(
        QObject::tr("Kill %1").arg(nodeName(node)), cost + u' ' + replayCost(records),
        missing == 0 ? QString()
                     : QObject::tr("Shards that would miss the %1 recovery target: %2.")
                           .arg(formatInterval(snapshot.policy.backWithinMs))
                           .arg(missing));
}

QString electionCost()
{
    return QObject::tr(
        "Checkpoints and changes cannot be committed until a new leader is elected.");
}

QString autoscaleModeTitle(AutoscaleMode mode)
{
    switch (mode) {
        case AutoscaleMode::kOff:
            return QObject::tr("Turn autoscaling off");
        case AutoscaleMode::kPropose:
            return QObject::tr("Let autoscaling only propose node counts");
        case AutoscaleMode::kAuto:
            return QObject::tr("Let autoscaling add and remove nodes");
    }
    return {};
}

}  // namespace

Change changeFor(const DrillCommand& drill, const ClusterSnapshot& snapshot)
{
    const QString node = nodeName(drill.node);
    const QString stall = QObject::tr("The node's shards stop for 2 s and then catch up.");
    switch (drill.kind) {
        case DrillKind::kKillNode:
            return killNodeChange(drill.node, snapshot);
        case DrillKind::kKillLeader:
            return drillChange(
                QObject::tr("Kill the Raft leader, member %1").arg(snapshot.raft.leader),
                electionCost());
        case DrillKind::kPartitionLeader:
            return drillChange(
                QObject::tr("Partition the Raft leader, member %1").arg(snapshot.raft.leader),
                electionCost());
        case DrillKind::kSlowDisk:
            return drillChange(QObject::tr("Slow the disk of member %1").arg(drill.node.value),
                               QObject::tr("The member's writes take 900 ms for 10 s."));
        case DrillKind::kFreezeNode:
            return drillChange(QObject::tr("Freeze %1").arg(node), stall);
        case DrillKind::kDelayBox:
            return drillChange(QObject::tr("Delay the buffer box of %1").arg(node), stall);
        case DrillKind::kLoseCheckpoint:
            return drillChange(
                QObject::tr("Discard the latest checkpoint of %1")
                    .arg(shardName(ShardId{drill.node.value})),
                QObject::tr("A recovery then starts from an older checkpoint and replays more."));
        case DrillKind::kBreakModel:
            return drillChange(QObject::tr("Break the load model"),
                               QObject::tr("The model's forecasts are wrong for 30 s."));
    }
    return {};
}

Change changeFor(const PolicyCommand& policy, const ClusterSnapshot& snapshot)
{
    const bool dropsTarget =
        snapshot.policy.kind == PolicyKind::kPromise && policy.policy.kind != PolicyKind::kPromise;
    return {QObject::tr("Set the interval policy to %1").arg(policyText(policy.policy)),
            QObject::tr("Set for all shards"),
            QObject::tr(
                "This changes how often all %1 shards take checkpoints. The current policy is %2.")
                .arg(snapshot.shards.size())
                .arg(policyText(snapshot.policy)),
            dropsTarget ? QObject::tr("The job will have no recovery target.") : QString(), true};
}

Change changeFor(const BalanceCommand& balance, const ClusterSnapshot& /*snapshot*/)
{
    const QString verb = QObject::tr("Apply change");
    const QString manual = QObject::tr("An overloaded node stays overloaded until you act.");
    switch (balance.mode) {
        case BalanceMode::kOff:
            return {QObject::tr("Turn the planner off"), verb, manual};
        case BalanceMode::kPropose:
            return {QObject::tr("Let the planner only propose changes"), verb, manual};
        case BalanceMode::kAuto:
            return {QObject::tr("Let the planner re-shard automatically"),
                    verb,
                    QObject::tr("The planner moves, splits and merges shards without asking; each "
                                "change pauses a shard briefly."),
                    {},
                    true};
    }
    return {};
}

Change changeFor(const MemberCommand& member, const ClusterSnapshot& snapshot)
{
    constexpr std::size_t kFaultTolerant = 3;
    Change change{{},
                  QObject::tr("Apply change"),
                  QObject::tr("The member copies the control log before it votes."),
                  {},
                  true};
    switch (member.change) {
        case MemberChange::kAdd:
            change.title = QObject::tr("Add Raft member %1").arg(member.member);
            return change;
        case MemberChange::kRemove:
            change.title = QObject::tr("Remove Raft member %1").arg(member.member);
            change.cost = QObject::tr("The member stops voting.");
            break;
        case MemberChange::kReplace:
            change.title = QObject::tr("Replace the log of Raft member %1").arg(member.member);
            break;
    }
    if (member.member == snapshot.raft.leader) change.cost += u' ' + electionCost();
    if (snapshot.raft.members.size() <= kFaultTolerant)
        change.warning =
            QObject::tr("Without this member, one more failure stops the control log.");
    return change;
}

Change changeFor(const TransferLeaderCommand& transfer, const ClusterSnapshot& snapshot)
{
    QString cost = electionCost();
    if (!snapshot.machines.empty())
        cost +=
            u' ' + QObject::tr("The old leader restarts, and all shards pause while they restore.");
    return {QObject::tr("Transfer leadership from member %1 to member %2")
                .arg(snapshot.raft.leader)
                .arg(transfer.member),
            QObject::tr("Transfer leadership"),
            cost,
            {},
            true};
}

Change changeFor(const ManageJobCommand& /*manage*/, const ClusterSnapshot& /*snapshot*/)
{
    const QString title = QObject::tr("Change the job");
    return {
        title, title, QObject::tr("The job may pause, and its results may be replaced."), {}, true};
}

Change changeFor(const InvitationCommand& invitation, const ClusterSnapshot& /*snapshot*/)
{
    const QString name = plainText(invitation.name);
    if (invitation.revoke)
        return {QObject::tr("Revoke the invitation of %1").arg(name),
                QObject::tr("Revoke"),
                QObject::tr("Consoles that use it are disconnected."),
                {},
                true};
    const QString title = invitation.isOperator ? QObject::tr("Invite %1 as an operator")
                                                : QObject::tr("Invite %1 as a viewer");
    return {title.arg(name), QObject::tr("Invite"),
            QObject::tr("Anyone who has the invitation can connect until you revoke it.")};
}

Change changeFor(const SetAsideCommand& /*setAside*/, const ClusterSnapshot& /*snapshot*/)
{
    return {QObject::tr("Set the failed rows aside"), QObject::tr("Set aside"),
            QObject::tr("Rejected rows stay out of the results, and failed values become NULL.")};
}

Change changeFor(const TestAlertCommand& /*test*/, const ClusterSnapshot& /*snapshot*/)
{
    const QString title = QObject::tr("Send a test alert");
    return {title, title, QObject::tr("Whoever receives the alerts is notified.")};
}

Change changeFor(const InviteMachineCommand& /*invite*/, const ClusterSnapshot& /*snapshot*/)
{
    const QString title = QObject::tr("Create a join token");
    return {title, title, QObject::tr("Anyone who has the token can add nodes for 24 hours.")};
}

Change changeFor(const RemoveMachineCommand& remove, const ClusterSnapshot& snapshot)
{
    Change change{
        QObject::tr("Remove machine %1").arg(plainText(remove.name, 80)),
        QObject::tr("Remove machine"),
        QObject::tr("The machine is drained and its key is revoked. This cannot be undone."),
        {},
        true};
    for (const MachineSnapshot& machine : snapshot.machines) {
        if (machine.name != remove.name || machine.node < 0) continue;
        const DrainCommand drain{NodeId{static_cast<std::uint32_t>(machine.node)}};
        change.warning = changeFor(drain, snapshot).warning;
    }
    return change;
}

Change changeFor(const StopCommand& /*stop*/, const ClusterSnapshot& snapshot)
{
    return {
        .title = QObject::tr("Stop the job that reads %1").arg(plainText(snapshot.source.uri, 80)),
        .verb = QObject::tr("Stop the job"),
        .cost = QObject::tr("Every shard takes a final checkpoint. Nothing is processed until "
                            "the job is resumed."),
        .disruptive = true};
}

Change changeFor(const AutoscaleCommand& autoscale, const ClusterSnapshot& snapshot)
{
    const CapacitySnapshot& capacity = snapshot.capacity;
    const CapacityTerms& terms = capacity.terms;
    const auto orCurrent = [](auto wanted, auto current) { return wanted > 0 ? wanted : current; };
    Change change{{}, QObject::tr("Apply change"), {}, {}, true};
    const std::uint32_t most = autoscale.accept ? capacity.wanted : autoscale.maxNodes;
    if (most > 0 && most < capacity.live) change.warning = capacityWarning(snapshot, most);
    if (autoscale.accept) {
        change.title =
            QObject::tr("Scale from %1 to %2 nodes").arg(capacity.live).arg(capacity.wanted);
        change.cost =
            QObject::tr("Shards move to new nodes and off released ones, each with a brief pause.");
        return change;
    }
    change.title = autoscale.setsMode && autoscale.mode != capacity.mode
                       ? autoscaleModeTitle(autoscale.mode)
                       : QObject::tr("Change the autoscaling limits");
    change.cost =
        QObject::tr(
            "Limits: %1 to %2 nodes (%3 in service). Target: at most %4 of "
            "records wait longer than %5.")
            .arg(orCurrent(autoscale.minNodes, terms.minNodes))
            .arg(orCurrent(autoscale.maxNodes, terms.maxNodes))
            .arg(capacity.live)
            .arg(
                formatPercent(clampPpm(orCurrent(autoscale.lateShare, terms.lateShare) * kOneNode)),
                formatSpan(orCurrent(autoscale.lateAfterMs, terms.lateAfterMs)));
    return change;
}

Change changeFor(const ExpectCommand& expect, const ClusterSnapshot& snapshot)
{
    const bool scales = snapshot.capacity.mode == AutoscaleMode::kAuto;
    if (expect.cancel != 0)
        return {QObject::tr("Cancel expected peak %1").arg(expect.cancel),
                QObject::tr("Apply change"),
                QObject::tr("Nodes that were added for the peak may be released."),
                {},
                scales};
    return {QObject::tr("Expect %1 times the load for %2")
                .arg(formatNumber(expect.factor), formatSpan(expect.forMs)),
            QObject::tr("Apply change"),
            QObject::tr("Autoscaling plans for the peak, with up to %1 nodes.")
                .arg(snapshot.capacity.terms.maxNodes),
            {},
            scales};
}

Change changeFor(const SeedLoadCommand& /*seed*/, const ClusterSnapshot& /*snapshot*/)
{
    return {.title = QObject::tr("Import load history"),
            .verb = QObject::tr("Apply change"),
            .cost = QObject::tr(
                "Capacity forecasts will use the imported load. This cannot be undone."),
            .disruptive = true};
}

}  // namespace foreshard::ui
