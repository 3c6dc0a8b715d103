#include "engine/common/model/job/event_time.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdlib>
#include <utility>

namespace foreshard {

char* writeIsoMoment(char* to, std::int64_t ms)
{
    constexpr std::int64_t kCalendarEnd = 10'000'000 * kDayMs;
    ms = std::clamp(ms, -kCalendarEnd, kCalendarEnd);
    const std::int64_t midnight = floorTo(ms, kDayMs);
    const std::chrono::year_month_day day{
        std::chrono::sys_days(std::chrono::days(midnight / kDayMs))};
    const auto rest = static_cast<unsigned>(ms - midnight);
    // Sinks call this for every row, and snprintf would take most of their time.
    const auto put = [&to](char before, unsigned number) {
        to[0] = before;
        to[1] = static_cast<char>('0' + number / 10);
        to[2] = static_cast<char>('0' + number % 10);
        to += 3;
    };
    const int year{day.year()};
    if (year < -999 || year > 9999) {
        to = std::to_chars(to, to + 6, year).ptr;
    } else {
        const auto size = static_cast<unsigned>(std::abs(year));
        *to++ = year < 0 ? '-' : static_cast<char>('0' + size / 1000);
        put(static_cast<char>('0' + size / 100 % 10), size % 100);
    }
    put('-', unsigned{day.month()});
    put('-', unsigned{day.day()} % 100);
    put('T', rest / 3'600'000);
    put(':', rest / 60'000 % 60);
    put(':', rest / 1000 % 60);
    put('.', rest % 1000 / 10);
    *to++ = static_cast<char>('0' + rest % 10);
    *to++ = 'Z';
    return to;
}

std::string isoMoment(std::int64_t ms)
{
    char text[kIsoMomentMax];
    return {text, writeIsoMoment(text, ms)};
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
