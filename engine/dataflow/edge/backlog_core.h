#pragma once
// BacklogCore counts the bytes of frames that are in the boxes, or on the way there, and of which
// no subscriber has said that they are applied. Reading waits while they are too many. It also
// knows how much work lies in them, costed record by record: load that needs no forecast. Pure.
#include "engine/common/base/ids.h"
#include "engine/storage/box/box_core.h"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>

namespace foreshard {

class BacklogCore {
public:
    // What an earlier run left unapplied counts: otherwise an engine that dies again and again
    // could add as much as the limit allows with every start.
    void start(std::uint64_t bytes) { bytes_ = atStart_ = bytes; }
    // The shard's frames up to `upTo` were applied before the start.
    void startBehind(ShardId shard, FrameNo upTo) { settled_[shard] = upTo; }

    // `nanos`: what the frame's records are expected to cost. A compressed frame counts with its
    // `plainBytes`, so that compression lets no more records wait.
    void add(const BoxCore& boxes, ShardId shard, FrameNo n, double nanos,
             std::uint64_t plainBytes = 0)
    {
        Work& work = work_[shard];
        work.nanos += nanos;
        if (replays_.contains(shard)) {
            settled_[shard] = n;
            return work.frames.push_back({n, nanos, 0});
        }
        const std::uint64_t stored = boxes.find(shard, n)->place.size;
        const std::uint64_t counted = std::max(stored, plainBytes);
        bytes_ += counted;
        work.frames.push_back({n, nanos, counted - stored});
    }
    // The shard was restored to frame `n`. Its bytes do not count for as long as it gains on the
    // input: a long replay would otherwise fill the backlog and stop reading for all shards.
    void beginReplay(const BoxCore& boxes, ShardId shard, FrameNo n)
    {
        const FrameNo last = boxes.lastAppended(shard);
        if (n >= last) return;
        settle(boxes, shard, last);
        replays_[shard] = {n, last};
    }
    // The shard's frames up to `upTo` are applied. To be called before they leave the box.
    void settle(const BoxCore& boxes, ShardId shard, FrameNo upTo)
    {
        advanceReplay(boxes, shard, upTo);
        FrameNo& settled = settled_[shard];
        for (FrameNo n = settled + 1; n <= upTo; ++n) {
            const FrameEntry* frame = boxes.find(shard, n);
            if (frame != nullptr) bytes_ -= std::min(bytes_, frame->place.size);
        }
        settled = std::max(settled, upTo);
        const auto found = work_.find(shard);
        if (found == work_.end()) return;
        Work& work = found->second;
        while (!work.frames.empty() && work.frames.front().n <= upTo) {
            work.nanos -= work.frames.front().nanos;
            bytes_ -= std::min(bytes_, work.frames.front().savedBytes);
            work.frames.pop_front();
        }
        if (work.frames.empty()) work_.erase(found);  // most of very many shards do nothing
    }
    // Nanoseconds in the shard's frames that are not applied. Nothing is known of those that an
    // earlier run left.
    double workOf(ShardId shard) const
    {
        const auto found = work_.find(shard);
        return found == work_.end() ? 0 : found->second.nanos;
    }

    // The shard's newest frame that does not count any more.
    FrameNo settledN(ShardId shard) const
    {
        const auto found = settled_.find(shard);
        return found == settled_.end() ? 0 : found->second;
    }

    std::uint64_t bytes() const { return bytes_; }
    std::uint64_t bytesAtStart() const { return atStart_; }

private:
    // The frames (from, to] that were waiting when the round began.
    struct ReplayRound {
        FrameNo from = 0;
        FrameNo to = 0;
    };
    void advanceReplay(const BoxCore& boxes, ShardId shard, FrameNo applied)
    {
        const auto replay = replays_.find(shard);
        if (replay == replays_.end() || applied < replay->second.to) return;
        const FrameNo last = boxes.lastAppended(shard);
        if (applied < last && last - applied < replay->second.to - replay->second.from)
            replay->second = {applied, last};
        else
            replays_.erase(replay);
    }

    struct Work {
        struct Part {
            FrameNo n = 0;
            double nanos = 0;
            std::uint64_t savedBytes = 0;  // by compression
        };
        double nanos = 0;
        std::deque<Part> frames;  // in their order
    };

    std::map<ShardId, FrameNo> settled_;
    std::map<ShardId, ReplayRound> replays_;
    std::map<ShardId, Work> work_;
    std::uint64_t bytes_ = 0;
    std::uint64_t atStart_ = 0;
};

}  // namespace foreshard
