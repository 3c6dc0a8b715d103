#pragma once
// One write batch of the buffer boxes, with its records in stream order.
#include "engine/archive/archive.h"
#include "engine/format/source_uri.h"

#include <span>

namespace foreshard {

// The file or source that a record is from.
struct RowOrigin {
    std::uint64_t number = 0;  // the same for all of its rows
    std::string name;          // empty: the stream has only one
    std::uint64_t lines = 0;   // that were read of it by the end of the batch
};

struct StoredBatch {
    std::vector<Frame> frames;  // own the bytes of the records
    std::vector<RecordView> records;

    const SourcePosition& after() const { return frames.back().header.sourceAfter; }
    RowOrigin originOf(const StreamSchema& schema, SourceKind kind, std::size_t source) const;
};

// Takes the frames of the first batch off `frames`. REQUIRES: they are from Archive::frames().
std::span<const FrameEntry> takeBatch(std::span<const FrameEntry>& frames);

Result<StoredBatch> readBatch(const Archive& archive, std::span<const FrameEntry> entries);

}  // namespace foreshard
