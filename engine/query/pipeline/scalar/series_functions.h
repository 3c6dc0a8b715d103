#pragma once
// The arrays over which UNNEST repeats a row for a function that returns rows.
//
// $series(first, last, step) has all values of generate_series(). A long series is made in two
// steps: $series_starts has the first value of each part, and $series_part the values of one part.
// A time is its microseconds. Its step is an interval, its months, whether its whole days follow
// the calendar, and the zone.
#include "engine/query/pipeline/scalar/function_table.h"

namespace foreshard::sql {

inline constexpr std::int64_t kSeriesPartValues = 4096;

void addSeriesFunctions(FunctionTable& table);

}  // namespace foreshard::sql
