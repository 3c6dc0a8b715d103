#pragma once
// The parts of a query for results that are specific to the views of a pipeline. Conditions and
// orders use the view's column types and its job's dialect.
#include "engine/job/archive/results.h"

namespace foreshard {

// As keepWhere(). REQUIRES, of both: table.isView().
Status filterView(ResultTable& table, const std::string& condition);
// For each row, bytes that compare as the values of the column do; empty for NULL.
std::vector<Bytes> viewSortKeys(const ResultTable& table, std::size_t column);

}  // namespace foreshard
