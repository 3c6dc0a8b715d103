#pragma once
// Chooses and writes the delay of a watermark. Pure.
#include "engine/common/model/job/event_time.h"

#include <algorithm>
#include <cctype>
#include <string>

namespace foreshard::ui {

inline constexpr std::pair<std::int64_t, const char*> kIntervalUnits[] = {
    {kDayMs, "DAY"}, {3'600'000, "HOUR"}, {60'000, "MINUTE"}, {1000, "SECOND"}};

// A round span of at least 5 s that is longer than the disorder.
inline std::int64_t delayForDisorder(std::int64_t disorderMs)
{
    for (const auto& [unitMs, name] : kIntervalUnits)
        if (disorderMs >= 2 * unitMs)
            return std::clamp<std::int64_t>((disorderMs / unitMs + 1) * unitMs, 5000, kSpanMaxMs);
    return 5000;
}

// "INTERVAL '5' SECOND"
inline std::string intervalSql(std::int64_t ms)
{
    for (const auto& [unitMs, name] : kIntervalUnits)
        if (ms % unitMs == 0) return "INTERVAL '" + std::to_string(ms / unitMs) + "' " + name;
    return "INTERVAL '" + std::to_string(ms) + " milliseconds'";
}

// "5s"
inline std::string spanOption(std::int64_t ms)
{
    for (const auto& [unitMs, name] : kIntervalUnits)
        if (ms % unitMs == 0)
            return std::to_string(ms / unitMs) + static_cast<char>(std::tolower(*name));
    return std::to_string(ms) + "ms";
}

}  // namespace foreshard::ui
