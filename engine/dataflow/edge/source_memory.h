#pragma once
// SourceMemory keeps, in a data directory, what is known of the source in front of the position
// that the boxes have: `source.prefix` of a pipe, `source.fingerprint` of both (FORMAT.md). It
// may know more than became durable in the boxes, or, after a kill, less; it is saved ever more
// rarely as it grows. For one thread at a time.
#include "engine/storage/box/box_store.h"
#include "engine/common/env/env.h"
#include "engine/connectors/format/parsed_batch.h"
#include "engine/common/model/data_directory.h"
#include "engine/connectors/source/source.h"

#include <cstdint>
#include <string>

namespace foreshard {

class SourceMemory {
public:
    SourceMemory(Disk& disk, DataDirectory dataDirectory);

    // What an earlier run left, for openSource(). kCorrupt: it is damaged.
    Status load(BoxStore& boxes, std::uint64_t recordBytesMax);
    StoredStream& stored() { return stored_; }
    // Adds `batch`, which begins at byte `from` of the stream, and sets the hash of its position.
    // To be called once, before the batch is written. A fingerprint that finds no room on the disk
    // is saved with a later batch.
    Status take(Source::Batch& batch, std::uint64_t from, const Source& source);
    // Saves the fingerprint of everything taken so far.
    Status save();

private:
    Status growPrefix(const ParsedBatch& parsed, std::uint64_t from);
    Status loadLastBatch(BoxStore& boxes, std::uint64_t recordBytesMax);

    Disk& disk_;
    std::string prefixPath_;
    std::string fingerprintPath_;
    StoredStream stored_;
    std::uint64_t saved_ = 0;  // bytes that the saved fingerprint knows
    std::uint64_t saveAt_ = 0;
};

}  // namespace foreshard
