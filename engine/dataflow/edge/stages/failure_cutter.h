#pragma once
// Makes the failures of a block's rejected rows, and puts failures into frames. See
// docs/internals/failures.md. Pure.
#include "engine/connectors/format/parsed_batch.h"
#include "engine/dataflow/edge/block_cutter.h"
#include "engine/dataflow/edge/stages/late_records.h"
#include "engine/query/pipeline/failure.h"
#include "engine/query/pipeline/plan.h"

#include <set>

namespace foreshard {

// By table: whether messages name a line. A partition log cuts a broker's records again, and must
// then get the same text.
std::vector<bool> tablesWithLines(const sql::Plan& plan, const StreamSchema& schema);
// By table. A record of `foreshard retry` retracts the failure of the row that it corrects.
// The records in `late` raise none.
std::vector<sql::Failures> failuresOfRecords(const sql::Plan& plan,
                                             const std::vector<bool>& hasLines,
                                             const ParsedBatch& block,
                                             const LateRecords& late = {});
// Those that reach the stage. `all` is by table or by stage, and may be empty.
sql::Failures failuresFor(const sql::Stage& stage, bool fromSource,
                          std::span<const sql::Failures> all);

// Inserts frames for the stage with this index before the frame at `position`.
void addFailureFrames(const sql::Plan& plan, std::size_t stage, sql::Failures failures,
                      std::size_t position, CutBlock& out);

// A frame for each shard of these stages, which sets its failures aside.
CutBlock cutSetAside(const sql::Plan& plan, const std::set<std::size_t>& stages,
                     const Routing& routing);

}  // namespace foreshard
