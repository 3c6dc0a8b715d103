#include "ui/bridge/health/happenings.h"

#include "ui/bridge/cluster_marks.h"
#include "ui/bridge/health/outages.h"
#include "ui/bridge/shard_names.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"

#include <QCoreApplication>

#include <algorithm>
#include <cstdlib>

namespace foreshard::ui {
namespace {

constexpr WallMillis kOneFailureMs = 2000;

QString tr(const char* text) { return QCoreApplication::translate("happening", text); }

void addAlerts(const SnapshotHistory& history, std::vector<Happening>& all)
{
    for (const EventSnapshot& event : history.events()) {
        if (event.severity == EventSeverity::kInfo) continue;
        const QString text = eventText(event);
        all.push_back({event.wallMs, HappeningKind::kAlert, text, targetOf(text)});
    }
}

void addPlans(const SnapshotHistory& history, const ClusterSnapshot& newest,
              std::vector<Happening>& all)
{
    for (const PlanSnapshot& plan : newest.plans) {
        const QString text = engineText(plan.reason);
        all.push_back({plan.wallMs, HappeningKind::kPlan, text, targetOf(text)});
    }
    for (const MoveSnapshot& move : history.moves()) {
        const bool told =
            std::any_of(newest.plans.begin(), newest.plans.end(), [&](const PlanSnapshot& plan) {
                return plan.index == move.committedAt || plan.index == move.plan.value;
            });
        if (told) continue;
        all.push_back({move.startedWallMs,
                       HappeningKind::kPlan,
                       tr("%1 moves from %2 to %3")
                           .arg(shardName(newest, move.shard), nodeName(newest, move.from),
                                nodeName(newest, move.to)),
                       {.shard = move.shard}});
    }
}

bool isOfAFailure(const RecoverySnapshot& recovery)
{
    return recovery.cause == RestoreCause::kNodeKilled
           || recovery.cause == RestoreCause::kNodeSilent;
}

// A node may be back before a sample has seen it dead: its shards tell, too.
void addRecoveries(const SnapshotHistory& history, std::vector<Happening>& all)
{
    WallMillis told = 0;
    for (const RecoverySnapshot& recovery : history.recoveries()) {
        const WallMillis at = recovery.wallMs - recovery.totalMs;
        const bool known = at - told < kOneFailureMs
                           || std::any_of(all.begin(), all.end(), [at](const Happening& one) {
                                  return one.kind == HappeningKind::kFailure
                                         && std::abs(one.wallMs - at) < kOneFailureMs;
                              });
        if (!isOfAFailure(recovery) || known) continue;
        told = at;
        all.push_back({at,
                       HappeningKind::kFailure,
                       tr("a node failed; %1 recovered in %2")
                           .arg(shardName(recovery.shard),
                                formatMillis(static_cast<double>(recovery.totalMs))),
                       {.shard = recovery.shard}});
    }
}

// Each time from the samples: an event may have been forgotten, or worded otherwise.
void addFailures(const SnapshotHistory& history, const ClusterSnapshot& newest,
                 std::vector<Happening>& all)
{
    for (const NodeSnapshot& node : newest.nodes) {
        bool dead = true;  // the first state of all is no change
        for (const NodeSample& sample : history.samples(node.id)) {
            const bool now = sample.state == NodeState::kDead;
            if (now && !dead)
                all.push_back({sample.wallMs,
                               HappeningKind::kFailure,
                               tr("%1 failed").arg(nodeName(node.id)),
                               {.node = node.id}});
            dead = now;
        }
    }
}

// A failure says what it took, and leads to the moment at which all of that is known.
void addOutcome(const SnapshotHistory& history, const ClusterSnapshot& newest, Happening& failure)
{
    const auto near = [&failure](WallMillis at) {
        return std::abs(at - failure.wallMs) < kOneFailureMs;
    };
    Target& target = failure.target;
    std::int64_t tookMs = 0;
    for (const RecoverySnapshot& recovery : history.recoveries()) {
        if (!isOfAFailure(recovery) || !near(recovery.wallMs - recovery.totalMs)) continue;
        target.atMs = std::max(target.atMs, recovery.wallMs);
        tookMs = std::max<std::int64_t>(tookMs, recovery.totalMs);
    }
    if (target.node && tookMs > 0)
        failure.text = tr("%1 failed; its shards recovered in %2")
                           .arg(nodeName(*target.node), formatMillis(static_cast<double>(tookMs)));
    for (const DrillSnapshot& drill : newest.drills) {
        const bool same =
            near(drill.wallMs) && (!target.node || target.node->value == drill.target);
        if (drill.kind != DrillKind::kKillNode || !drill.over || !same) continue;
        const std::string outcome = describe(drill);
        failure.text = engineText(outcome);
        const auto& events = history.events();
        const auto told = std::find_if(events.begin(), events.end(), [&](const EventSnapshot& one) {
            return one.wallMs >= drill.wallMs && one.text == outcome;
        });
        if (told != events.end()) target.atMs = std::max(target.atMs, told->wallMs);
    }
}

void addOutages(const SnapshotHistory& history, std::vector<Happening>& all)
{
    for (const Outage& outage : history.outages())
        all.push_back({outage.fromMs, HappeningKind::kAlert, outageText(outage), {}});
}

void addElections(const SnapshotHistory& history, std::vector<Happening>& all)
{
    std::uint64_t term = 0;
    for (const ClusterSample& sample : history.cluster()) {
        if (term != 0 && sample.term > term)
            all.push_back(
                {sample.wallMs,
                 HappeningKind::kElection,
                 tr("member %1 leads in term %2").arg(sample.leader).arg(formatCount(sample.term)),
                 {.page = QStringLiteral("raft")}});
        term = sample.term;
    }
}

std::optional<HappeningKind> happeningKindOf(MarkKind kind)
{
    switch (kind) {
        case MarkKind::kFailure:
            return HappeningKind::kFailure;
        case MarkKind::kDeployment:
            return HappeningKind::kDeployment;
        case MarkKind::kElection:
            return HappeningKind::kElection;
        case MarkKind::kSavepoint:
            return HappeningKind::kSavepoint;
        case MarkKind::kMove:
            return HappeningKind::kPlan;
        case MarkKind::kReturn:
            break;
    }
    return std::nullopt;
}

// What the cluster reports replaces the failures that were inferred for the same time.
void addMachineMarks(const ClusterSnapshot& newest, std::vector<Happening>& all)
{
    const std::vector<ClusterMark> marks = machineMarks(newest, {0, INT64_MAX});
    std::erase_if(all, [&marks](const Happening& one) {
        return one.kind == HappeningKind::kFailure
               && std::ranges::any_of(marks, [&one](const ClusterMark& mark) {
                      return mark.kind <= MarkKind::kDeployment
                             && one.wallMs > mark.time.fromMs - kOneFailureMs
                             && one.wallMs < mark.time.toMs + kOneFailureMs;
                  });
    });
    for (const ClusterMark& mark : marks)
        if (const auto kind = happeningKindOf(mark.kind))
            all.push_back({mark.time.fromMs, *kind, mark.label, {.atMs = mark.time.toMs}});
}

}  // namespace

std::vector<Happening> happeningsOf(const SnapshotHistory& history, const ClusterSnapshot& newest,
                                    const std::vector<Note>& notes)
{
    std::vector<Happening> all;
    for (const Note& note : notes)
        all.push_back({note.wallMs, HappeningKind::kNote, note.text, targetOf(note.text)});
    addAlerts(history, all);
    addPlans(history, newest, all);
    // A machine that was stopped has not failed.
    if (newest.partitions.empty()) addFailures(history, newest, all);
    addRecoveries(history, all);
    for (Happening& one : all)
        if (one.kind == HappeningKind::kFailure) addOutcome(history, newest, one);
    addOutages(history, all);
    if (newest.machines.empty()) addElections(history, all);
    addMachineMarks(newest, all);
    std::stable_sort(all.begin(), all.end(),
                     [](const Happening& a, const Happening& b) { return a.wallMs < b.wallMs; });
    return all;
}

QString glyphOf(HappeningKind kind)
{
    switch (kind) {
        case HappeningKind::kAlert:
            return QStringLiteral("!");
        case HappeningKind::kPlan:
            return QStringLiteral("\u21C4");
        case HappeningKind::kFailure:
            return QStringLiteral("\u2715");
        case HappeningKind::kElection:
            return QStringLiteral("\u2605");
        case HappeningKind::kSavepoint:
            return glyphOf(MarkKind::kSavepoint);
        case HappeningKind::kDeployment:
            return glyphOf(MarkKind::kDeployment);
        case HappeningKind::kNote:
            return QStringLiteral("\u270E");
    }
    return {};
}

}  // namespace foreshard::ui
