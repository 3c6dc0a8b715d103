#include "ui/bridge/health/condition.h"

#include <QCoreApplication>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr WallMillis kIdleAfterMs = 3000;

QString tr(const char* text) { return QCoreApplication::translate("condition", text); }

bool worksOff(const ClusterSnapshot& snapshot)
{
    return std::any_of(snapshot.shards.begin(), snapshot.shards.end(),
                       [](const ShardSnapshot& one) { return one.recordsIn > one.recordsApplied; });
}

// Nothing came and nothing was applied for a while.
bool isIdle(const ClusterSnapshot& newest, const SnapshotHistory& history)
{
    if (newest.recordsPerSecond > 0 || worksOff(newest) || newest.flow.lagMs >= kIdleAfterMs)
        return false;
    // Nobody knows what waits in an input that cannot be read.
    const auto isStuck = [](const PartitionSnapshot& one) {
        return one.state != PartitionState::kRunning && one.state != PartitionState::kDone;
    };
    if (!newest.source.problem.empty() || !newest.sink.problem.empty()
        || std::ranges::any_of(newest.partitions, isStuck))
        return false;
    const auto& samples = history.cluster();
    for (auto one = samples.rbegin(); one != samples.rend(); ++one) {
        if (one->recordsPerSecond > 0 || one->bytesPerSecond > 0) return false;
        if (newest.wallMs - one->wallMs >= kIdleAfterMs) return true;
    }
    return false;
}

Condition conditionOfFiles(EngineSight sight, const ClusterSnapshot* newest)
{
    if (sight == EngineSight::kElsewhere) return Condition::kElsewhere;
    if (sight == EngineSight::kKilled) return Condition::kDead;
    if (sight == EngineSight::kRecorded) return Condition::kRecorded;
    const bool whole = newest != nullptr && newest->source.end;
    return whole ? Condition::kFinished : Condition::kStopped;
}

}  // namespace

bool hasSaidFarewell(EngineSight sight, const ClusterSnapshot* newest)
{
    return sight == EngineSight::kLive && newest != nullptr
           && (newest->state == EngineState::kDone || newest->state == EngineState::kFailed);
}

Condition conditionOf(const Sighting& seen, const ClusterSnapshot* newest,
                      const SnapshotHistory& history)
{
    if (seen.link == LinkState::kLost && !hasSaidFarewell(seen.sight, newest))
        return Condition::kLost;
    if (newest == nullptr) return Condition::kConnecting;
    if (seen.sight != EngineSight::kLive) return conditionOfFiles(seen.sight, newest);
    if (newest->state == EngineState::kFailed) return Condition::kFailed;
    if (newest->state == EngineState::kDone)
        return newest->source.end ? Condition::kFinished : Condition::kStopped;
    if (seen.ageMs > kLateAfterMs) return Condition::kLate;
    if (newest->job.phase == JobPhase::kNoJob)
        return std::ranges::any_of(newest->catalog, &foreshard::CatalogEntry::hasJob)
                   ? Condition::kRunning
                   : Condition::kNoJob;
    if (newest->job.phase == JobPhase::kStopped) return Condition::kJobStopped;
    if (newest->state == EngineState::kStarting) return Condition::kStarting;
    if (newest->source.end) return Condition::kSourceEnded;
    if (newest->state == EngineState::kDraining) return Condition::kStopping;
    return isIdle(*newest, history) ? Condition::kIdle : Condition::kRunning;
}

bool isTrouble(Condition condition)
{
    return condition == Condition::kFailed || condition == Condition::kLate
           || condition == Condition::kLost || condition == Condition::kDead;
}

QString conditionText(Condition condition)
{
    switch (condition) {
        case Condition::kConnecting:
            return tr("\u25CC connecting");
        case Condition::kStarting:
            return tr("\u25CC starting");
        case Condition::kRunning:
            return tr("\u25CF running");
        case Condition::kIdle:
            return tr("\u25CB idle");
        case Condition::kSourceEnded:
            return tr("\u25D1 source ended");
        case Condition::kStopping:
            return tr("\u25D1 stopping");
        case Condition::kFinished:
            return tr("\u2713 finished");
        case Condition::kFailed:
        case Condition::kDead:  // the files do not tell a crash from an error
            return tr("\u2715 failed");
        case Condition::kLate:
            return tr("\u25CC delayed");
        case Condition::kLost:
            return tr("\u2715 disconnected");
        case Condition::kNoJob:
            return tr("\u25CB no job yet");
        case Condition::kJobStopped:
            return tr("\u25A0 job paused");
        case Condition::kStopped:
            return tr("\u25A0 stopped");
        case Condition::kRecorded:
            return tr("\u25A0 recording");
        case Condition::kElsewhere:
            return tr("\u25CF running, not connected");
    }
    return {};
}

QString conditionHint(Condition condition)
{
    switch (condition) {
        case Condition::kIdle:
            return tr("caught up");
        case Condition::kSourceEnded:
            return tr("processing the remaining records");
        case Condition::kStopping:
            return tr("writing final checkpoints");
        case Condition::kFinished:
            return tr("all records are applied");
        case Condition::kLate:
            return tr("an update from the engine is overdue");
        case Condition::kJobStopped:
        case Condition::kStopped:
            return tr("can be resumed");
        case Condition::kDead:
            return tr("recovers at the next start");
        case Condition::kRecorded:
            return tr("as recorded");
        case Condition::kElsewhere:
            return tr("read from its files");
        case Condition::kConnecting:
        case Condition::kStarting:
        case Condition::kRunning:
        case Condition::kFailed:
        case Condition::kLost:
        case Condition::kNoJob:
            return {};
    }
    return {};
}

}  // namespace foreshard::ui
