#include "ui/bridge/health/health.h"

#include "engine/common/model/status/commit_latency.h"
#include "ui/bridge/commands/checkpoint_effect.h"
#include "engine/common/model/status/machine_silence.h"
#include "ui/bridge/health/diagnosis_texts.h"
#include "ui/bridge/partition_texts.h"
#include "ui/bridge/health/quorum.h"
#include "ui/bridge/shard_names.h"
#include "ui/bridge/health/waiting_rows.h"
#include "ui/theme/formatting.h"

#include <QCoreApplication>
#include <QRegularExpression>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr std::uint64_t kMegabyte = 1'000'000;
constexpr Ppm kLittleLoad = kOneNode / 20;

QString tr(const char* text) { return QCoreApplication::translate("health", text); }

QString eventsPage() { return QStringLiteral("events"); }
QString boardPage() { return QStringLiteral("board"); }

QString streamsPage() { return QStringLiteral("streams"); }

// What somebody should look at: `id` and `why` as in HealthPart.
struct Cause {
    const char* id;
    QString why;
};

HealthPart failure(const QString& text, Target target, const Cause& cause)
{
    return {text,     HealthTone::kFailed, true, std::move(target), QString::fromLatin1(cause.id),
            cause.why};
}

void addFailures(const ClusterSnapshot& snapshot, const HealthLimits& limits,
                 std::vector<HealthPart>& parts)
{
    if (snapshot.state == EngineState::kFailed)
        parts.push_back(failure(engineText(snapshot.failure, 60), {.page = eventsPage()},
                                {"engine", tr("The engine has stopped. All ingested records are "
                                              "safe, and the next start resumes from there.")}));
    if (!snapshot.source.problem.empty() && !snapshot.source.end
        && snapshot.job.phase != JobPhase::kStopped)
        parts.push_back(failure(tr("the source cannot be read"), {.page = streamsPage()},
                                {"source", engineText(snapshot.source.problem)}));
    if (!snapshot.sink.problem.empty())
        parts.push_back(failure(tr("the sink is not accepting rows"), {.page = streamsPage()},
                                {"sink", engineText(snapshot.sink.problem)}));
    if (snapshot.diskFreeBytes > 0 && snapshot.diskFreeBytes < limits.diskFreeMb * kMegabyte)
        parts.push_back(failure(
            tr("%1 of disk space left").arg(formatBytes(snapshot.diskFreeBytes)),
            {.page = eventsPage()},
            {"disk", tr("Buffer boxes and checkpoints need disk space; the engine pauses before "
                        "the disk is full. Free some space, or shorten the retention.")}));
}

void addMachines(const ClusterSnapshot& snapshot, std::vector<HealthPart>& parts)
{
    constexpr int kNameMax = 40;
    const auto silent = [&snapshot](const MachineSnapshot& machine) {
        return isSilent(machine, snapshot.uptimeSeconds);
    };
    const auto count = std::ranges::count_if(snapshot.machines, silent);
    if (count == 0) return;
    const QString first =
        plainText(std::ranges::find_if(snapshot.machines, silent)->name, kNameMax);
    parts.push_back(failure(
        count == 1 ? tr("machine %1 is unreachable").arg(first)
                   : tr("%1 machines are unreachable").arg(count),
        {.page = QStringLiteral("machines")},
        {"machine", tr("The machine is down or cut off from the leader. The cluster continues "
                       "while its control log has a quorum. Check the machine and its network.")}));
}

// Those that are down, and up.
void addNodes(const ClusterSnapshot& snapshot, const HealthLimits& limits,
              std::vector<HealthPart>& parts)
{
    std::vector<NodeId> dead;
    const NodeSnapshot* busiest = nullptr;
    std::size_t up = 0;
    for (const NodeSnapshot& node : snapshot.nodes) {
        if (node.state == NodeState::kDead) dead.push_back(node.id);
        if (node.state == NodeState::kUp) ++up;
        if (busiest == nullptr || node.load > busiest->load) busiest = &node;
    }
    if (!dead.empty()) {
        const QString which = dead.size() == 1 ? tr("%1 is down").arg(nodeName(dead.front()))
                                               : tr("%1 nodes are down").arg(dead.size());
        parts.push_back(failure(which, {.node = dead.front(), .page = boardPage()},
                                {"dead", tr("Its shards are being restored from their checkpoints, "
                                            "and the node is restarted.")}));
    }
    if (busiest != nullptr && busiest->load >= limits.nodeLoad)
        parts.push_back(
            {tr("%1 is at %2 load").arg(nodeName(busiest->id), formatPercent(busiest->load)),
             HealthTone::kHigh,
             true,
             {.node = busiest->id, .page = boardPage()},
             QStringLiteral("full"),
             tr("The next burst will overload this node and delay records. Move or "
                "split one of its shards.")});
    const QString count = up == snapshot.nodes.size()
                              ? QString::number(up)
                              : tr("%1 of %2").arg(up).arg(snapshot.nodes.size());
    parts.push_back(
        {up == 1 && snapshot.nodes.size() == 1 ? tr("1 node up") : tr("%1 nodes up").arg(count),
         HealthTone::kPlain,
         false,
         {.page = boardPage()}});
}

