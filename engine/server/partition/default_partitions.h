#pragma once
// How many partitions a new job gets when its author names no number.
#include "engine/common/model/cluster.h"
#include "engine/server/host/run_options.h"

namespace foreshard {

// As many as can read one of the job's sources in parallel, up to `nodes`. Ignores the roster's own
// number, and may ask Kafka for a second. Errors as partitionedJobOptions().
Result<std::uint32_t> defaultPartitions(const RunWords& words, Roster roster, std::size_t nodes);

}  // namespace foreshard
