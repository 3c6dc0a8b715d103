#pragma once
// Reads a job's input from its beginning to its present end, and counts the records by event time.
// Nothing is consumed, committed or stored.
#include "app/backtest/arrival_counts.h"
#include "engine/common/base/work_count.h"
#include "engine/server/host/run_options.h"

namespace foreshard {

struct InputArrivals {
    std::string source;  // without secrets
    ArrivalCounts counts;
    std::uint64_t records = 0;  // in `counts`
    std::uint64_t untimed = 0;  // rejected, or without a valid time
    std::uint64_t filtered = 0;
    std::string firstUntimed;  // its line and the reason
};

// kInvalid if no record has a time. `watch` is told the number of records so far.
Result<InputArrivals> countArrivals(RunWords words, const WorkWatch& watch);

}  // namespace foreshard
