#pragma once
// WindowGrid computes the bounds of tumbling and sliding windows. A window is identified by its
// start. Pure, for any number of threads.
#include "engine/common/model/job/job.h"

#include <algorithm>
#include <memory>

namespace foreshard {

// The windows that contain one instant.
struct WindowPlace {
    std::int64_t first = 0;
    std::int64_t firstEnd = 0;
    std::int64_t last = 0;
    std::int64_t pane = 0;  // the latest start or end of any window up to the instant
};

class WindowGrid {
public:
    // REQUIRES: the plan is from jobOf().
    explicit WindowGrid(const OperatorPlan& plan)
        : WindowGrid(plan.spanMs, plan.everyMs, plan.alignment)
    {
    }
    // REQUIRES: the alignment's zone exists.
    WindowGrid(std::int64_t sizeMs, std::int64_t everyMs, const WindowAlignment& alignment);

    WindowPlace placeOf(std::int64_t ms) const
    {
        if (calendar_) return calendarPlaceOf(ms);
        const std::int64_t last = startUpTo(ms);
        const std::int64_t first = everyMs_ == sizeMs_ ? last : startUpTo(ms - sizeMs_) + everyMs_;
        return {first, first + sizeMs_, last, std::max(last, first - everyMs_ + sizeMs_)};
    }
    std::int64_t endOf(std::int64_t start) const
    {
        return calendar_ ? calendarEndOf(start) : start + sizeMs_;
    }
    // The start of the next window.
    std::int64_t after(std::int64_t start) const
    {
        return calendar_ ? calendarAfter(start) : start + everyMs_;
    }

private:
    class Calendar;

    std::int64_t startUpTo(std::int64_t ms) const
    {
        return floorTo(ms - offsetMs_, everyMs_) + offsetMs_;
    }
    WindowPlace calendarPlaceOf(std::int64_t ms) const;
    std::int64_t calendarEndOf(std::int64_t start) const;
    std::int64_t calendarAfter(std::int64_t start) const;

    std::int64_t sizeMs_;
    std::int64_t everyMs_;
    std::int64_t offsetMs_;
    std::shared_ptr<const Calendar> calendar_;  // null: all windows have the same length
};

}  // namespace foreshard
