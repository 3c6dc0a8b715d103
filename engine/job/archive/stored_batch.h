#pragma once
// One write batch of the buffer boxes, with its records in stream order.
#include "engine/connectors/format/source_uri.h"
#include "engine/connectors/source/row_origins.h"
#include "engine/job/archive/archive.h"

#include <span>

namespace foreshard {

struct StoredBatch {
    std::vector<Frame> frames;  // own the bytes of the records
    std::vector<RecordView> records;

    const SourcePosition& after() const { return frames.back().header.sourceAfter; }
    RowOrigins origins(const StreamSchema& schema, SourceKind kind) const;
};

// Takes the frames of the first batch off `frames`. REQUIRES: they are in stream order.
std::span<const FrameEntry> takeBatch(std::span<const FrameEntry>& frames);

Result<StoredBatch> readBatch(const Archive& archive, std::span<const FrameEntry> entries);

}  // namespace foreshard
