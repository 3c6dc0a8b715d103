#pragma once
// The demo's job, its settings and its generated demand. Times are on the capacity clock. Pure.
#include "app/settings/engine_flags.h"

namespace foreshard::shop_evening {

inline constexpr Minute kMidnight = 19'676 * kMinutesPerDay;  // 2023-11-15
constexpr Minute at(Minute hour, Minute minute = 0) { return kMidnight + 60 * hour + minute; }

inline constexpr Minute kStart = at(16);
inline constexpr Minute kPeakStart = at(19);
inline constexpr Minute kNodeFailure = at(19, 45);
inline constexpr Minute kPeakEnd = at(21);
inline constexpr Minute kEnd = at(23, 30);
// With fewer days, the peaks that the untrained model missed would still set the headroom.
inline constexpr Minute kHistoryMinutes = 12 * kMinutesPerDay;

// `input`: the endpoint at which the job receives the shop's events.
std::string sql(const std::string& input);
RunSettings settings();
// Both, for an embedded engine.
Result<RunWords> runWords(const std::string& input, const std::string& data);

// Records per second of real time. Each day's peak has its own height and time.
double rateAt(Minute minute);
// The days before kStart.
LoadSeries history(double secondsPerRecord);

}  // namespace foreshard::shop_evening