void addPartitions(const ClusterSnapshot& snapshot, const HealthLimits& limits,
                   std::vector<HealthPart>& parts)
{
    // Earlier releases recorded neither machines nor partitions.
    if (snapshot.machines.empty()) return;
    const std::vector<PartitionSnapshot>& all = snapshot.partitions;
    const Target target{.page = boardPage()};
    const PartitionSnapshot& busiest = *std::ranges::max_element(all, {}, &PartitionSnapshot::load);
    if (busiest.load >= limits.nodeLoad)
        parts.push_back(
            {tr("%1 is at %2 load").arg(partitionTitle(busiest.id), formatPercent(busiest.load)),
             HealthTone::kHigh, true, target, QStringLiteral("full"),
             tr("The load covers all threads of the worker, and 100 % is one processor. If the lag "
                "grows, look for a hot key among its shards.")});
    const auto count = [&all](PartitionState state) {
        return std::ranges::count(all, state, &PartitionSnapshot::state);
    };
    QString text =
        tr("%1 of %2 partitions running").arg(count(PartitionState::kRunning)).arg(all.size());
    if (const auto done = count(PartitionState::kDone); done > 0)
        text = tr("%1, %2 finished").arg(text).arg(done);
    if (const auto moving = count(PartitionState::kMoving); moving > 0)
        text = tr("%1, %2 moving").arg(text).arg(moving);
    const auto failing = std::ranges::find_if(all, needsAction);
    if (failing == all.end()) return parts.push_back({text, HealthTone::kPlain, false, target});
    const QString why = tr("%1: %2").arg(partitionTitle(failing->id), engineText(failing->problem));
    parts.push_back(failure(text, target, {"partitions", why}));
}

// A deployment stops the job at a savepoint and restarts every shard. That is no fault, unless it
// takes long.
bool isRestartPlanned(const ClusterSnapshot& snapshot)
{
    constexpr WallMillis kRestartMaxMs = 30'000;
    constexpr WallMillis kShardsLagMs = 2000;  // behind the states of their partitions
    return std::ranges::any_of(snapshot.milestones, [&snapshot](const Milestone& one) {
        if (snapshot.wallMs < one.wallMs || snapshot.wallMs > one.wallMs + kRestartMaxMs)
            return false;
        if (one.kind == MilestoneKind::kSavepoint)
            return snapshot.job.task.state == JobTaskState::kRunning;
        return one.kind == MilestoneKind::kDeployment
               && (one.endedMs == 0 || snapshot.wallMs < one.endedMs + kShardsLagMs);
    });
}

void addShards(const ClusterSnapshot& snapshot, std::vector<HealthPart>& parts)
{
    const ShardSnapshot* down = nullptr;
    const ShardSnapshot* broken = nullptr;
    const ShardSnapshot* hottest = nullptr;
    int downs = 0;
    int brokens = 0;
    int highs = 0;
    for (const ShardSnapshot& shard : snapshot.shards) {
        const bool waits = shard.state != ShardState::kLive && shard.state != ShardState::kMoving;
        if (waits && ++downs == 1) down = &shard;
        if (!shard.promiseKept && ++brokens == 1) broken = &shard;
        if (shard.loadClass != LoadClass::kHigh) continue;
        ++highs;
        if (hottest == nullptr || shard.predicted > hottest->predicted) hottest = &shard;
    }
    if (down != nullptr && !isRestartPlanned(snapshot))
        parts.push_back(failure(
            downs == 1
                ? tr("%1 is %2").arg(shardName(snapshot, down->id), shardStateText(down->state))
                : tr("%1 shards are not live").arg(downs),
            {.shard = down->id, .page = boardPage()},
            {"shards", tr("Their records wait in the buffer boxes until they are "
                          "restored. Nothing is lost.")}));
    if (broken != nullptr)
        parts.push_back(failure(
            brokens == 1
                ? tr("%1 would miss the %2 recovery target")
                      .arg(shardName(snapshot, broken->id),
                           formatInterval(snapshot.policy.backWithinMs))
                : tr("%1 shards would miss the %2 recovery target")
                      .arg(brokens)
                      .arg(formatInterval(snapshot.policy.backWithinMs)),
            {.shard = broken->id, .page = boardPage()},
            {"promise", tr("If its node failed now, recovery would take longer than the target. "
                           "Split or move the shard, or add a standby.")}));
    if (hottest == nullptr) return;
    // A shard is also high when it only has more to do than the others, however little that is.
    const bool calm = hottest->predicted < kLittleLoad
                      && std::ranges::all_of(snapshot.nodes, [](const NodeSnapshot& node) {
                             return node.load < kLittleLoad;
                         });
    const QString high =
        highs == 1 ? tr("1 high-load shard") : tr("%1 high-load shards").arg(highs);
    parts.push_back({calm ? tr("low but uneven load") : high,
                     HealthTone::kPlain,
                     false,
                     {.shard = hottest->id, .page = boardPage()}});
}

