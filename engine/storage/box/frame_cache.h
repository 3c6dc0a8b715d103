#pragma once
// The newest sealed frames, so that a subscriber who keeps up is served without a disk. Bounded:
// the oldest leave when it holds more than `bytesMax`, but for the newest of all. Frames that are
// applied leave first and earlier, because reusing their memory is much cheaper than touching fresh
// memory.
#include "engine/common/base/ids.h"
#include "engine/common/base/shared_bytes.h"

#include <cstdint>
#include <list>
#include <map>
#include <utility>

namespace foreshard {

class FrameCache {
public:
    explicit FrameCache(std::uint64_t bytesMax) : bytesMax_(bytesMax) {}

    void add(ShardId shard, FrameNo n, SharedBytes sealed)
    {
        // So many bytes stay for followers, and for a replay after a move.
        constexpr std::uint64_t kKeptBytes = 8U << 20U;
        if (const auto known = frames_.find({shard, n}); known != frames_.end()) erase(known);
        bytes_ += sealed.size();
        frames_[{shard, n}] = {std::move(sealed), waiting_.insert(waiting_.end(), {shard, n})};
        while (!applied_.empty() && bytes_ > std::min(kKeptBytes, bytesMax_))
            erase(frames_.find(applied_.front()));
        while (waiting_.size() > 1 && bytes_ > bytesMax_)
            erase(frames_.find(waiting_.front()));
    }
    // The shard's owner has applied its frames up to `n`.
    void applied(ShardId shard, FrameNo n)
    {
        auto place = applied_.end();
        for (auto it = frames_.upper_bound({shard, n}); it != frames_.begin();) {
            Cached& frame = (--it)->second;
            if (it->first.first != shard || std::exchange(frame.isApplied, true)) return;
            applied_.splice(place, waiting_, frame.place);
            place = frame.place;
        }
    }
    // Null when the frame has left, or never came.
    const SharedBytes* find(ShardId shard, FrameNo n) const
    {
        const auto it = frames_.find({shard, n});
        return it == frames_.end() ? nullptr : &it->second.sealed;
    }
    std::uint64_t bytes() const { return bytes_; }

private:
    using Key = std::pair<ShardId, FrameNo>;
    struct Cached {
        SharedBytes sealed;
        std::list<Key>::iterator place;
        bool isApplied = false;
    };

    void erase(std::map<Key, Cached>::iterator frame)
    {
        bytes_ -= frame->second.sealed.size();
        (frame->second.isApplied ? applied_ : waiting_).erase(frame->second.place);
        frames_.erase(frame);
    }

    std::uint64_t bytesMax_;
    std::uint64_t bytes_ = 0;
    std::map<Key, Cached> frames_;
    std::list<Key> waiting_;  // oldest first, as is the next
    std::list<Key> applied_;
};

}  // namespace foreshard
