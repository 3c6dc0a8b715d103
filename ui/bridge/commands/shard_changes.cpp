#include "ui/bridge/commands/shard_changes.h"

#include "engine/common/model/rows/key_hash.h"
#include "engine/common/model/scaling/release_command.h"
#include "ui/bridge/commands/checkpoint_changes.h"
#include "ui/bridge/commands/command_change.h"
#include "ui/bridge/commands/plan_effect.h"
#include "ui/bridge/commands/proposal_command.h"
#include "ui/bridge/partition_texts.h"
#include "ui/bridge/shard_names.h"
#include "ui/theme/formatting.h"

#include <QObject>

#include <algorithm>

namespace foreshard::ui {
namespace {

QString stepTitle(const ClusterSnapshot& snapshot, const PlanStep& step)
{
    const QString shard = shardName(snapshot, step.shard);
    switch (step.kind) {
        case PlanStepKind::kMove:
            return QObject::tr("Move %1 to %2").arg(shard, nodeName(snapshot, step.to));
        case PlanStepKind::kSplit:
            return QObject::tr("Split %1 onto %2").arg(shard, nodeName(snapshot, step.to));
        case PlanStepKind::kMerge:
            return QObject::tr("Merge %1 into %2").arg(shardName(snapshot, step.ends), shard);
    }
    return {};
}

QString pauseCost() { return QObject::tr("Each affected shard pauses briefly."); }

Change stepsChange(const QString& title, const std::vector<PlanStep>& steps,
                   const ClusterSnapshot& snapshot,
                   const std::vector<PartitionStep>& partitions = {})
{
    const PlanEffect effect = planEffect(snapshot, steps, partitions);
    Change change{title, QObject::tr("Apply change"), pauseCost(),
                  withSavepointWarning(loadWarning(effect.changes), steps, snapshot)};
    change.disruptive = !partitions.empty();
    if (change.disruptive) change.cost = QObject::tr("Each partition that moves pauses briefly.");
    if (effect.pauseMs > 0)
        change.cost += u' '
                       + QObject::tr("Estimated pause: %1.")
                             .arg(formatMillis(static_cast<double>(effect.pauseMs)));
    if (effect.replayRecords > 0) change.cost += u' ' + replayCost(effect.replayRecords);
    return change;
}

bool takesShards(const NodeSnapshot& node)
{
    return node.state == NodeState::kUp && !node.cordoned;
}

NodeId leastLoadedNode(const ClusterSnapshot& snapshot)
{
    const NodeSnapshot* least = nullptr;
    for (const NodeSnapshot& node : snapshot.nodes)
        if (takesShards(node) && (least == nullptr || node.predicted < least->predicted))
            least = &node;
    return least == nullptr ? NodeId{} : least->id;
}

}  // namespace

QString withSavepointWarning(const QString& warning, const std::vector<PlanStep>& steps,
                             const ClusterSnapshot& snapshot)
{
    std::vector<ShardId> resharded;
    for (const PlanStep& step : steps) {
        if (step.kind != PlanStepKind::kMove) resharded.push_back(step.shard);
        if (step.kind == PlanStepKind::kMerge) resharded.push_back(step.ends);
    }
    if (resharded.empty()) return warning;
    return QString(warning + u' ' + savepointWarning(resharded, snapshot)).trimmed();
}

QString replayCost(std::uint64_t records)
{
    return QObject::tr("About %1 records are replayed.").arg(formatCount(records));
}

QString capacityWarning(const ClusterSnapshot& snapshot, std::size_t nodes)
{
    if (nodes == 0) return QObject::tr("No other node can take shards.");
    double load = 0;
    for (const NodeSnapshot& node : snapshot.nodes)
        load += node.predicted;
    const Ppm mean = clampPpm(load / static_cast<double>(nodes));
    if (mean < kTightLoad) return {};
    return QObject::tr("The remaining nodes would average %1 of capacity.")
        .arg(formatPercent(mean));
}

Change changeFor(const MoveCommand& move, const ClusterSnapshot& snapshot)
{
    if (const QString title = QObject::tr("Release manual placements"); isRelease(move))
        return {title, title,
                QObject::tr("Automatic balancing may again move what you have moved yourself.")};
    const QString shards = nameOfShards(snapshot, move.shards);
    Change change =
        stepsChange(QObject::tr("Move %1 to %2").arg(shards, nodeName(snapshot, move.to)),
                    moveSteps(move.shards, move.to), snapshot);
    change.verb = QObject::tr("Move %1").arg(shards);
    return change;
}

Change changeFor(const PlanCommand& plan, const ClusterSnapshot& snapshot)
{
    return changeFor(ClusterPlanCommand{plan.steps}, snapshot);
}

Change changeFor(const ClusterPlanCommand& plan, const ClusterSnapshot& snapshot)
{
    constexpr qsizetype kNamed = 3;
    QStringList titles;
    for (const PartitionStep& step : plan.partitions)
        titles.append(QObject::tr("Move partition %1 to %2")
                          .arg(step.partition)
                          .arg(nodeName(snapshot, step.to)));
    for (const PlanStep& step : plan.steps)
        titles.append(stepTitle(snapshot, step));
    if (titles.size() > kNamed)
        titles = titles.first(kNamed) << QObject::tr("and %1 more").arg(titles.size() - kNamed);
    if (titles.isEmpty()) titles.append(QObject::tr("%1 steps").arg(0));
    Change change =
        stepsChange(titles.join(QStringLiteral("; ")), plan.steps, snapshot, plan.partitions);
    if (plan.steps.empty() && plan.partitions.size() == 1)
        change.verb = QObject::tr("Move partition");
    return change;
}

Change changeFor(const SplitCommand& split, const ClusterSnapshot& snapshot)
{
    const NodeId to = split.to == kAnyNode ? leastLoadedNode(snapshot) : split.to;
    const PlanStep step{PlanStepKind::kSplit, split.shard, to, split.slots};
    return stepsChange(stepTitle(snapshot, step), {step}, snapshot);
}

Change changeFor(const MergeCommand& merge, const ClusterSnapshot& snapshot)
{
    const PlanStep step{PlanStepKind::kMerge, merge.shard, {}, {}, merge.ends};
    return stepsChange(stepTitle(snapshot, step), {step}, snapshot);
}

Change changeFor(const IsolateCommand& isolate, const ClusterSnapshot& snapshot)
{
    const std::uint32_t slot = slotOfHash(keyHash(isolate.key));
    std::vector<ShardId> owners;
    for (const ShardSnapshot& shard : snapshot.shards)
        for (const SlotRange& range : shard.slots)
            if (slot >= range.first && slot < range.last) owners.push_back(shard.id);
    const QString key = plainText(isolate.key, 40);
    return {.title = isolate.over <= 1 ? QObject::tr("Isolate key %1 in its own shard").arg(key)
                                       : QObject::tr("Spread key %1 over %2 shards")
                                             .arg(key, QString::number(isolate.over)),
            .verb = QObject::tr("Apply change"),
            .cost = QObject::tr("The key's shard pauses briefly for each new shard."),
            .warning = savepointWarning(owners, snapshot),
            .disruptive = true};
}

Change changeFor(const DrainCommand& drain, const ClusterSnapshot& snapshot)
{
    const NodeSnapshot* node = itemWithId(snapshot.nodes, drain.node);
    const auto others =
        std::count_if(snapshot.nodes.begin(), snapshot.nodes.end(),
                      [&](const auto& one) { return one.id != drain.node && takesShards(one); });
    const QString title = QObject::tr("Drain %1").arg(nodeName(snapshot, drain.node));
    return {title, title,
            QObject::tr("The node is cordoned. Shards to move, each with a brief pause: %1.")
                .arg(node == nullptr ? 0 : node->shards),
            capacityWarning(snapshot, static_cast<std::size_t>(others)), true};
}

Change changeFor(const CordonCommand& cordon, const ClusterSnapshot& snapshot)
{
    const QString title = (cordon.lift ? QObject::tr("Uncordon %1") : QObject::tr("Cordon %1"))
                              .arg(nodeName(snapshot, cordon.node));
    return {title, title,
            cordon.lift ? QObject::tr("Plans may place shards on the node again.")
                        : QObject::tr("The node keeps its shards and gets no new ones.")};
}

Change changeFor(const RebalanceCommand& /*rebalance*/, const ClusterSnapshot& snapshot)
{
    return {.title = QObject::tr("Balance all %1 nodes").arg(snapshot.nodes.size()),
            .verb = QObject::tr("Apply change"),
            .cost = pauseCost(),
            .disruptive = true};
}

Change changeFor(const RescaleCommand& rescale, const ClusterSnapshot& snapshot)
{
    if (!snapshot.stages.empty())
        return {QObject::tr("Reshard each stage to %1 shards").arg(rescale.shards),
                QObject::tr("Apply change"),
                pauseCost(),
                {},
                true};
    return {
        QObject::tr("Reshard from %1 to %2 shards").arg(snapshot.shards.size()).arg(rescale.shards),
        QObject::tr("Apply change"), pauseCost(),
        rescale.shards < snapshot.nodes.size() ? capacityWarning(snapshot, rescale.shards)
                                               : QString(),
        true};
}

Change changeFor(const CancelCommand& cancel, const ClusterSnapshot& snapshot)
{
    QString title = cancel.plan == 0
                        ? QObject::tr("Cancel the latest plan")
                        : QObject::tr("Cancel plan %1").arg(planNumber(snapshot, cancel.plan));
    if (cancel.shard != kNoShard)
        title = QObject::tr("Cancel the move of %1").arg(shardName(snapshot, cancel.shard));
    return {title, QObject::tr("Apply change"), QObject::tr("Completed steps stay in effect.")};
}

Change changeFor(const UndoCommand& undo, const ClusterSnapshot& snapshot)
{
    if (undo.plan == 0) return stepsChange(QObject::tr("Undo the latest plan"), {}, snapshot);
    std::vector<PlanStep> back;
    for (auto move = snapshot.moves.rbegin(); move != snapshot.moves.rend(); ++move)
        if (move->plan.value == undo.plan && move->phase == MovePhase::kDone)
            back.push_back({PlanStepKind::kMove, move->shard, move->from});
    return stepsChange(QObject::tr("Undo plan %1").arg(planNumber(snapshot, undo.plan)), back,
                       snapshot);
}

Change changeFor(const DecideCommand& decide, const ClusterSnapshot& snapshot)
{
    const bool newest = decide.proposal == 0 && !snapshot.proposals.empty();
    const std::uint64_t id = newest ? snapshot.proposals.back().id : decide.proposal;
    const QString title =
        (decide.accept ? QObject::tr("Accept proposal %1") : QObject::tr("Reject proposal %1"))
            .arg(id);
    if (!decide.accept) return {title, title, QObject::tr("No shard changes.")};
    const ProposalSnapshot* proposal = itemWithId(snapshot.proposals, id);
    const auto body = proposal == nullptr ? std::nullopt : proposedCommand(*proposal);
    const auto proposed = body ? describeChange(*body, snapshot) : std::nullopt;
    if (!proposed) return {title, title, pauseCost(), {}, true};
    return {title, title, proposed->title + QStringLiteral(". ") + proposed->cost,
            proposed->warning, proposed->disruptive};
}

Change changeFor(const IntervalCommand& interval, const ClusterSnapshot& snapshot)
{
    const bool automatic = interval.intervalMs == 0;
    const QString text = automatic ? QObject::tr("automatic") : formatInterval(interval.intervalMs);
    Change change{
        QObject::tr("Set the interval of %1 to %2").arg(shardName(snapshot, interval.shard), text),
        QObject::tr("Apply change"),
        automatic ? QObject::tr("The interval policy decides again.")
                  : QObject::tr("A recovery replays up to %1 of input.").arg(text)};
    const ShardSnapshot* shard = itemWithId(snapshot.shards, interval.shard);
    if (shard == nullptr || shard->hasStandby || snapshot.policy.kind != PolicyKind::kPromise)
        return change;
    const double replayMs = static_cast<double>(shard->predicted) / kOneNode * interval.intervalMs;
    if (interval.intervalMs > shard->intervalMs && replayMs > snapshot.policy.backWithinMs)
        change.warning =
            QObject::tr("Replay could take %1, which misses the %2 recovery target.")
                .arg(formatMillis(replayMs), formatInterval(snapshot.policy.backWithinMs));
    return change;
}

Change changeFor(const StandbyCommand& standby, const ClusterSnapshot& snapshot)
{
    const ShardSnapshot* shard = itemWithId(snapshot.shards, standby.shard);
    const QString name = shardName(snapshot, standby.shard);
    Change change{QObject::tr("Use the default standby setting for %1").arg(name),
                  QObject::tr("Apply change"),
                  QObject::tr("A standby repeats the shard's work on another node: %1 of a node.")
                      .arg(shard == nullptr ? unknownText() : formatPercent(shard->predicted))};
    if (standby.standby == StandbyWish::kOn)
        change.title = QObject::tr("Add a standby for %1").arg(name);
    if (standby.standby != StandbyWish::kOff) return change;
    change.title = QObject::tr("Remove the standby of %1").arg(name);
    if (shard != nullptr && shard->hasStandby)
        change.warning = QObject::tr("The shard will take longer to recover from a node failure.");
    return change;
}

Change changeFor(const CheckpointCommand& checkpoint, const ClusterSnapshot& snapshot)
{
    return {QObject::tr("Checkpoint %1 now").arg(shardName(snapshot, checkpoint.shard)),
            QObject::tr("Checkpoint now"), QObject::tr("One extra checkpoint is written.")};
}

}  // namespace foreshard::ui
