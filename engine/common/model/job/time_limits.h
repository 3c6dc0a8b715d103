#pragma once
// An operator's lateness and keep may change between runs. Each value applies to a period of stream
// time, so a replay of older records repeats their results. Pure.
#include "engine/common/model/rows/record.h"

#include <algorithm>

namespace foreshard {

struct TimeLimits {
    std::int64_t latenessMs = 0;
    std::int64_t keepMs = kNeverMs;
    std::int64_t closedMs = kNoTime;  // the watermark at the end of the previous period
    std::int64_t untilMs = kNeverMs;  // the last stream time of this period

    // A longer lateness does not reopen what was closed.
    std::int64_t watermarkAt(std::int64_t streamMs) const
    {
        return std::max(closedMs, streamMs - latenessMs);
    }
    // The stream time up to which a row is kept that became final at `streamMs`.
    std::int64_t keptUntil(std::int64_t streamMs) const
    {
        return keepMs == 0 ? kNoTime : keepMs == kNeverMs ? kNeverMs : streamMs + keepMs;
    }
};

// The word of StreamSchema::dialect that records an ended period of one operator.
std::string earlierLimitsWord(std::size_t operatorIndex, const TimeLimits& limits);
// The ended periods of one operator, oldest first.
std::vector<TimeLimits> earlierLimitsOf(const StreamSchema& schema, std::size_t operatorIndex);

// `stored`, with the lateness and keep of `wanted` for all stream times after `streamMs`. With
// kNoTime they replace the stored ones. REQUIRES: both jobs are valid.
StreamSchema withLimitsOf(StreamSchema stored, const StreamSchema& wanted, std::int64_t streamMs);

}  // namespace foreshard
