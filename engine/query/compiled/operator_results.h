#pragma once
// Reads the results of a flag-defined job's operators from shard states. Pure.
#include "engine/common/model/rows/output_layout.h"
#include "engine/query/compiled/frame_rows.h"
#include "engine/query/compiled/job_result.h"
#include "engine/query/operator/operator_set.h"

namespace foreshard {

// Adds the final and open rows of one operator. REQUIRES: `content` has its states and keys.
void addOperatorRows(const OperatorSet& set, std::size_t member, std::int64_t streamTimeMs,
                     ResultContent& content);

// See CompiledJob::resultsForSink(). `set` is null for a job with a single plain aggregate.
PackedOutput packOperatorResults(const OperatorSet* set, const KeyedState& state,
                                 const OutputLayout& layout, Offset offset);

}  // namespace foreshard
