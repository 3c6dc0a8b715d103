#pragma once
// Divides the source positions of a job's partitions among another number of partitions. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/rows/record.h"
#include "engine/connectors/source/source_cursors.h"

namespace foreshard {

// From the position in the log of one of a job's `partitions`.
Result<SourceCursor> positionInShare(const SourcePosition& logged, std::size_t partitions);

// One for each of the job's sources. Several that are all files have no record offsets.
Result<std::vector<SourcePosition>> positionsBySource(const StreamSchema& schema,
                                                      SourcePosition all);

// `old` has each partition's position in its share of the source. A broker's offsets go to the new
// owner of each input partition, and anything else to partition 0. Every result has the least
// stream time. REQUIRES: only brokers are divided, before and after.
Result<std::vector<SourceCursor>> divideSources(const StreamSchema& schema,
                                                const std::vector<SourceCursor>& old,
                                                std::uint32_t partitions);

}  // namespace foreshard
