#pragma once
// Starts the log of a new partition, whose checkpoints are already in its repository. Calls block.
#include "engine/common/base/partition_share.h"
#include "engine/common/env/broker_log.h"
#include "engine/job/generation/generation.h"

namespace foreshard {

struct SeededLog {
    BrokerLogs& logs;
    Random& random;
    PartitionShare partition;
    WallMillis wallMs = 0;
};

// The checkpoints in `from` that this state lists, and the files that they may refer to.
Result<std::vector<std::string>> objectsToSeed(Repository& from, const ControlState& state);

// With the control state and the batches of a savepoint.
Status seedLog(const SeededLog& log, const SavedPartition& saved);
// With a share of the divided state.
Status seedLog(const SeededLog& log, const NewPartition& made);

}  // namespace foreshard
