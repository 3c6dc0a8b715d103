#include "ui/window/status/drawer_rows.h"

#include "ui/bridge/health/diagnosis_texts.h"
#include "ui/bridge/partition_texts.h"
#include "ui/bridge/shard_names.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"

#include <QCoreApplication>

#include <algorithm>
#include <numeric>
#include <set>

namespace foreshard::ui {
namespace {

QString tr(const char* text) { return QCoreApplication::translate("drawer", text); }

DrawerRow rowOf(WallMillis wallMs, const QString& text, const QString& state)
{
    Target target = targetOf(text);
    target.atMs = wallMs;
    return {wallMs, text, state, target};
}

void finish(std::vector<DrawerRow>& rows)
{
    std::stable_sort(rows.begin(), rows.end(),
                     [](const DrawerRow& a, const DrawerRow& b) { return a.wallMs > b.wallMs; });
    if (rows.size() > kDrawerRowsMax) rows.resize(kDrawerRowsMax);
}

QString severityText(EventSeverity severity) { return tr(nameOf(severity)); }

void addEvents(const SnapshotHistory& history, EventSeverity least, std::vector<DrawerRow>& rows)
{
    const auto& events = history.events();
    for (auto event = events.rbegin(); event != events.rend(); ++event) {
        if (event->severity < least) continue;
        if (rows.size() >= kDrawerRowsMax) return;
        rows.push_back(
            rowOf(event->wallMs, eventText(*event), severityText(event->severity)));
    }
}

// The times of the samples in which every machine was up and every partition ran.
struct HealthyTimes {
    std::vector<WallMillis> machines;
    std::vector<WallMillis> partitions;
};

HealthyTimes healthyTimes(const SnapshotHistory& history)
{
    std::set<WallMillis> down;
    for (const auto& [node, samples] : history.nodeSamples())
        for (const NodeSample& sample : samples)
            if (sample.state != NodeState::kUp) down.insert(sample.wallMs);
    const auto runs = [](const PartitionSample& one) {
        return one.state == PartitionState::kRunning || one.state == PartitionState::kDone;
    };
    HealthyTimes times;
    for (const ClusterSample& sample : history.cluster()) {
        if (sample.silentMembers.empty() && !down.contains(sample.wallMs))
            times.machines.push_back(sample.wallMs);
        if (!sample.partitions.empty() && std::ranges::all_of(sample.partitions, runs))
            times.partitions.push_back(sample.wallMs);
    }
    return times;
}

// Each new leader reports an absent machine again, but one outage gets one row.
void addWarnings(const SnapshotHistory& history, std::vector<DrawerRow>& rows)
{
    constexpr WallMillis kSettledAfterMs = 1000;
    const HealthyTimes healthy = healthyTimes(history);
    std::map<std::pair<std::string, std::ptrdiff_t>, std::size_t> outages;  // to their rows
    const auto& events = history.events();
    for (auto event = events.rbegin(); event != events.rend(); ++event) {
        if (event->severity == EventSeverity::kInfo) continue;
        if (rows.size() >= kDrawerRowsMax) return;
        DrawerRow row =
            rowOf(event->wallMs, eventText(*event), severityText(event->severity));
        const bool ofMachine = event->code == EventCode::kNodeFailed;
        const auto& times = ofMachine ? healthy.machines : healthy.partitions;
        const auto end = std::ranges::upper_bound(times, event->wallMs + kSettledAfterMs);
        const bool ends = ofMachine || event->code == EventCode::kPartitionFailover
                          || event->code == EventCode::kWorkerFailed;
        if (ends && end != times.end()) row.state = tr("resolved");
        std::size_t place = rows.size();
        if (ofMachine)
            place = outages.try_emplace({event->text, end - times.begin()}, place).first->second;
        if (place == rows.size()) rows.emplace_back();
        rows[place] = std::move(row);
    }
}

}  // namespace

std::vector<DrawerRow> alertRows(const std::vector<Alert>& active, WallMillis nowMs,
                                 const SnapshotHistory& history,
                                 const std::vector<Incident>& incidents)
{
    constexpr WallMillis kBelongsWithinMs = 3000;
    std::vector<DrawerRow> rows;
    for (const Alert& alert : active) {
        QString state = tr("Alert since %1").arg(localClockText(alert.sinceMs));
        if (alert.acknowledged) state += tr(", acknowledged");
        if (alert.silentUntilMs > nowMs)
            state += tr(", silenced until %1").arg(localClockText(alert.silentUntilMs).left(5));
        rows.push_back(
            {0, alert.text + QStringLiteral(". ") + alert.why, state, alert.target, alert.id});
    }
    addWarnings(history, rows);
    for (const Incident& one : incidents)
        std::erase_if(rows, [&one](const DrawerRow& row) {
            return row.wallMs != 0 && row.wallMs + kBelongsWithinMs >= one.beganMs
                   && row.wallMs - kBelongsWithinMs <= one.seenMs;
        });
    for (const Incident& one : incidents)
        rows.push_back({one.beganMs,
                        incidentText(one),
                        incidentSpanText(one),
                        {.atMs = std::midpoint(one.beganMs, one.seenMs)}});
    std::stable_sort(rows.begin() + std::ssize(active), rows.end(),
                     [](const DrawerRow& a, const DrawerRow& b) { return a.wallMs > b.wallMs; });
    return rows;
}

std::vector<DrawerRow> alertRowsOf(const ClusterSnapshot& past, const SnapshotHistory& history)
{
    std::vector<DrawerRow> rows;
    for (HealthPart& part : healthOf(past)) {
        if (part.wrong) rows.push_back({0, part.text, tr("at that time"), part.target});
    }
    addEvents(history, EventSeverity::kWarning, rows);
    return rows;
}

std::vector<DrawerRow> taskRows(const ClusterSnapshot& snapshot, const CommandLedger& commands)
{
    std::vector<DrawerRow> rows;
    for (const SentCommand& command : commands.commands()) {
        if (command.outcome == CommandOutcome::kWaiting)
            rows.push_back(rowOf(command.wallMs, command.text, outcomeText(command)));
    }
    if (const JobTask& task = snapshot.job.task; task.state == JobTaskState::kRunning)
        rows.push_back(rowOf(task.startedMs, engineText(task.text), tr("in progress")));
    for (const PlanSnapshot& plan : snapshot.plans) {
        if (plan.left == 0) continue;
        rows.push_back(
            rowOf(plan.wallMs, withClusterNames(snapshot, engineText(plan.reason)),
                  tr("%1 of %2 steps done").arg(plan.steps - plan.left).arg(plan.steps)));
    }
    for (const MoveSnapshot& move : snapshot.moves) {
        if (isOver(move.phase)) continue;
        rows.push_back(
            rowOf(move.startedWallMs,
                  tr("%1 moves from %2 to %3")
                      .arg(shardName(snapshot, move.shard), nodeName(snapshot, move.from),
                           nodeName(snapshot, move.to)),
                  tr(nameOf(move.phase))));
    }
    for (const DrillSnapshot& drill : snapshot.drills) {
        if (!drill.over)
            rows.push_back(rowOf(drill.wallMs, engineText(describe(drill)), tr("in progress")));
    }
    finish(rows);
    return rows;
}

std::vector<DrawerRow> auditRows(const ClusterSnapshot& snapshot, const SnapshotHistory& history,
                                 const CommandLedger& commands)
{
    std::vector<DrawerRow> rows;
    std::set<LogIndex> ours;
    for (const SentCommand& command : commands.commands()) {
        if (command.asks) continue;
        // A partitioned cluster lists every request itself, but not that it has failed.
        const bool failed = command.outcome == CommandOutcome::kRefused
                            || command.outcome == CommandOutcome::kUnknown;
        if (!snapshot.partitions.empty() && !failed) continue;
        if (command.index != 0) ours.insert(command.index);
        rows.push_back(
            rowOf(command.wallMs, command.text, tr("this console: %1").arg(outcomeText(command))));
    }
    const auto& entries = history.logEntries();
    for (auto entry = entries.rbegin(); entry != entries.rend(); ++entry) {
        if (rows.size() >= 2 * kDrawerRowsMax) break;
        // What the engine does by itself is among the events.
        if (entry->actor == "start" || entry->actor == "control" || entry->actor == "recovery")
            continue;
        if (ours.contains(entry->index)) continue;
        QString text = engineText(entry->reason);
        if (entry->shards.size() == 1)
            text = shardName(entry->shards.front().shard) + QStringLiteral(": ") + text;
        rows.push_back(
            rowOf(entry->wallMs, text,
                  tr("%1, index %2").arg(engineText(entry->actor), formatCount(entry->index))));
    }
    for (const DrillSnapshot& drill : snapshot.drills)
        rows.push_back(rowOf(drill.wallMs, engineText(describe(drill)), tr("drill")));
    // What a demo does to its cluster must not pass for a real fault.
    for (const EventSnapshot& event : history.events()) {
        if (event.code == EventCode::kCommandReceived && !snapshot.partitions.empty())
            rows.push_back(rowOf(event.wallMs, eventText(event), {}));
        if (event.code == EventCode::kScenarioStep)
            rows.push_back(rowOf(event.wallMs, eventText(event), tr("drill")));
    }
    finish(rows);
    return rows;
}

std::vector<DrawerRow> eventRows(const ClusterSnapshot& snapshot, const SnapshotHistory& history)
{
    std::vector<DrawerRow> rows;
    addEvents(history, EventSeverity::kInfo, rows);
    for (DrawerRow& row : rows)
        row.text = withClusterNames(snapshot, row.text);
    return rows;
}

}  // namespace foreshard::ui
