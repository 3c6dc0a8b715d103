#pragma once
// The envelope of a format 3 frame. Its header follows its records, so a worker can encode and
// checksum the records before the edge has numbered the frame. FORMAT.md gives the bytes. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/rows/frame.h"

#include <cstdint>
#include <functional>

namespace foreshard {

// An envelope that has its records and still lacks its header.
class UnsealedFrame {
public:
    UnsealedFrame() = default;
    // `write` fills `recordBytes` bytes as ColumnEncoder::write() does.
    UnsealedFrame(std::size_t recordBytes, const std::function<void(char* to)>& write);

    bool empty() const { return plain_.bytes.empty(); }
    BytesView records() const;
    // Of the records, without stream time floor and watermark. Takes constant time.
    std::uint32_t checksum() const;
    // Adds a compressed form of the frame, unless that would save less than an eighth: false.
    bool compress();
    // No record's stream time is earlier than this.
    void setStreamTimeFloor(std::int64_t ms);
    // REQUIRES: this is a stage frame.
    void setWatermark(std::int64_t ms);
    // Takes constant time, unless the header has a cursor or stage progress. Empties this object.
    Bytes seal(const FrameHeader& header);
    // The same for the compressed form; returns nothing if there is none.
    Bytes sealCompressed(const FrameHeader& header);

private:
    // The body is followed by room for the header. Its last 8 bytes are the stream time floor,
    // which in a stage frame follows the watermark.
    struct Envelope {
        Envelope() = default;
        Envelope(std::uint16_t wireType, std::size_t size,
                 const std::function<void(char* to)>& write);
        char* floor();
        Bytes seal(const FrameHeader& header);

        Bytes bytes;
        std::size_t bodyBytes = 0;
        std::uint32_t crc = 0;  // of everything before the last 16 bytes of the body
        std::uint16_t type = 0;
    };

    Envelope plain_;
    Envelope compressed_;
};

// Reads the payload of such an envelope; `records` point into it. kCorrupt.
Status readColumnFrame(BytesView payload, FrameHeader& header, BytesView& records);

// The same for a compressed frame. `records` may be null: then only the header is decoded.
Status readCompressedFrame(BytesView payload, FrameHeader& header, Bytes* records);

// The envelope as nodes receive it: a compressed frame is expanded, any other is returned as it is.
// REQUIRES: its checksum was verified.
Result<Bytes> expandFrame(Bytes envelope);

// As openFrame(), without the checksum: for an envelope that this process has just sealed, or has
// checked when it read it.
Result<SharedFrame> openOwnFrame(SharedBytes envelope);

}  // namespace foreshard
