#pragma once
// The goals of the forecasts, each beside what was measured: of recorded loads, of a keyed stream,
// and of records whose cost is known. Blocks for minutes.
#include "engine/forecast/predict/training/predict_commands.h"

#include <optional>
#include <string>

namespace foreshard {

// How well the cost of records is known before anybody works on them.
struct CostScore {
    std::size_t records = 0;  // scored
    double r2 = 0;            // of one record's cost, from its type and size
    // Work of a window whose records are there already: error beside "as in the window before",
    // with each record costed, and with their number alone.
    double ahead = 0;
    double byCount = 0;
};

// A table; `costs`: nothing was given to score them on.
Result<std::string> goalsCommand(Disk& disk, const EvalOptions& options,
                                 const std::optional<CostScore>& costs);

}  // namespace foreshard
