#pragma once
// BoxHolds keeps retention away from the frames that savepoints need. Shards share segments, and a
// box loses only its oldest segment, so a hold keeps every segment from the batch of its first
// frame on. A hold takes no memory per frame. Lives on the edge's strand.
#include "engine/common/model/savepoint.h"
#include "engine/storage/box/box.h"

#include <optional>

namespace foreshard {

class BoxHolds {
public:
    static constexpr std::uint64_t kNoBatch = UINT64_MAX;

    // All three outlive it.
    BoxHolds(Disk& disk, const BoxCore& core, const Boxes& boxes)
        : disk_(disk), core_(core), boxes_(boxes)
    {
    }

    // Ignores a version that is not newer.
    void set(const HoldFrames& wanted);
    LogIndex version() const { return version_; }
    std::uint64_t oldestBatch();
    // Sorted by hold.
    std::vector<HeldFrames> report();

private:
    void resolve();

    Disk& disk_;
    const BoxCore& core_;
    const Boxes& boxes_;
    LogIndex version_ = 0;
    // The batch of each hold's first frame; nothing until that frame is appended.
    std::map<FrameHold, std::optional<std::uint64_t>> batches_;
};

}  // namespace foreshard
