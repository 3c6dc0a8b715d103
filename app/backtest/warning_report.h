#pragma once
// The part of a backtest that scores the warnings.
#include "engine/forecast/capacity/load_trace.h"
#include "engine/forecast/warnings/warning_scores.h"

#include <nlohmann/json_fwd.hpp>

namespace foreshard {

// Each value is held for its whole step.
WarningScores warningScoresOf(const LoadTrace& trace);
std::string warningScoresText(const WarningScores& scores);
// Null if the trace is too short.
nlohmann::ordered_json warningScoresJson(const WarningScores& scores);

}  // namespace foreshard
