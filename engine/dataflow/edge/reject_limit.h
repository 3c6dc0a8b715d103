#pragma once
// Enforces EdgeOptions::rejectLimit.
#include "engine/dataflow/edge/edge_options.h"
#include "engine/dataflow/edge/source_notes.h"

namespace foreshard {

class StageDriver;

// Why the source may not be read; empty if the limit holds. A SQL job, which has `stages`, counts
// the rows of its whole stream, and any other job those since its start.
std::string rejectProblemOf(const EdgeOptions& options, const SourceNotes& notes,
                            StageDriver* stages);
// Does nothing if `problem` is empty.
void reportRejectProblem(std::string problem, SourceSnapshot& source);

}  // namespace foreshard
