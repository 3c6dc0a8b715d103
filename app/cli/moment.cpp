#include "app/cli/moment.h"

#include "engine/connectors/format/field_values.h"

#include <charconv>
#include <ctime>
#include <optional>

namespace foreshard {
namespace {

constexpr std::int64_t kDayMs = 86'400'000;

// "14:03" and "14:03:07" of today, or of yesterday when that is still to come.
std::optional<WallMillis> timeOfDay(const std::string& text, WallMillis now)
{
    if (text.size() != 5 && text.size() != 8) return std::nullopt;
    const std::string full = "1970-01-01 " + text + (text.size() == 5 ? ":00" : "");
    const std::optional<std::int64_t> ofDay = parseEventTime(full);
    if (!ofDay || text[2] != ':') return std::nullopt;
    const WallMillis moment = now - now % kDayMs + *ofDay;
    return moment > now ? moment - kDayMs : moment;
}

std::int64_t millisOf(const std::string& unit)
{
    return unit == "s"   ? 1000
           : unit == "m" ? 60'000
           : unit == "h" ? 3'600'000
           : unit == "d" ? kDayMs
                         : 0;
}

}  // namespace

Result<WallMillis> parseMoment(const std::string& option, const std::string& text)
{
    const auto now = static_cast<WallMillis>(std::time(nullptr)) * 1000;
    std::int64_t number = 0;
    const char* const last = text.data() + text.size();
    const auto [end, error] = std::from_chars(text.data(), last, number);
    const bool sane = error == std::errc{} && number >= 0 && number < (1LL << 52);
    if (sane && end == last) return number;
    const std::int64_t unit = sane ? millisOf(std::string(end, last)) : 0;
    if (unit > 0 && number <= 100'000) return now - number * unit;
    if (const auto moment = timeOfDay(text, now)) return *moment;
    if (const auto moment = parseEventTime(text); moment && text.size() > 8) return *moment;
    return Error{Errc::kInvalid, option + " " + text
                                     + ": invalid time: use 30m, 12h or 7d (ago), 14:03, a UTC "
                                       "date and time (2026-11-22 14:03:07), or Unix milliseconds"};
}

}  // namespace foreshard
