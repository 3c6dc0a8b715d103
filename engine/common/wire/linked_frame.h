#pragma once
// The linked form of a stage frame: it refers to the texts that it shares with the source records
// of its batch, instead of repeating them. The source frames precede it in the same append, so a
// segment never depends on another. Only a buffer box stores this form; FORMAT.md gives the bytes.
// Pure.
#include "engine/common/base/byte_writer.h"
#include "engine/common/base/result.h"
#include "engine/common/model/rows/frame.h"

#include <functional>

namespace foreshard {

class FrameLinker {
public:
    // `size` bytes at `at` of the stage frame are those at `start` of the batch's record number
    // `record`. REQUIRES: they follow the bytes of the previous call.
    void link(std::size_t at, std::size_t size, std::uint64_t record, std::size_t start);
    // Takes Frame::records. Returns the linked form, or nothing if it saves less than a quarter.
    Bytes finish(BytesView plain);

private:
    ByteWriter links_;
    std::vector<std::pair<std::size_t, std::size_t>> literals_;  // start and size
    std::size_t end_ = 0;
    std::size_t linkedBytes_ = 0;
    std::uint64_t record_ = 0;
};

// The envelope of a result of FrameLinker. `plain` is the stage frame's envelope, and the batch's
// first source frame begins `distance` bytes before the new one.
Bytes sealLinkedFrame(Bytes linked, const FrameHeader& header, BytesView plain,
                      std::uint64_t distance);

// Keeps the source records of the last batch, which the next frame usually needs again.
class LinkedFrameReader {
public:
    using ReadAt = std::function<Result<Bytes>(std::uint64_t position, std::size_t length)>;

    // Takes the envelope at `position` of a segment. Returns it as it is unless it is linked, and
    // otherwise with its texts. kCorrupt.
    Result<Bytes> resolve(Bytes envelope, std::uint64_t position, const ReadAt& readAt);

private:
    Status readSource(std::uint64_t batch, std::uint64_t from, std::uint64_t end,
                      const ReadAt& readAt);

    std::uint64_t batch_ = 0;
    // Copies of the reader share the frames, into which the records point.
    std::vector<std::shared_ptr<const Bytes>> frames_;
    std::vector<BytesView> records_;
};

}  // namespace foreshard
