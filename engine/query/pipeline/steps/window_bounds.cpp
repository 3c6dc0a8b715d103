#include "engine/query/pipeline/steps/window_bounds.h"

#include <numeric>

namespace foreshard::sql {
namespace {

WindowGrid adjacentWindows(const WindowSpec& window, std::int64_t ms, std::int64_t months)
{
    return {ms, ms, {window.offsetMs, months, months, window.zone}};
}

WindowGrid gridOfStarts(const WindowSpec& window)
{
    if (window.cumulates) return adjacentWindows(window, window.sizeMs, window.sizeMonths);
    return {window.sizeMs,
            window.everyMs,
            {window.offsetMs, window.sizeMonths, window.everyMonths, window.zone}};
}

}  // namespace

WindowBounds::WindowBounds(const WindowSpec& window)
    : starts_(gridOfStarts(window)),
      ends_(window.cumulates ? adjacentWindows(window, window.everyMs, window.everyMonths)
                             : starts_),
      offsetMs_(window.offsetMs),
      paneMs_(window.followsCalendar() ? 0 : std::gcd(window.sizeMs, window.everyMs))
{
}

WindowBounds::Pane WindowBounds::paneOf(std::int64_t ms) const
{
    if (paneMs_ > 0) {
        const std::int64_t startMs = floorTo(ms - offsetMs_, paneMs_) + offsetMs_;
        return {startMs, startMs + paneMs_};
    }
    const WindowPlace place = ends_.placeOf(ms);
    return {place.pane, std::min(place.firstEnd, ends_.after(place.last))};
}

}  // namespace foreshard::sql
