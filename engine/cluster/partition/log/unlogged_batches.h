#pragma once
// With --ack local, the buffer boxes may have acknowledged batches that the log lacks.
#include "engine/cluster/partition/log/box_restore.h"

namespace foreshard::partition_log {

// The whole batches after `logged`, up to the first that is torn. The last has the source's files.
Result<std::vector<LoggedBatch>> readUnloggedBatches(const RestoreContext& context,
                                                     std::uint64_t logged);

}  // namespace foreshard::partition_log
