#pragma once
// What the marks (segment_format.h) in the open file of a journal have proven to the next reader.
// Knows no disk. Pure.
#include "engine/storage/journal/segment_format.h"

#include <cstdint>

namespace foreshard {

class SegmentTail {
public:
    // A file of this many bytes was opened or created; all of them are durable.
    void adopt(std::uint64_t salt, std::uint64_t bytes)
    {
        salt_ = salt;
        dataEnd_ = proven_ = bytes;
    }
    // The mark in front of an append that is written at `end`, when the file is durable up to
    // `durable`.
    SegmentMark mark(std::uint64_t end, std::uint64_t durable, std::uint64_t durableBatch)
    {
        proven_ = durable;
        return {end, durable, salt_, durableBatch};
    }
    // The newest append holds envelopes, up to `end`.
    void envelopesEnd(std::uint64_t end) { dataEnd_ = end; }

    std::uint64_t salt() const { return salt_; }
    // A mark in the file says of every envelope before it that it is durable.
    bool isProven() const { return proven_ >= dataEnd_; }

private:
    std::uint64_t salt_ = 0;
    std::uint64_t dataEnd_ = 0;  // behind the last envelope; a mark alone may follow
    std::uint64_t proven_ = 0;   // `durable` of the newest mark
};

}  // namespace foreshard
