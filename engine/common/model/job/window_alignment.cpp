#include "engine/common/model/job/window_alignment.h"

#include "engine/common/model/job/event_time.h"
#include "engine/common/model/job/time_zone.h"
#include "engine/common/model/plain_text.h"

#include <charconv>

namespace foreshard {
namespace {

constexpr std::int64_t kFirstMondayMs = 4 * kDayMs;  // 1 January 1970 was a Thursday
constexpr std::int64_t kReferenceMs = 1'577'836'800'000;

// Steps within an hour keep their length through a clock change, as do steps that cannot be
// aligned to midnight.
bool stretchesWithTheClock(std::int64_t everyMs)
{
    constexpr std::int64_t kMillisPerHour = 3'600'000;
    return kMillisPerHour % everyMs != 0 && (kDayMs % everyMs == 0 || everyMs % kDayMs == 0);
}

Result<std::int64_t> offsetOf(const std::string& text)
{
    if (text.empty()) return std::int64_t{0};
    const bool hasSign = text[0] == '-' || text[0] == '+';
    if (const auto ms = parseSpanMs(text.substr(hasSign ? 1 : 0)))
        return text[0] == '-' ? -*ms : *ms;
    return Error{Errc::kInvalid,
                 "offset=" + printable(text) + " is not a duration: write it as 6h or -1d"};
}

}  // namespace

std::optional<std::int64_t> parseMonths(const std::string& text)
{
    constexpr std::int64_t kYearsMax = 100;
    std::int64_t count = 0;
    const char* const last = text.data() + text.size();
    const auto [end, error] = std::from_chars(text.data(), last, count);
    if (error != std::errc{} || count <= 0) return std::nullopt;
    const std::string_view unit(end, last);
    if (unit == "mo" && count <= 12 * kYearsMax) return count;
    if (unit == "y" && count <= kYearsMax) return 12 * count;
    return std::nullopt;
}

Result<WindowAlignment> alignmentOf(const WindowWords& words, std::int64_t everyMs)
{
    const std::string& every = words.every.empty() ? words.size : words.every;
    WindowAlignment alignment;
    alignment.sizeMonths = parseMonths(words.size).value_or(0);
    alignment.everyMonths = parseMonths(every).value_or(0);
    if ((alignment.sizeMonths == 0) != (alignment.everyMonths == 0))
        return Error{Errc::kInvalid,
                     "size and every mix months with a duration: use mo or y for both, or neither"};
    FS_TRY(alignment.offsetMs, offsetOf(words.offset));
    if (every.ends_with('w')) alignment.offsetMs += kFirstMondayMs;
    FS_TRY(const TimeZone zone, TimeZone::named(words.zone).during(printable(words.zone)));
    if (zone.rules() != cctz::utc_time_zone()) {
        if (stretchesWithTheClock(everyMs))
            alignment.zone = words.zone;
        else
            alignment.offsetMs -= zone.localOf(kReferenceMs) - kReferenceMs;
    }
    if (alignment.everyMonths == 0) alignment.offsetMs -= floorTo(alignment.offsetMs, everyMs);
    return alignment;
}

}  // namespace foreshard
