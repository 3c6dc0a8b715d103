#pragma once
// Loads a shard's state from its chain of checkpoints.
#include "engine/dataflow/node/managed_state.h"
#include "engine/storage/checkpoint/checkpoint_store.h"

namespace foreshard {

// What the checkpoints of a shard lead to.
struct RestoredShard {
    std::unique_ptr<KeyedState> state;
    Bytes outputs;  // that the sink had not confirmed
    Status status;
    CheckpointId bad;              // of a failure: the damaged checkpoint, if it is one
    CheckpointInfo replayed = {};  // with Assign::replaysAncestors: where the state stands
};
// Any thread, as long as disk and operator are there.
RestoredShard restoreShard(Disk& disk, const std::string& dataDirectory, const KeyedOperator& keyed,
                           const std::vector<CheckpointInfo>& chain, bool withOutputs,
                           const std::shared_ptr<SpillStore>& spill);

}  // namespace foreshard
