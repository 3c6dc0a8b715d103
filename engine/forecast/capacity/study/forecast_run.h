#pragma once
// Runs the forecaster along a whole trace, as the engine would have, optionally with a fault.
#include "engine/common/base/names.h"
#include "engine/common/base/work_count.h"
#include "engine/forecast/capacity/forecast/lead_forecaster.h"

namespace foreshard {

// A fault starts one day before the scored part.
enum class StudyFault : std::uint8_t {
    kNone,
    kStale,           // both models give the forecast of 6.5 hours earlier
    kConstant,        // both models forecast the mean load
    kTenfold,         // both models forecast ten times too much
    kHoliday,         // for three days, the load is halved and 3.5 hours late
    kDaylightSaving,  // the load comes an hour earlier from then on
    kLostHistory,
    kSlowNodes  // throughout the trace, nodes deliver 15 % less than planned
};
template <>
inline constexpr std::array kNames<StudyFault> = {"none",         "stale",     "constant",
                                                  "tenfold",      "holiday",   "daylight-saving",
                                                  "lost-history", "slow-nodes"};

struct ForecastRun {
    std::vector<double> loads;
    int stepMinutes = 1;
    std::size_t scoredFrom = 0;
    std::array<std::vector<double>, 2> peaks{};
    std::string networkProblem{};
    double nodeSpeed = 1;

    ForecastRecord record() const { return {loads, {peaks[0], peaks[1]}, stepMinutes}; }
};

// Fills in the forecasts. REQUIRES, with a fault: two days precede the scored part.
void runForecaster(ForecastRun& run, std::size_t leadSteps, StudyFault fault, LoadNetwork* network,
                   const WorkWatch& watch);

}  // namespace foreshard
