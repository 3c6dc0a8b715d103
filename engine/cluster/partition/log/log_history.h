#pragma once
// Reads what a partition log retains, without restoring the log or disturbing its owner. Blocks.
#include "engine/cluster/partition/log/log_summary.h"

namespace foreshard::partition_log {

// As of the entries that were committed within `extent`.
Result<Summary> readSummary(BrokerLog& log, LogExtent extent);

// The position at which a restore of all history starts. Changes only when history is deleted.
Result<std::uint64_t> historyStart(BrokerLogs& logs, std::uint32_t partition);

}  // namespace foreshard::partition_log
