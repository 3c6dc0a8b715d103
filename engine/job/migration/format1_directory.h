#pragma once
// Reads a data directory of format 1 (FORMAT.md) as its own engine would on recovery: torn writes
// are ignored, and damage is an error. Changes nothing.
#include "engine/common/env/env.h"
#include "engine/common/model/assignment.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/rows/dead_letter.h"
#include "engine/common/model/rows/frame.h"
#include "engine/storage/checkpoint/manifest_core.h"
#include "engine/storage/journal/segment_reader.h"

#include <cstdint>
#include <map>
#include <vector>

namespace foreshard {

struct Format1Frame {
    ShardId shard;
    FrameNo n = 0;
    std::uint64_t batch = 0;
    std::uint32_t parts = 0;  // of its batch
    BoxId box;
    JournalPosition at;
    std::uint64_t bytes = 0;
};

// Views into the records of a frame.
struct Format1Record {
    Offset offset = 0;
    double value = 0;
    bool isData = false;  // not a header line or a rejected row
    BytesView key;
    BytesView raw;
    BytesView packed;  // the whole record; format 2 has the same layout
};

struct Format1Directory {
    DataDirectory path;
    StreamSchema schema = {};
    AssignmentState assignment = {};            // with the slots of format 2
    std::vector<AssignmentEntry> changes = {};  // likewise; only the most recent
    ManifestCore checkpoints = ManifestCore();
    std::map<Offset, DeadLetter> deadLetters = {};
    std::vector<Format1Frame> frames = {};  // by batch and shard, up to the last complete batch
    // Retention trims each box separately. No frame is missing from this batch on.
    std::uint64_t firstBatch = 1;
    bool hasSink = false;
    bool sealed = false;

    bool trimmed() const { return firstBatch > 1; }
};

// kCorrupt and kGap name the file.
Result<Format1Directory> readFormat1Directory(Disk& disk, const DataDirectory& path);

// `open` keeps the segment open for the next frame.
Result<Frame> readFormat1Frame(Disk& disk, const DataDirectory& path, const Format1Frame& frame,
                               OpenSegment& open);
Result<std::vector<Format1Record>> format1Records(const Frame& frame);

}  // namespace foreshard
