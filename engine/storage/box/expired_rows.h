#pragma once
// Deletes the rows of the stage frames in a sealed segment, and keeps its source records. An
// expired frame keeps its header and length, so positions and indexes stay valid, and compressing
// the segment frees the space. wire/FORMAT.md gives the bytes.
#include "engine/common/env/env.h"

namespace foreshard {

// Returns the segment's new content, or nothing if no stage frame in it has rows.
Result<Bytes> expireStageFrames(Disk& disk, const std::string& boxDirectory, std::uint64_t segment);

// The newest segment of a buffer box whose stage frames may have expired, or 0. An empty file
// records that number in its name.
Result<std::uint64_t> readExpiredThrough(Disk& disk, const std::string& boxDirectory);
Status writeExpiredThrough(Disk& disk, const std::string& boxDirectory, std::uint64_t segment);

}  // namespace foreshard
