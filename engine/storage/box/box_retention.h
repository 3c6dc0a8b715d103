#pragma once
// BoxRetention bounds the history that an edge's boxes keep behind truncation: it removes sealed
// segments, the oldest of all boxes first, once a limit is passed. A segment that recovery still
// needs, and one with a batch of the newest few, is never removed. Lives on the edge's strand.
#include "engine/storage/box/box.h"
#include "engine/storage/box/box_holds.h"

#include <chrono>
#include <cstdint>
#include <optional>

namespace foreshard {

class BoxRetention {
public:
    struct Limits {
        std::uint64_t bytes = 0;           // of all boxes; 0: no limit
        std::chrono::milliseconds age{0};  // of a segment's newest frame; 0: no limit
        std::chrono::milliseconds derivedAge{0};  // the same for the rows of stage frames
    };

    // What it is given outlives it.
    BoxRetention(Env& env, const BoxCore& core, Boxes& boxes, Limits limits)
        : env_(env), core_(core), boxes_(boxes), limits_(limits)
    {
    }

    // Removes what the limits no longer cover. To be called now and then: age passes by itself.
    void apply(std::uint64_t durableBatch);
    // Removes the sealed segments that hold nothing of `batch` or a later one, whatever the limits.
    void dropBefore(std::uint64_t batch);
    // No batch from this one on has lost a part.
    std::uint64_t wholeFrom() const { return wholeFrom_; }
    void beginAt(std::uint64_t batch) { wholeFrom_ = batch; }
    BoxHolds& holds() { return holds_; }
    // The shard's newest frame that is no longer stored; 0: none.
    FrameNo deletedN(ShardId shard) const;
    void noteDeleted(ShardId shard, FrameNo n);
    std::uint64_t diskBytes() const;

private:
    bool mayGo(BoxId id, std::uint64_t segment) const;
    // The box with the oldest sealed segment of all boxes; none when recovery needs that segment.
    // With `passOver` such segments are passed over: the oldest that recovery does not need.
    std::optional<BoxId> nextToGo(bool passOver) const;
    bool isTooOld(BoxId id, std::uint64_t segment, std::chrono::milliseconds age);
    // Starts to delete the rows of the stage frames in one segment, if any are due.
    void expireDerived();
    WallMillis newestFrameOf(BoxId id, std::uint64_t segment) const;
    bool removeOldest(Box& box);
    // Also notes which frames the segment had.
    bool expireOldest(BoxId id);

    Env& env_;
    const BoxCore& core_;
    Boxes& boxes_;
    Limits limits_;
    std::uint64_t durableBatch_ = 0;
    std::uint64_t wholeFrom_ = 1;
    BoxHolds holds_{env_.disk, core_, boxes_};
    std::uint64_t heldBatch_ = BoxHolds::kNoBatch;
    std::map<ShardId, FrameNo> deleted_;
    std::optional<BoxId> rewriting_;  // its segment Box::rewrittenThrough
    Lifetime lifetime_;
};

}  // namespace foreshard
