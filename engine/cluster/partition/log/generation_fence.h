#pragma once
// Fences the partition logs of a generation that is being replaced (docs/internals/generations.md).
// Calls block. kUnavailable: call again.
#include "engine/common/env/broker_log.h"

namespace foreshard::partition_log {

// Before the switch; a coordinator can undo it. kStale: the log does not end with this batch.
Status fenceLogAt(BrokerLog& log, Random& random, std::uint64_t lastBatch);
// After the switch; no worker can write the log again.
Status retireLog(BrokerLog& log, Random& random);

}  // namespace foreshard::partition_log
