#pragma once
// Where tumbling and sliding windows begin and end: the calendar part of their parameters. Pure.
#include "engine/common/base/result.h"

#include <cstdint>
#include <optional>
#include <string>

namespace foreshard {

struct WindowAlignment {
    std::int64_t offsetMs = 0;     // from the default start of a window
    std::int64_t sizeMonths = 0;   // 0: the size is a duration
    std::int64_t everyMonths = 0;  // likewise
    std::string zone;              // empty: UTC, or a constant shift that is part of offsetMs

    // The windows differ in length.
    bool followsCalendar() const { return sizeMonths > 0 || !zone.empty(); }
    friend bool operator==(const WindowAlignment&, const WindowAlignment&) = default;
};

// The parameters as they are written; empty where one is not given.
struct WindowWords {
    std::string size, every, offset, zone;
};

// "3mo" or "1y", as a number of months.
std::optional<std::int64_t> parseMonths(const std::string& text);

// `everyMs`: the distance between window starts. kInvalid: the cause and next step.
Result<WindowAlignment> alignmentOf(const WindowWords& words, std::int64_t everyMs);

}  // namespace foreshard
