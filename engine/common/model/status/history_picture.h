#pragma once
// What the history of a data directory tells, as plain values: each list bounded, oldest first.
#include "engine/common/model/checkpoint.h"
#include "engine/common/model/status/snapshot.h"

#include <vector>

namespace foreshard {

struct HistoryPicture {
    std::vector<CheckpointInfo> checkpoints;
    std::vector<RecoverySnapshot> recoveries;
    std::vector<MoveSnapshot> moves;  // each in its newest phase
    std::vector<EventSnapshot> events;
    WallMillis samplesUntilMs = 0;  // of the newest sample
    std::vector<StageSample> stages = {};  // in that sample
};

}  // namespace foreshard
