#pragma once
// InboxShare counts the bytes that one sender has in one inbox. Pure.
#include "engine/common/env/broker_log.h"

#include <algorithm>
#include <deque>

namespace foreshard {

class InboxShare {
public:
    // A receiver releases its inbox at least once in so many bytes. Less than two steps therefore
    // stay counted once the receiver has caught up, and a full share always drains.
    static constexpr std::uint64_t stepOf(std::uint64_t shareBytes)
    {
        return std::min<std::uint64_t>(shareBytes / 4, 64U << 10U);
    }

    // `position`: of the parcel's last message.
    void add(std::uint64_t position, std::uint64_t bytes, std::uint64_t step)
    {
        if (runs_.empty() || runs_.back().bytes + bytes > step) runs_.emplace_back();
        runs_.back() = {position, runs_.back().bytes + bytes};
        bytes_ += bytes;
    }
    // The inbox keeps its last released message.
    void update(LogExtent extent)
    {
        std::erase_if(runs_, [&](const Run& run) {
            const bool gone = run.last <= extent.first || run.last >= extent.end;
            if (gone) bytes_ -= run.bytes;
            return gone;
        });
    }
    std::uint64_t bytes() const { return bytes_; }

private:
    struct Run {
        std::uint64_t last = 0;
        std::uint64_t bytes = 0;
    };

    std::deque<Run> runs_;
    std::uint64_t bytes_ = 0;
};

}  // namespace foreshard
