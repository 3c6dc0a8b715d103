#pragma once
// Reads a recorded load series from CSV text. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/capacity.h"

#include <string>
#include <string_view>
#include <vector>

namespace foreshard {

struct TraceOptions {
    std::string column;  // empty: the last one. The time column: each row counts as one
    // 0: the usual distance between the times. Rows less than a minute apart are combined.
    double stepMinutes = 0;
};

struct LoadTrace {
    Minute first = 0;
    bool hasTimes = false;
    int stepMinutes = 1;
    std::vector<double> values;  // NaN: a gap
};

// Rows at regular times are samples, which are averaged within a step. Rows at irregular times are
// events, which are summed. `name` is for error messages.
Result<LoadTrace> parseLoadTrace(const std::string& name, std::string_view csv,
                                 const TraceOptions& options);

}  // namespace foreshard
