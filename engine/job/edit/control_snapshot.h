#pragma once
// Writes the control log of a copied or edited directory as one snapshot. Calls block.
#include "engine/common/env/env.h"
#include "engine/common/model/data_directory.h"
#include "engine/storage/control_log/control_state.h"

namespace foreshard {

struct ControlContent {
    ControlSnapshot head;
    std::vector<CheckpointInfo> checkpoints;
    std::vector<DeadLetter> letters;
};

// REQUIRES: the directory has no control log.
Status writeControlSnapshot(Disk& disk, Random& random, const DataDirectory& data,
                            ControlContent content);

// Keeps only the checkpoints that a restore loads, and those of savepoints. The older ones are many
// times as large. Not safe against a crash, so only for an unfinished copy.
Status unlistOlderCheckpoints(Disk& disk, Random& random, const DataDirectory& data);

}  // namespace foreshard
