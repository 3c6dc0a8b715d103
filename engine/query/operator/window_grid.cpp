#include "engine/query/operator/window_grid.h"

#include "engine/common/base/per_thread.h"
#include "engine/common/model/job/time_zone.h"

namespace foreshard {

// Numbers the windows. Their bounds are evenly spaced on the local clock, in milliseconds or in
// months; a bound takes effect when the clock first reaches it.
class WindowGrid::Calendar {
public:
    Calendar(std::int64_t sizeMs, std::int64_t everyMs, const WindowAlignment& alignment)
        : zone_(TimeZone::named(alignment.zone).value()),
          inMonths_(alignment.sizeMonths > 0),
          size_(inMonths_ ? alignment.sizeMonths : sizeMs),
          every_(inMonths_ ? alignment.everyMonths : everyMs),
          offsetMs_(alignment.offsetMs)
    {
    }

    std::int64_t startOf(std::int64_t window) const { return instantOf(window * every_); }
    std::int64_t endOf(std::int64_t window) const { return instantOf(window * every_ + size_); }
    std::int64_t lastStartedBy(std::int64_t ms) const { return lastUpTo(ms, 0); }
    std::int64_t lastEndedBy(std::int64_t ms) const { return lastUpTo(ms, size_); }

private:
    std::int64_t instantOf(std::int64_t units) const
    {
        const cctz::civil_day epoch;
        const std::int64_t localMs =
            inMonths_ ? (cctz::civil_day(cctz::civil_month() + units) - epoch) * kDayMs : units;
        return zone_.firstInstantAt(localMs + offsetMs_);
    }

    std::int64_t unitsAt(std::int64_t ms) const
    {
        const std::int64_t localMs = zone_.localOf(ms) - offsetMs_;
        if (!inMonths_) return localMs;
        const cctz::civil_day day = cctz::civil_day() + floorTo(localMs, kDayMs) / kDayMs;
        return cctz::civil_month(day) - cctz::civil_month();
    }

    // The last window whose bound, `shift` units after its start, is not later than `ms`.
    std::int64_t lastUpTo(std::int64_t ms, std::int64_t shift) const
    {
        std::int64_t window = floorTo(unitsAt(ms) - shift, every_) / every_;
        // After the clock was set back, it has already reached later readings.
        while (instantOf((window + 1) * every_ + shift) <= ms)
            ++window;
        return window;
    }

    TimeZone zone_;
    bool inMonths_;
    std::int64_t size_;
    std::int64_t every_;
    std::int64_t offsetMs_;
};

WindowGrid::WindowGrid(std::int64_t sizeMs, std::int64_t everyMs, const WindowAlignment& alignment)
    : sizeMs_(sizeMs), everyMs_(everyMs), offsetMs_(alignment.offsetMs)
{
    if (alignment.followsCalendar())
        calendar_ = std::make_shared<const Calendar>(sizeMs, everyMs, alignment);
}

WindowPlace WindowGrid::calendarPlaceOf(std::int64_t ms) const
{
    // Consecutive records are usually in the same pane, and zone lookups are expensive.
    auto& cachedFor = perThread<std::shared_ptr<const Calendar>, WindowGrid>();
    thread_local WindowPlace cached;
    thread_local std::int64_t paneEnd = 0;
    if (cachedFor == calendar_ && ms >= cached.pane && ms < paneEnd) return cached;
    const Calendar& calendar = *calendar_;
    const std::int64_t last = calendar.lastStartedBy(ms);
    const std::int64_t ended = calendar.lastEndedBy(ms);
    cached.first = calendar.startOf(ended + 1);
    cached.firstEnd = calendarEndOf(cached.first);
    cached.last = calendar.startOf(last);
    cached.pane = std::max(cached.last, calendar.endOf(ended));
    paneEnd = std::min(calendar.startOf(last + 1), calendar.endOf(ended + 1));
    cachedFor = calendar_;
    return cached;
}

std::int64_t WindowGrid::calendarEndOf(std::int64_t start) const
{
    return calendar_->endOf(calendar_->lastStartedBy(start));
}

std::int64_t WindowGrid::calendarAfter(std::int64_t start) const
{
    return calendar_->startOf(calendar_->lastStartedBy(start) + 1);
}

}  // namespace foreshard
