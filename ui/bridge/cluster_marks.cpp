#include "ui/bridge/cluster_marks.h"

#include "ui/bridge/shard_names.h"

#include <QCoreApplication>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr int kMarkNameMax = 24;
constexpr qsizetype kNamesListed = 12;
constexpr std::size_t kPlansMarked = 100;

QString tr(const char* text) { return QCoreApplication::translate("mark", text); }

QString lengthText(WallMillis ms)
{
    return formatMillis(static_cast<double>(std::max<WallMillis>(0, ms)));
}

QString listedNames(QStringList names)
{
    names.removeDuplicates();
    if (names.isEmpty()) return tr("none");
    QString first = names.mid(0, kNamesListed).join(QStringLiteral(", "));
    if (names.size() <= kNamesListed) return first;
    return tr("%1 and %2 more").arg(first, QString::number(names.size() - kNamesListed));
}

std::pair<QString, QString> partitionsFact(const Milestone& one)
{
    QStringList numbers;
    for (const std::uint32_t id : one.partitions)
        numbers << QString::number(id);
    return {numbers.size() == 1 ? tr("Partition") : tr("Partitions"), listedNames(numbers)};
}

QString targetsOf(const Milestone& one)
{
    QStringList names;
    for (const std::string& name : one.targets)
        names << plainText(name, kMarkNameMax);
    return listedNames(names);
}

QString durationOf(const Milestone& one)
{
    return one.endedMs == 0 ? tr("in progress") : lengthText(one.endedMs - one.wallMs);
}

ClusterMark failureMark(const Milestone& one, bool isPartitioned)
{
    const bool isMachine = one.kind == MilestoneKind::kMachineFailure;
    const QString name = plainText(one.machine, kMarkNameMax);
    ClusterMark mark{MarkKind::kFailure,
                     {},
                     (isMachine ? tr("%1 failed") : tr("A worker on %1 failed")).arg(name),
                     {{tr("Machine"), plainText(one.machine)}}};
    if (isMachine)
        mark.facts.append({tr("Detected after"), lengthText(one.detectedMs - one.wallMs)});
    if (!one.detail.empty()) mark.facts.append({tr("Cause"), engineText(one.detail)});
    if (one.partitions.empty()) {
        mark.facts.append({tr("Effect"), tr("It ran no part of the job.")});
        return mark;
    }
    mark.label = one.endedMs == 0 ? tr("%1, recovering").arg(mark.label)
                                  : tr("%1, recovered in %2").arg(mark.label, durationOf(one));
    mark.facts.append({tr("Recovered after"), durationOf(one)});
    if (isPartitioned) mark.facts.append(partitionsFact(one));
    if (one.endedMs != 0) mark.facts.append({tr("Resumed on"), targetsOf(one)});
    return mark;
}

ClusterMark partitionMoveMark(const Milestone& one)
{
    const QString what = one.partitions.size() == 1
                             ? tr("Partition %1").arg(one.partitions.front())
                             : tr("%1 partitions").arg(one.partitions.size());
    const bool stayed = one.targets.size() == 1 && one.targets.front() == one.machine;
    const QString to = one.endedMs == 0 ? QStringLiteral("\u2026") : targetsOf(one);
    return {MarkKind::kMove,
            {},
            stayed ? tr("%1: move cancelled").arg(what) : tr("%1 \u2192 %2").arg(what, to),
            {partitionsFact(one),
             {tr("From"), plainText(one.machine)},
             {tr("To"), to},
             {tr("Duration with preparation"), durationOf(one)}}};
}

