#pragma once
// Turns packed records and output rows into the rows of a Tail. Pure.
#include "engine/common/model/command.h"
#include "engine/common/model/rows/output.h"
#include "engine/common/model/rows/record.h"

#include <vector>

namespace foreshard {

TailRow tailRowOf(const RecordView& record, ShardId shard);

// Each returns the last Tail::kRowsMax rows, up to the first damaged one.
std::vector<TailRow> tailOfRecords(BytesView packed, ShardId shard);
// The text of an output row is its non-empty cells as "name=value", separated by tabs.
std::vector<TailRow> tailOfOutputs(const OutputBatch& batch);

// Keeps the newest Tail::kRowsMax rows of both lists. A resent or replayed row appears once.
void mergeTail(std::vector<TailRow>& rows, const std::vector<TailRow>& more);

}  // namespace foreshard
