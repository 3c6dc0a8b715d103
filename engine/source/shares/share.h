#pragma once
// Which sources the partitions of a job divide. Every other source belongs to partition 0.
#include "engine/source/source_doors.h"

namespace foreshard {

// kUnsupported, kInvalid: a partitioned cluster cannot read these sources. Opens nothing.
Status checkDivisible(const StreamSchema& schema);

// True for a broker, and for a folder or pattern whose files consist of lines. `files` may be null.
bool isDivisible(const std::string& uri, FileTree* files);

// A source without input if another partition reads all that the request names; otherwise null.
std::unique_ptr<Source> openEmptyShare(const SourceRequest& request);

}  // namespace foreshard
