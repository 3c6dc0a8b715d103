#include "engine/common/model/event_time.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdlib>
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
    // Sinks call this for every row, and snprintf would take most of their time.
    std::string text = "0000-00-00T00:00:00.000Z";
    const auto put = [&text](std::size_t end, auto number) {
        for (; number > 0; number /= 10)
            text[--end] = static_cast<char>('0' + number % 10);
    };
    const int year{day.year()};
    put(4, std::abs(year) % 10'000);
    put(7, unsigned{day.month()});
    put(10, unsigned{day.day()});
    put(13, rest / 3'600'000);
    put(16, rest / 60'000 % 60);
    put(19, rest / 1000 % 60);
    put(23, rest % 1000);
    if (year < 0) text[0] = '-';
    if (year < -999 || year > 9999) text.replace(0, 4, std::to_string(year));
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