ClusterMark milestoneMark(const Milestone& one, bool isPartitioned)
{
    switch (one.kind) {
        case MilestoneKind::kMachineFailure:
        case MilestoneKind::kWorkerFailure:
            return failureMark(one, isPartitioned);
        case MilestoneKind::kMachineReturn:
            return {MarkKind::kReturn,
                    {},
                    tr("%1 is back").arg(plainText(one.machine, kMarkNameMax)),
                    {{tr("Machine"), plainText(one.machine)}}};
        case MilestoneKind::kPartitionMove:
            return partitionMoveMark(one);
        case MilestoneKind::kSavepoint:
            return {MarkKind::kSavepoint,
                    {},
                    tr("Job savepoint"),
                    {{tr("Effect"), tr("All state was saved, and the sources stopped.")}}};
        case MilestoneKind::kBackup:
            return {MarkKind::kSavepoint,
                    {},
                    tr("Backup"),
                    {{tr("Effect"), tr("All state was saved for a backup. The job continued.")}}};
        case MilestoneKind::kDeployment:
            return {
                MarkKind::kDeployment,
                {},
                one.version == 0 ? tr("Job changed") : tr("Version %1 deployed").arg(one.version),
                {partitionsFact(one), {tr("Restart took"), durationOf(one)}}};
    }
    return {};
}

QString leaderOf(const ClusterSnapshot& newest, const LeaderTerm& term)
{
    const auto found = std::ranges::find(newest.machines, term.leader, &MachineSnapshot::member);
    return found == newest.machines.end() ? tr("member %1").arg(term.leader)
                                          : plainText(found->name, kMarkNameMax);
}

ClusterMark electionMark(const ClusterSnapshot& newest, const LeaderTerm& before,
                         const LeaderTerm& term)
{
    ClusterMark mark{
        MarkKind::kElection,
        {term.fromMs, term.fromMs},
        tr("%1 elected leader").arg(leaderOf(newest, term)),
        {{tr("Term"), formatCount(term.term)}, {tr("Previous leader"), leaderOf(newest, before)}}};
    if (before.untilMs != 0)
        mark.facts.append({tr("Without a leader"), lengthText(term.fromMs - before.untilMs)});
    return mark;
}

ClusterMark shardMoveMark(const ClusterSnapshot& newest, const std::vector<MoveSnapshot>& moves)
{
    QStringList shards;
    QStringList from;
    QStringList to;
    WallRange time{moves.front().startedWallMs, 0};
    std::int64_t pauseMs = 0;
    for (const MoveSnapshot& move : moves) {
        shards << shardNumber(newest, move.shard);
        from << nodeName(newest, move.from);
        to << nodeName(newest, move.to);
        pauseMs = std::max(pauseMs, move.pauseMs);
        time = {std::min(time.fromMs, move.startedWallMs),
                std::max(time.toMs, move.startedWallMs + move.pauseMs)};
    }
    const QString what =
        moves.size() == 1 ? tr("Shard %1").arg(shards.front()) : tr("%1 shards").arg(moves.size());
    return {MarkKind::kMove,
            time,
            tr("%1 \u2192 %2").arg(what, listedNames(to)),
            {{tr("Shards"), listedNames(shards)},
             {tr("From"), listedNames(from)},
             {tr("To"), listedNames(to)},
             {tr("Longest pause"), lengthText(pauseMs)}}};
}

bool movesWithItsPartition(const MoveSnapshot& move, const std::vector<Milestone>& milestones)
{
    constexpr WallMillis kNoticedWithinMs = 500;
    return std::ranges::any_of(milestones, [&move](const Milestone& one) {
        return one.kind == MilestoneKind::kPartitionMove
               && move.startedWallMs >= one.wallMs - kNoticedWithinMs
               && (one.endedMs == 0 || move.startedWallMs <= one.endedMs)
               && std::ranges::count(one.partitions, partitionOfShard(move.shard)) > 0;
    });
}

// A new generation restarts every machine, so its election is no event of its own.
bool beganWithDeployment(const LeaderTerm& term, const std::vector<Milestone>& milestones)
{
    constexpr WallMillis kSameStartMs = 1000;
    return std::ranges::any_of(milestones, [&term](const Milestone& one) {
        return one.kind == MilestoneKind::kDeployment && !one.detail.empty()
               && std::abs(one.wallMs - term.fromMs) < kSameStartMs;
    });
}

}  // namespace

