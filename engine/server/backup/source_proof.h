#pragma once
// Proves that a broker still has the input from a position on. That position has the checksum of
// the last message of each input partition, so a recreated topic is recognized. Calls block.
#include "engine/connectors/source/source_doors.h"

namespace foreshard {

// How far all partitions together have read each source, from the positions in their logs.
Result<std::vector<SourcePosition>> jointPositions(const StreamSchema& schema,
                                                   const std::vector<SourcePosition>& logged);

// False: messages were deleted. kStale: they were replaced. kUnavailable after `timeout`.
Result<bool> canResumeAt(const SourcePosition& start, const StreamSchema& schema,
                         const SourceDoors& doors, std::size_t source, Nanos timeout);

}  // namespace foreshard
