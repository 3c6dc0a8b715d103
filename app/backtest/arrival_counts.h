#pragma once
// Turns the number of records in each minute of event time into a trace of rates. Pure.
#include "engine/forecast/capacity/load_trace.h"

#include <map>

namespace foreshard {

using ArrivalCounts = std::map<Minute, std::uint64_t>;

// In records per second. The trace covers at most the last 90 days, and omits the thousandth of the
// records at each end, whose times may be wrong. `stepMinutes` 0 chooses a step that has enough
// records to show more than noise. REQUIRES: `counts` is not empty.
Result<LoadTrace> rateTraceOf(const ArrivalCounts& counts, int stepMinutes);
std::uint64_t recordsOutside(const ArrivalCounts& counts, const LoadTrace& trace);

}  // namespace foreshard
