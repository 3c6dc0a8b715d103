#pragma once
// Proves that a source is still the one that was read. A position has the hash of a file's bytes,
// or the checksum of the last message of each input partition. Calls block.
#include "engine/connectors/source/source_doors.h"
#include "engine/job/directory/input_marks.h"

namespace foreshard {

class SavedPartition;

// How far all partitions together have read each source, from the positions in their logs.
Result<std::vector<SourcePosition>> jointPositions(const StreamSchema& schema,
                                                   const std::vector<SourcePosition>& logged);

// Adds those of one of a saved job's `partitions`. Omits any whose ledger cannot be read.
void addFinishedFiles(const StreamSchema& schema, const SavedPartition& saved,
                      std::size_t partitions, FinishedFiles& files);

// Of a single file. False for a missing one, which may be on another machine.
bool hasFileChanged(const StreamSchema& schema, std::size_t source, const SourcePosition& position);

// False: messages were deleted. kStale: they were replaced. kUnavailable after `timeout`.
Result<bool> canResumeAt(const SourcePosition& start, const StreamSchema& schema,
                         const SourceDoors& doors, std::size_t source, Nanos timeout);
// The same by source, for many at once. A source without a start counts as resuming.
std::vector<Result<bool>> canResumeAll(const std::vector<const SourcePosition*>& starts,
                                       const StreamSchema& schema, const SourceDoors& doors,
                                       Nanos timeout);

// Why the sources, with their secrets in `uris`, cannot resume where a saved job has stopped; empty
// if they can.
std::string findLostInput(const StreamSchema& schema, const std::vector<std::string>& uris,
                          const std::vector<SourcePosition>& logged);

}  // namespace foreshard
