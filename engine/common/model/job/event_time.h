#pragma once
// Event time is what the records say, in ms since 1970 (UTC). The *stream time* is the latest event
// time so far: it follows from the order of the records alone, whatever batches, shards and crashes
// there were. An operator's *watermark* is the stream time less its lateness. Pure.
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>

namespace foreshard {

// Before every record; spans may be added to it and taken from it.
inline constexpr std::int64_t kNoTime = -(std::int64_t{1} << 62U);
inline constexpr std::int64_t kNeverMs = std::numeric_limits<std::int64_t>::max();
inline constexpr std::int64_t kDayMs = 86'400'000;
inline constexpr std::int64_t kSpanMaxMs = 36'600 * kDayMs;

// Within the years 1 to 9999.
constexpr bool isEventTime(std::int64_t ms)
{
    return ms >= -62'135'596'800'000 && ms < 253'402'300'800'000;
}

// The greatest multiple of `step` that is not above `ms`. REQUIRES: step > 0.
constexpr std::int64_t floorTo(std::int64_t ms, std::int64_t step)
{
    const std::int64_t rest = ms % step;
    return ms - rest - (rest < 0 ? step : 0);
}

// "2015-05-17T10:05:03.000Z"
std::string isoMoment(std::int64_t ms);
// The same into a buffer with room for kIsoMomentMax bytes. Returns the end.
inline constexpr std::size_t kIsoMomentMax = 32;
char* writeIsoMoment(char* to, std::int64_t ms);
// A whole number with ms, s, m, h or d, or 0. Nothing: it is none, or above kSpanMaxMs.
std::optional<std::int64_t> parseSpanMs(std::string_view text);

}  // namespace foreshard
