#pragma once
// The envelope of a format 3 frame. Its header follows its records, so a worker can encode and
// checksum the records before the edge has numbered the frame. FORMAT.md gives the bytes. Pure.
#include "engine/base/result.h"
#include "engine/model/frame.h"

#include <cstdint>
#include <functional>

namespace foreshard {

// An envelope that has its records and still lacks its header.
class UnsealedFrame {
public:
    UnsealedFrame() = default;
    // `write` fills `recordBytes` bytes as ColumnEncoder::write() does.
    UnsealedFrame(std::size_t recordBytes, const std::function<void(char* to)>& write);

    bool empty() const { return envelope_.empty(); }
    BytesView records() const;
    // No record's stream time is earlier than this.
    void setStreamTimeFloor(std::int64_t ms);
    // Takes constant time, unless the header has a cursor. Leaves this object empty.
    Bytes seal(const FrameHeader& header);

private:
    Bytes envelope_;
    std::size_t recordBytes_ = 0;
    std::uint32_t crc_ = 0;  // of everything before the floor
};

// Reads the payload of such an envelope; `records` point into it. kCorrupt.
Status readColumnFrame(BytesView payload, FrameHeader& header, BytesView& records);

// As openFrame(), without the checksum: for an envelope that this process has just sealed, or has
// checked when it read it.
Result<SharedFrame> openOwnFrame(SharedBytes envelope);

}  // namespace foreshard