void addLatency(const ClusterSnapshot& snapshot, const HealthLimits& limits,
                std::vector<HealthPart>& parts)
{
    const LatencySnapshot& latency =
        snapshot.diagnosis.isKnown() ? latencyToCommit(snapshot) : snapshot.latency;
    if (latency.max == 0) return;
    const bool slow = latency.p99 >= limits.p99Ms * 1000;
    parts.push_back({tr("p99 latency %1").arg(formatP99(latency)),
                     slow ? HealthTone::kFailed : HealthTone::kPlain,
                     slow,
                     {.page = QStringLiteral("charts")},
                     QStringLiteral("latency"),
                     tr("1 % of the records take longer than this to reach the sink, or the "
                        "results if there is no sink.")});
}

// Of the operator that misses the most: a record may be late for several. Most streams have a few
// stragglers; one row in a hundred is an alert.
void addLate(const ClusterSnapshot& snapshot, std::vector<HealthPart>& parts)
{
    std::uint64_t late = 0;
    for (const OperatorSnapshot& one : snapshot.operators)
        late = std::max(late, one.figures.late);
    for (const StageSnapshot& stage : snapshot.stages)
        late = std::max(late, stage.figures.late);
    if (late == 0) return;
    const bool many = late > snapshot.source.nextOffset / 100;
    parts.push_back({late == 1 ? tr("1 record late") : tr("%1 records late").arg(formatCount(late)),
                     many ? HealthTone::kHigh : HealthTone::kPlain,
                     many,
                     {.page = QStringLiteral("operators")},
                     QStringLiteral("late"),
                     tr("These records are missing from results that had already closed. Increase "
                        "the operator's allowed lateness.")});
}

void addRejected(const SourceSnapshot& source, std::vector<HealthPart>& parts)
{
    if (source.recordsRejected <= std::max<std::uint64_t>(1, source.recordsIn / 100)) return;
    parts.push_back({tr("%1 rows rejected").arg(formatCount(source.recordsRejected)),
                     HealthTone::kHigh,
                     true,
                     {.page = streamsPage()},
                     QStringLiteral("rejected"),
                     tr("These rows could not be parsed and are missing from the results. The "
                        "Streams tab shows the reasons.")});
}

// Of the newest machine failure that interrupted the job; 0 if there was none.
std::int64_t measuredRecoveryMs(const ClusterSnapshot& snapshot)
{
    std::int64_t tookMs = 0;
    for (const Milestone& one : snapshot.milestones)
        if (one.kind == MilestoneKind::kMachineFailure && !one.partitions.empty()
            && one.endedMs != 0 && one.endedMs <= snapshot.wallMs)
            tookMs = one.endedMs - one.wallMs;
    return tookMs;
}

// Its shards restore beside each other: the slowest one counts.
void addWorstDeath(const ClusterSnapshot& snapshot, const HealthLimits& limits,
                   std::vector<HealthPart>& parts)
{
    const ShardSnapshot* slowest = nullptr;
    for (const ShardSnapshot& shard : snapshot.shards) {
        if (slowest == nullptr || shard.recoveryEstimateMs > slowest->recoveryEstimateMs)
            slowest = &shard;
    }
    if (slowest == nullptr || slowest->recoveryEstimateMs <= 0) return;
    std::int64_t estimateMs = slowest->recoveryEstimateMs;
    for (const PartitionSnapshot& partition : snapshot.partitions)
        estimateMs = std::max(estimateMs, partition.recoveryEstimateMs);
    QString text = tr("worst-case recovery: %1").arg(formatMillis(static_cast<double>(estimateMs)));
    const bool exceeds = limits.recoveryMs > 0 && estimateMs > limits.recoveryMs;
    if (const std::int64_t tookMs = measuredRecoveryMs(snapshot); tookMs > estimateMs && !exceeds)
        text = tr("last recovery: %1").arg(formatMillis(static_cast<double>(tookMs)));
    if (!snapshot.machines.empty() && !snapshot.raft.etcd && !snapshot.raft.members.empty()
        && quorumOf(snapshot.raft).spare() < 1) {
        parts.push_back({tr("no spare control machine"),
                         HealthTone::kPlain,
                         false,
                         {.page = QStringLiteral("raft")},
                         {},
                         tr("If a control machine fails now, the others have no majority, "
                            "and its work waits until a machine returns.")});
    }
    parts.push_back({text,
                     HealthTone::kPlain,
                     exceeds,
                     {.node = slowest->node, .page = boardPage()},
                     QStringLiteral("recovery"),
                     tr("Shorter checkpoint intervals or a standby reduce this time.")});
}

