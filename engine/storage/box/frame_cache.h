#pragma once
// The newest sealed frames, so that a subscriber who keeps up is served without a disk. Bounded:
// the oldest leave when it holds more than `bytesMax`, but for the newest of all. Frames that are
// applied leave earlier, because reusing their memory is much cheaper than touching fresh memory.
#include "engine/common/base/ids.h"
#include "engine/common/base/shared_bytes.h"

#include <cstdint>
#include <deque>
#include <map>
#include <utility>

namespace foreshard {

class FrameCache {
public:
    explicit FrameCache(std::uint64_t bytesMax) : bytesMax_(bytesMax) {}

    void add(ShardId shard, FrameNo n, SharedBytes sealed)
    {
        bytes_ += sealed.size();
        frames_[{shard, n}] = std::move(sealed);
        order_.emplace_back(shard, n);
        while (order_.size() > 1 && (bytes_ > bytesMax_ || oldestIsSpare())) {
            const auto oldest = frames_.find(order_.front());
            order_.pop_front();
            if (oldest == frames_.end()) continue;
            const auto [itsShard, itsN] = oldest->first;
            const auto mark = applied_.find(itsShard);
            if (mark != applied_.end() && mark->second <= itsN) applied_.erase(mark);
            bytes_ -= oldest->second.size();
            frames_.erase(oldest);
        }
    }
    // The shard's owner has applied its frames up to `n`.
    void applied(ShardId shard, FrameNo n)
    {
        if (frames_.contains({shard, n}))
            applied_[shard] = n;
        else
            applied_.erase(shard);
    }
    // Null when the frame has left, or never came.
    const SharedBytes* find(ShardId shard, FrameNo n) const
    {
        const auto it = frames_.find({shard, n});
        return it == frames_.end() ? nullptr : &it->second;
    }
    std::uint64_t bytes() const { return bytes_; }

private:
    bool oldestIsSpare() const
    {
        // So many bytes stay for followers, and for a replay after a move.
        constexpr std::uint64_t kKeptBytes = 8U << 20U;
        if (bytes_ <= kKeptBytes) return false;
        const auto found = applied_.find(order_.front().first);
        return found != applied_.end() && found->second >= order_.front().second;
    }

    std::uint64_t bytesMax_;
    std::uint64_t bytes_ = 0;
    std::map<std::pair<ShardId, FrameNo>, SharedBytes> frames_;
    std::deque<std::pair<ShardId, FrameNo>> order_;  // as added
    std::map<ShardId, FrameNo> applied_;             // names only frames that are cached
};

}  // namespace foreshard
