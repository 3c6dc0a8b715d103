#pragma once
// QuietTimer measures how long a source has had no data record. Only the time between two empty
// reads counts, so a source that the edge does not read, or cannot reach, is not quiet. Pure.
#include "engine/common/base/time.h"

#include <algorithm>
#include <optional>

namespace foreshard {

class QuietTimer {
public:
    void noteRead(bool empty, Instant now)
    {
        if (empty && emptyAt_) quiet_ += std::min(now - *emptyAt_, kStepMax);
        emptyAt_ = empty ? std::optional(now) : std::nullopt;
    }
    void noteData() { quiet_ = {}; }
    // 0 unless the latest read was empty.
    std::int64_t quietMs() const { return emptyAt_ ? quiet_ / 1ms : 0; }

private:
    static constexpr Nanos kStepMax = 250ms;  // a longer gap means that reading was paused

    std::optional<Instant> emptyAt_;
    Nanos quiet_{0};
};

}  // namespace foreshard
