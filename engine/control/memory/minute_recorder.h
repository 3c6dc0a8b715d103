#pragma once
// MinuteRecorder averages samples over the minutes of the capacity clock and advances the history.
// A minute is missing unless samples cover a quarter of it. Pure.
#include "engine/control/memory/load_history.h"

#include <vector>

namespace foreshard {

class MinuteRecorder {
public:
    // `silenceMs`: a longer time without a sample is a gap.
    MinuteRecorder(LoadHistory& history, std::int64_t nowMs, std::int64_t silenceMs);

    // The sample covers the time since the previous one.
    void add(std::int64_t nowMs, const MinuteLoad& sample, const std::vector<BusyRange>& busy);
    // Skips a gap, or follows a jump of the clock.
    void advance(std::int64_t nowMs);

private:
    struct Sums {
        double ms = 0;
        double load = 0;
        double backlog = 0;
        double cpu = 0;
        double nanosPerRecord = 0;
        double bytesPerRecord = 0;
        double recordsPerSecond = 0;
        SlotProfile profile;
    };

    void moveTo(std::int64_t ms);

    LoadHistory& history_;
    std::int64_t atMs_;
    std::int64_t silenceMs_;
    Sums sums_;
};

}  // namespace foreshard
