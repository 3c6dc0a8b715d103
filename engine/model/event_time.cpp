#include "engine/model/event_time.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdio>
#include <utility>

namespace foreshard {

std::string isoMoment(std::int64_t ms)
{
    constexpr std::int64_t kCalendarEnd = 10'000'000 * kDayMs;
    ms = std::clamp(ms, -kCalendarEnd, kCalendarEnd);
    const std::int64_t midnight = floorTo(ms, kDayMs);
    const std::chrono::year_month_day day{
        std::chrono::sys_days(std::chrono::days(midnight / kDayMs))};
    const auto rest = static_cast<int>(ms - midnight);
    char text[64];
    std::snprintf(text, sizeof text, "%04d-%02u-%02uT%02d:%02d:%02d.%03dZ", int{day.year()},
                  unsigned{day.month()}, unsigned{day.day()}, rest / 3'600'000, rest / 60'000 % 60,
                  rest / 1000 % 60, rest % 1000);
    return text;
}

std::optional<std::int64_t> parseSpanMs(std::string_view text)
{
    static constexpr std::pair<std::string_view, std::int64_t> kUnits[] = {
        {"ms", 1}, {"s", 1000}, {"m", 60'000}, {"h", 3'600'000}, {"d", kDayMs}, {"w", 7 * kDayMs}};
    if (text == "0") return 0;
    std::int64_t number = 0;
    const char* const last = text.data() + text.size();
    const auto [end, error] = std::from_chars(text.data(), last, number);
    if (error != std::errc{} || number < 0) return std::nullopt;
    for (const auto& [unit, ms] : kUnits)
        if (std::string_view(end, last) == unit && number <= kSpanMaxMs / ms) return number * ms;
    return std::nullopt;
}

}  // namespace foreshard
