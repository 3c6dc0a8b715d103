#pragma once
// Rounded figures for the sentences of a diagnosis. Pure.
#include <algorithm>
#include <cmath>
#include <cstdint>
#include <string>

namespace foreshard {

// "4 s", "25 min", "3 h 20 min".
inline std::string spokenSpan(std::int64_t ms)
{
    const std::int64_t seconds = std::max<std::int64_t>(1, (ms + 500) / 1000);
    if (seconds < 120) return std::to_string(seconds) + " s";
    const std::int64_t minutes = (seconds + 30) / 60;
    if (minutes < 120) return std::to_string(minutes) + " min";
    if (minutes >= 600) return std::to_string((minutes + 30) / 60) + " h";
    return std::to_string(minutes / 60) + " h"
           + (minutes % 60 == 0 ? "" : " " + std::to_string(minutes % 60) + " min");
}

inline std::string spokenPercent(double share)
{
    return std::to_string(std::llround(100 * share)) + " %";
}

inline std::string spokenBytes(std::uint64_t bytes)
{
    constexpr std::uint64_t kMegabyte = 1'000'000;
    const std::uint64_t megabytes = bytes / kMegabyte;
    return megabytes < 10'000 ? std::to_string(megabytes) + " MB"
                              : std::to_string(megabytes / 1000) + " GB";
}

}  // namespace foreshard
