#pragma once
// The rows of a pipeline's output as cells, for results and sinks. Pure.
#include "engine/common/base/byte_arena.h"
#include "engine/common/model/rows/output_layout.h"
#include "engine/common/wire/output_codec.h"
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/row_batch.h"

namespace foreshard::sql {

// Dates and intervals become text, which is stored in `texts`.
Cell cellOf(const Column& column, std::size_t row, ByteArena& texts);

// Its cellLines() are the OutputBatch::columns of the output. Only in PostgreSQL's dialect do
// arrays and rows have OutputColumn::parts.
OutputLayout layoutOfOutput(const Output& output, SqlDialect dialect = SqlDialect::kFlink);
// Adds all rows with the cells of layoutOfOutput(). The offset is the origin; the key is empty.
void packSinkRows(const Output& output, const RowBatch& rows, OutputPacker& packer);

}  // namespace foreshard::sql
