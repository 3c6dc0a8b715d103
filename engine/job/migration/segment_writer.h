#pragma once
// SegmentWriter writes a new journal (journal/FORMAT.md) synchronously, one whole segment at a
// time.
#include "engine/common/env/env.h"
#include "engine/storage/journal/segment_reader.h"

#include <cstdint>
#include <string>

namespace foreshard {

class SegmentWriter {
public:
    // `disk` and `random` outlive it. A `firstSegment` above 1 tells readers that retention has
    // removed the start of the journal.
    SegmentWriter(Disk& disk, Random& random, std::string directory,
                  std::uint64_t firstSegment = 1);

    // Adds whole envelopes, which stay together in one segment, and returns where they begin.
    Result<JournalPosition> append(BytesView envelopes);
    // Writes the last segment, also an empty one. `durableBatch`: see SegmentMark.
    Status finish(std::uint64_t durableBatch = 0);

private:
    void beginSegment();

    Disk& disk_;
    Random& random_;
    std::string directory_;
    SegmentHeader header_;
    Bytes segment_;
};

}  // namespace foreshard
