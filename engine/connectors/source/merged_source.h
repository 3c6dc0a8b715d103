#pragma once
// Several files as one stream: the next record is that of the file whose next one is the earliest,
// so a join holds no more than its interval, however long the files are. With `finishAtEnd` the
// order follows from the files alone. Without it a file that has nothing for now is not waited for,
// but holds the stream time back: what it brings later is not late. Where each file stands is the
// position's cursor (FORMAT.md); a later run compares all that was taken of each.
#include "engine/connectors/source/source.h"

#include <memory>

namespace foreshard {

// As openSource(). REQUIRES: !needsInterleaving().
Result<std::unique_ptr<Source>> openMerged(const StreamSchema& schema, Disk& disk,
                                           const SourcePosition& resumeAt, double ratePerSecond,
                                           bool finishAtEnd, SourceHelp help);

// The position of one source in this cursor.
SourcePosition positionOfSource(BytesView cursor, std::size_t source);

}  // namespace foreshard
