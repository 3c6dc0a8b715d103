#pragma once
// Finds the rows that have caused value errors. Expressions are computed a column at a time, so
// this repeats the computation on ever smaller parts of a batch, and only after an error.
#include "engine/query/pipeline/row_batch.h"
#include "engine/query/pipeline/value_context.h"

#include <functional>

namespace foreshard::sql {

// Computes expressions on some rows, of which only the columns that it needs have cells.
using Recompute = std::function<void(RowBatch&, ValueContext&)>;

// The slot, until it is routed, of a row that its stage will drop as late. It has no failures.
inline constexpr std::uint32_t kLateSlot = UINT32_MAX;

// Whether `context` tracks failures, and has errors that no failure stands for yet.
inline bool hasUntracedErrors(const ValueContext& context)
{
    return context.tracking != FailureTracking::kOff && context.errors.count > 0;
}

// Replaces the errors of `context` by a failure for each row on which `compute` fails. `columns`
// are those that it reads; they also describe a row. REQUIRES: `compute` has caused these errors.
void traceErrors(const RowBatch& rows, const ColumnList& columns, const Recompute& compute,
                 ValueContext& context);
// The same for errors whose row is unknown.
void raiseUntracedErrors(ValueContext& context, std::uint32_t slot = 0);

// As "(1, north, NULL)". Long values and rows are shortened.
std::string failedRowText(const RowBatch& rows, const ColumnList& columns, std::size_t row);

}  // namespace foreshard::sql