std::vector<ClusterMark> machineMarks(const ClusterSnapshot& newest, WallRange range)
{
    std::vector<ClusterMark> marks;
    if (newest.machines.empty()) return marks;
    for (const Milestone& one : newest.milestones) {
        const WallRange time{one.wallMs, one.endedMs == 0 ? newest.wallMs : one.endedMs};
        if (time.fromMs <= range.toMs && time.toMs >= range.fromMs)
            marks.emplace_back(milestoneMark(one, !newest.partitions.empty())).time = time;
    }
    const std::vector<LeaderTerm>& terms = newest.raft.terms;
    for (std::size_t i = 1; i < terms.size(); ++i)
        if (range.has(terms[i].fromMs) && !beganWithDeployment(terms[i], newest.milestones))
            marks.push_back(electionMark(newest, terms[i - 1], terms[i]));
    std::ranges::stable_sort(marks, {}, [](const ClusterMark& one) { return one.time.fromMs; });
    return marks;
}

std::vector<ClusterMark> shardMarks(const ClusterSnapshot& newest, const SnapshotHistory& history,
                                    WallRange range)
{
    constexpr std::size_t kMovesMarked = 1000;
    std::vector<ClusterMark> marks;
    for (const SavepointSnapshot& one : newest.savepoints) {
        if (!range.has(one.createdMs)) continue;
        marks.push_back({MarkKind::kSavepoint,
                         {one.createdMs, one.createdMs},
                         tr("Savepoint %1").arg(plainText(one.name, kMarkNameMax)),
                         {{tr("Shards"), shardNumber(newest, one.checkpoint.shard)},
                          {tr("State size"), formatBytes(one.stateBytes)}}});
    }
    // Plan numbers start again with each worker, so only neighbours are combined.
    std::vector<std::vector<MoveSnapshot>> plans;
    std::size_t seen = 0;
    for (auto move = history.moves().rbegin(); move != history.moves().rend(); ++move) {
        if (!range.has(move->startedWallMs) || move->phase == MovePhase::kFailed) continue;
        if (++seen > kMovesMarked || plans.size() >= kPlansMarked) break;
        if (movesWithItsPartition(*move, newest.milestones)) continue;
        if (plans.empty() || plans.back().back().plan != move->plan) plans.emplace_back();
        plans.back().push_back(*move);
    }
    for (const std::vector<MoveSnapshot>& moves : plans)
        marks.push_back(shardMoveMark(newest, moves));
    return marks;
}

ClusterMark nodeLossMark(const ClusterSnapshot& newest, const SnapshotHistory& history, NodeId node,
                         WallMillis at)
{
    constexpr WallMillis kSameLossMs = 2000;
    const QString name = nodeName(newest, node);
    ClusterMark mark{MarkKind::kFailure, {at, at}, tr("%1 lost").arg(name), {{tr("Node"), name}}};
    QStringList shards;
    RecoverySnapshot slowest;
    for (const RecoverySnapshot& one : history.recoveries()) {
        if (std::abs(one.wallMs - one.totalMs - at) >= kSameLossMs) continue;
        if (one.cause != RestoreCause::kNodeKilled && one.cause != RestoreCause::kNodeSilent)
            continue;
        shards << shardNumber(newest, one.shard);
        if (one.totalMs >= slowest.totalMs) slowest = one;
    }
    if (shards.isEmpty()) return mark;
    mark.time.toMs = std::max(at, slowest.wallMs);
    mark.label = tr("%1, recovered in %2").arg(mark.label, lengthText(slowest.totalMs));
    mark.facts.append({tr("Detected after"), lengthText(slowest.detectMs)});
    mark.facts.append({tr("Recovered after"), lengthText(slowest.totalMs)});
    mark.facts.append({tr("Shards"), listedNames(shards)});
    return mark;
}

QString glyphOf(MarkKind kind)
{
    switch (kind) {
        case MarkKind::kFailure:
            return QStringLiteral("\u2715");
        case MarkKind::kDeployment:
            return QStringLiteral("\u25B2");
        case MarkKind::kElection:
            return QStringLiteral("\u2605");
        case MarkKind::kSavepoint:
            return QStringLiteral("\u2691");
        case MarkKind::kMove:
            return QStringLiteral("\u21C4");
        case MarkKind::kReturn:
            return QStringLiteral("\u2713");
    }
    return {};
}

QString factsText(const ClusterMark& mark)
{
    QStringList parts;
    for (const auto& [name, value] : mark.facts)
        parts << name + QStringLiteral(": ") + value;
    return parts.join(QStringLiteral("; "));
}

}  // namespace foreshard::ui
