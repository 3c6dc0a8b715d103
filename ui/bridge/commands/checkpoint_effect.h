#pragma once
// What the job's checkpoint intervals cost and achieve, beside one fixed interval. Pure.
#include "ui/bridge/health/health.h"
#include "ui/bridge/snapshot_history.h"

namespace foreshard::ui {

// Estimates for a failure just before a checkpoint. Rounded, so that the displayed parts add up.
struct RecoveryParts {
    std::int64_t restoreMs = 0;  // to detect the failure and load the state
    std::int64_t replayMs = 0;
    std::int64_t fixedReplayMs = 0;
};
RecoveryParts recoveryPartsOf(const ClusterSnapshot& now);

// Checkpoints per second, measured over up to 20 s; an estimate without samples, or
// with longer intervals.
QString checkpointRateText(const ClusterSnapshot& now, const SnapshotHistory& history);
// Empty unless every shard has the interval of the comparison.
QString sameIntervalText(const ClusterSnapshot& now);
// The comparison in one line. Empty if there is none.
QString checkpointEffectText(const ClusterSnapshot& now, const SnapshotHistory& history);

// An alert for shards that checkpoint several times a second although the job is nearly idle.
std::optional<HealthPart> checkpointStormOf(const ClusterSnapshot& now);

}  // namespace foreshard::ui
