#pragma once
// Which sources the partitions of a job divide. Every other source belongs to partition 0.
#include "engine/connectors/source/source_doors.h"

namespace foreshard {

// The SourcePart::state of a partition's file that has stopped growing inside a row. It is not a
// SourceSight::waitingFor, which would hold back the watermark of a shuffle.
inline constexpr const char* kEndsInsideRow = "ends without a line break";

// kUnsupported, kInvalid: a partitioned cluster cannot read these sources. Opens nothing.
Status checkDivisible(const StreamSchema& schema);

// True for a broker, for producers, and for a folder or pattern whose files consist of lines.
// `files` may be null.
bool isDivisible(const std::string& uri, FileTree* files);

// A source without input if another partition reads all that the request names; otherwise null.
std::unique_ptr<Source> openEmptyShare(const SourceRequest& request);

}  // namespace foreshard
