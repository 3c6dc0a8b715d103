#pragma once
// The job that each partition of a partitioned cluster runs (docs/internals/shuffle.md). Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/rows/record.h"

namespace foreshard {

struct PartitionedJob {
    StreamSchema schema;  // a pipeline may have more stages than before
    bool shuffles = false;
};

// Returns its own result unchanged. An edge shuffles if it has this schema, EdgeOptions::partition
// and EdgeOptions::logs. kUnsupported names what cannot run in several partitions.
Result<PartitionedJob> partitionJob(StreamSchema schema, std::uint32_t partitions);

// How many inboxes each partition has. REQUIRES: `schema` is from partitionJob().
std::size_t countShuffles(const StreamSchema& schema, std::uint32_t partitions);

// Whether this is a job made of flags whose input is not partitioned by its key.
bool shufflesRecords(const StreamSchema& schema, std::uint32_t partitions);

}  // namespace foreshard
