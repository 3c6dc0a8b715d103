#pragma once
// The frames that wait on a node. Frames are served in order of arrival, except those of a function
// stage and those that a restored shard replays: a full window of them would delay every other
// shard of the node. Deferred frames get the idle time, and at least a fifth of a busy node. Pure.
#include "engine/common/base/ids.h"
#include "engine/common/base/shared_bytes.h"
#include "engine/common/base/time.h"

#include <deque>
#include <map>
#include <utility>

namespace foreshard {

class FrameInbox {
public:
    void push(SharedBytes frame) { arrived_.push_back(std::move(frame)); }
    std::size_t size() const { return arrived_.size() + deferred_.size(); }
    bool empty() const { return size() == 0; }
    // Another frame that is not deferred follows the one from next().
    bool hasPromptSuccessor() const { return arrived_.size() > (servesDeferred_ ? 0U : 1U); }
    bool servesDeferred() const { return servesDeferred_; }

    // The frame stays in the inbox until pop(). REQUIRES: !empty().
    const SharedBytes& next(Instant now)
    {
        began_ = now;
        servesDeferred_ = !deferred_.empty() && (arrived_.empty() || now > deferredUntil_);
        return servesDeferred_ ? deferred_.front().second : arrived_.front();
    }
    // True if the frame from next() must wait; it then comes again later. Call pop() either way.
    bool defer(ShardId shard, bool isSlow)
    {
        if (servesDeferred_ || (!isSlow && !deferredOf_.contains(shard))) return false;
        deferred_.emplace_back(shard, arrived_.front());
        ++deferredOf_[shard];
        return true;
    }
    void pop(Instant now)
    {
        if (!servesDeferred_) return arrived_.pop_front();
        const ShardId shard = deferred_.front().first;
        if (--deferredOf_[shard] == 0) deferredOf_.erase(shard);
        deferred_.pop_front();
        deferredUntil_ = now + 4 * (now - began_);
    }

private:
    std::deque<SharedBytes> arrived_;
    std::deque<std::pair<ShardId, SharedBytes>> deferred_;
    std::map<ShardId, std::size_t> deferredOf_;
    Instant began_;
    Instant deferredUntil_;
    bool servesDeferred_ = false;
};

}  // namespace foreshard
