#pragma once
// Enforces EdgeOptions::rejectLimit.
#include "engine/dataflow/edge/edge_options.h"
#include "engine/dataflow/edge/source_notes.h"

namespace foreshard {

class StageDriver;

// The rows that the limit applies to: those of the whole stream for a SQL job, which has `stages`,
// and otherwise those since the job's start.
struct RejectCount {
    RejectCount(const EdgeOptions& options, const SourceNotes& notes, StageDriver* stages);

    // The source may then not be read.
    bool isOverLimit() const { return limit.given() && limit.isPassedSoFar(rejected, rows); }
    // Does nothing within the limit.
    void report(SourceSnapshot& source) const;

    const RowLimit& limit;
    std::uint64_t rejected = 0;
    std::uint64_t rows = 0;
};

}  // namespace foreshard