// The console's own rules serve older engines and past moments, which have no diagnosis.
void deferToEngine(const ClusterSnapshot& snapshot, const HealthLimits& limits,
                   std::vector<HealthPart>& parts)
{
    const HealthLimits usual;
    std::erase_if(parts, [&](const HealthPart& part) {
        return part.id == u"engine" || part.id == u"source" || part.id == u"sink"
               || part.id == u"machine"
               || (part.id == u"disk" && limits.diskFreeMb == usual.diskFreeMb);
    });
    for (HealthPart& part : parts) {
        // The engine reports an outage only if it lasts longer than an ordinary failover.
        const bool isOutage =
            part.id == u"dead" || part.id == u"shards" || part.id == u"partitions";
        const bool isOwn = part.id == u"waiting" || part.id == u"checkpoint-storm"
                           || part.id == u"disk" || part.id == u"recovery"
                           || (part.id == u"full" && limits.nodeLoad != usual.nodeLoad)
                           || (part.id == u"latency" && limits.p99Ms != usual.p99Ms);
        if (isOwn) continue;
        part.wrong = false;
        if (!isOutage) part.tone = HealthTone::kPlain;
    }
    const std::vector<HealthPart> alerts = alertPartsOf(snapshot);
    parts.insert(parts.begin(), alerts.begin(), alerts.end());
}

}  // namespace

std::vector<HealthPart> healthOf(const ClusterSnapshot& snapshot, const HealthLimits& limits)
{
    std::vector<HealthPart> parts;
    addFailures(snapshot, limits, parts);
    addMachines(snapshot, parts);
    if (snapshot.partitions.empty())
        addNodes(snapshot, limits, parts);
    else
        addPartitions(snapshot, limits, parts);
    addShards(snapshot, parts);
    if (auto waiting = stalledRowsOf(snapshot)) parts.push_back(*std::move(waiting));
    if (auto storm = checkpointStormOf(snapshot)) parts.push_back(*std::move(storm));
    addLate(snapshot, parts);
    addRejected(snapshot.source, parts);
    addLatency(snapshot, limits, parts);
    addWorstDeath(snapshot, limits, parts);
    if (snapshot.diagnosis.isKnown()) deferToEngine(snapshot, limits, parts);
    for (HealthPart& part : parts)
        for (QString* text : {&part.text, &part.why})
            *text = withMachineWords(snapshot, *text);
    std::stable_sort(parts.begin(), parts.end(), [](const HealthPart& a, const HealthPart& b) {
        const auto rank = [](const HealthPart& part) {
            if (!part.wrong) return part.tone == HealthTone::kFailed ? 2 : 3;
            return part.tone == HealthTone::kFailed ? 0 : 1;
        };
        return rank(a) < rank(b);
    });
    return parts;
}

Target targetOf(const QString& text)
{
    const auto numbered = [](const QString& words) {
        return QRegularExpression(
            QStringLiteral("\\b(?:%1) (\\d{1,9})(?:\\.(\\d{1,6}))?\\b").arg(words),
            QRegularExpression::CaseInsensitiveOption);
    };
    static const QRegularExpression kShard = numbered(QStringLiteral("shard"));
    static const QRegularExpression kNode = numbered(nodeWords().join(u'|'));
    Target target;
    if (const auto shard = kShard.match(text); shard.hasMatch())
        target.shard = ShardId{shard.captured(2).isEmpty()
                                   ? shard.captured(1).toUInt()
                                   : shard.captured(1).toUInt() * kNumbersPerPartition
                                         + shard.captured(2).toUInt()};
    else if (const auto node = kNode.match(text); node.hasMatch())
        target.node = NodeId{node.captured(1).toUInt()};
    return target;
}

}  // namespace foreshard::ui
