#pragma once
// Computes a query of WITH RECURSIVE in rounds, until one adds no row. Pure.
#include "engine/common/base/result.h"
#include "engine/query/adhoc/row_pages.h"

#include <functional>

namespace foreshard::sql {

// Gets the rows that the last round has added, and the bytes that the recursion holds. The round
// must check the query's limits, because nothing else ends an endless recursion.
using NextRound = std::function<Result<RowPages>(const RowPages& added, std::size_t heldBytes)>;

Result<RowPages> recursiveRows(RowPages first, bool isDistinct, const NextRound& next);

}  // namespace foreshard::sql
