#pragma once
// BoxSegments lists and truncates the segment files of buffer boxes, which may be damaged. Errors
// are the disk's.
#include "engine/common/model/data_directory.h"
#include "engine/common/model/rows/frame_place.h"
#include "engine/storage/journal/segment_reader.h"

namespace foreshard {

class BoxSegments {
public:
    static constexpr std::uint32_t kBoxesMax = 65536;

    struct Segment {
        BoxId box;
        SegmentFile file;
        bool sealed = false;
    };
    struct Listing {
        std::vector<FrameEntry> frames;  // the valid ones, in file order
        bool damaged = false;
    };

    BoxSegments(Disk& disk, DataDirectory data) : disk_(disk), data_(std::move(data)) {}

    static bool isLoss(const Error& error)
    {
        return error.code == Errc::kNotFound || error.code == Errc::kCorrupt;
    }
    // One more than the highest number of a box.
    Result<std::uint32_t> count() const;
    // Box by box, oldest first.
    Result<std::vector<Segment>> segments() const;
    Result<Listing> list(const Segment& segment, bool trustIndex) const;
    // Removes everything after `batch`, damaged or not. REQUIRES: the boxes are not open.
    Status truncateAfter(std::uint64_t batch) const;

private:
    Disk& disk_;
    DataDirectory data_;
};

}  // namespace foreshard
