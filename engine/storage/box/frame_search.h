#pragma once
// Finds truncated frames again, for a shard that restores an older checkpoint. The search runs on
// the edge's strand, so it begins with the newest segments, stops as early as possible, and can be
// interrupted after each segment.
#include "engine/storage/box/box.h"

#include <tuple>
#include <vector>

namespace foreshard {

using FoundFrames = std::map<FrameNo, FrameEntry>;

class FrameSearch {
public:
    // For the frames [from, to) of the shard. `disk` and `boxes` outlive the search.
    FrameSearch(Disk& disk, const Boxes& boxes, ShardId shard, FrameNo from, FrameNo to);

    bool done() const { return segments_.empty() || from_ + found_.size() >= to_; }
    // Reads at most one segment index. REQUIRES: !done().
    Status step();
    FoundFrames take() { return std::move(found_); }

private:
    Disk& disk_;
    const Boxes& boxes_;
    ShardId shard_;
    FrameNo from_;
    FrameNo to_;
    std::vector<std::tuple<std::uint64_t, BoxId, std::uint64_t>> segments_;  // by their last batch
    FoundFrames found_;
};

// A whole search: the frames [from, to) of the shard that retention has not deleted.
Result<FoundFrames> findStoredFrames(Disk& disk, const Boxes& boxes, ShardId shard, FrameNo from,
                                     FrameNo to);

}  // namespace foreshard
