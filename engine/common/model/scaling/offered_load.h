#pragma once
// The inputs of the load history: the edge's measurements and the setting of the capacity clock.
#include "engine/common/model/assignment.h"
#include "engine/common/model/capacity.h"

#include <cstdint>
#include <vector>

namespace foreshard {

struct BusyRange {
    SlotRange slots;
    Ppm share = 0;  // of the job's load, in millionths
    friend bool operator==(const BusyRange&, const BusyRange&) = default;
};

// Data records by the minute of their event time.
struct EventCounts {
    Minute first = 0;
    std::vector<std::uint32_t> records;
};

// A part of every edge report.
struct SourceOffer {
    std::int64_t uptimeNanos = 0;  // of the edge; 0: an older edge, which measures none of this
    std::uint64_t records = 0;     // offered since the edge started, whether read or not
    std::uint64_t waiting = 0;     // source lag, in records
    bool backfilling = false;      // old input is read at full speed
    std::vector<BusyRange> busy;   // in this tick
    EventCounts backfill;          // in the first few reports after a backfill
};

struct CapacityClockSetting {
    std::uint32_t speed = 1;
    std::int64_t startMs = 0;  // 0: the wall time of the first start
    bool paused = false;       // until a command resumes it
    friend bool operator==(const CapacityClockSetting&, const CapacityClockSetting&) = default;
};

}  // namespace foreshard
