#pragma once
// The frame entries of one segment, delta-encoded to about a sixth of their size. Pure.
#include "engine/common/model/rows/frame_place.h"
#include "engine/common/wire/little_endian.h"

namespace foreshard {

class FrameList {
public:
    // Borrows the list, which must not grow meanwhile.
    class Reader {
    public:
        explicit Reader(const FrameList& list);
        // Null at the end. Valid until the next call.
        const FrameEntry* next();

    private:
        NumberReader numbers_;
        FrameEntry frame_;
    };

    // REQUIRES: all frames are in the same segment.
    void add(const FrameEntry& frame);
    std::size_t size() const { return size_; }

    template <class Visit>
    void forEach(const Visit& visit) const
    {
        for (Reader reader(*this); const FrameEntry* const frame = reader.next();)
            visit(*frame);
    }

private:
    Bytes deltas_;
    FrameEntry last_;
    std::size_t size_ = 0;
};

}  // namespace foreshard
