#pragma once
// How many records a given rate allows by now. Pure: time is handed in.
#include "engine/common/base/check.h"
#include "engine/common/base/time.h"
#include "engine/connectors/format/parsed_batch.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>

namespace foreshard {

class Pacer {
public:
    // Records per second; 0: no limit.
    explicit Pacer(double ratePerSecond) : rate_(ratePerSecond) { FS_CHECK(rate_ >= 0); }

    // Time counts from the first call.
    std::size_t allowed(Instant now)
    {
        if (rate_ <= 0) return std::numeric_limits<std::size_t>::max();
        if (!start_) start_ = now;
        const double due = rate_ * toSeconds(now - *start_);
        if (due >= 9e18) return std::numeric_limits<std::size_t>::max();
        const auto whole = static_cast<std::uint64_t>(due);
        return whole > taken_ ? static_cast<std::size_t>(whole - taken_) : 0;
    }
    // When the next record to be taken is or was due; without a limit that is now.
    SourceTiming due(Instant now) const
    {
        if (rate_ <= 0 || !start_) return {now, {}};
        const double nanos = static_cast<double>(taken_) * 1e9 / rate_;
        if (nanos >= 9e18) return {now, {}};
        return {std::min(now, *start_ + Nanos{static_cast<std::int64_t>(nanos)}),
                Nanos{static_cast<std::int64_t>(std::min(1e9 / rate_, 9e18))}};
    }
    void take(std::size_t records) { taken_ += records; }

private:
    double rate_;
    std::optional<Instant> start_;
    std::uint64_t taken_ = 0;
};

}  // namespace foreshard
