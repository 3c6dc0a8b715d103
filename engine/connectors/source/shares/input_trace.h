#pragma once
// How to read a batch again. A source whose input outlives the machine sets ParsedBatch::trace in a
// partitioned job, and SourceDoors::openReplay turns traces back into batches.
#include "engine/common/base/result.h"
#include "engine/connectors/format/parsed_batch.h"

namespace foreshard {

// Consecutive rows of a batch: all messages of an input partition in [first, end).
struct InputRun {
    std::string topic;
    std::int32_t partition = 0;
    std::uint64_t first = 0;
    std::uint64_t end = 0;
    std::uint32_t rows = 0;
    bool joinsPrevious = false;  // both were parsed in one call
    // In place of messages: one row that the source wrote, a bookmark or a note.
    Bytes literal = {};
    RejectReason reason = RejectReason::kNone;
};

// A row that a TimeCheck has changed.
struct TimeDecision {
    std::uint32_t row = 0;
    std::int64_t ms = kNoTime;  // its new time; kNoTime: it was rejected
};

struct InputTrace {
    std::vector<InputRun> runs;  // cover every row, in order
    std::vector<TimeDecision> decisions = {};
    std::uint64_t bytes = 0;  // of the rows, about
};

// One pass over the traces that it was opened with. One thread at a time.
class SourceReplay {
public:
    virtual ~SourceReplay() = default;
    // The next trace's rows, parsed as before and with its decisions applied. The caller sets
    // offsets, sources and stream times. kUnavailable: call again for the same trace. kGap: its
    // messages were deleted; the next call continues with the following trace.
    virtual Result<ParsedBatch> next() = 0;
    // Whether the job may continue without messages that were deleted (kGap) or replaced (kStale).
    virtual bool acceptsLoss(Errc /*kind*/) const { return false; }
};

}  // namespace foreshard
