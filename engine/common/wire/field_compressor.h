#pragma once
// Compresses delimited text into the LZ4 block format. LZ4's own compressor looks for a match at
// every byte; this one looks only where a long field or part of a path begins, which is where CSV
// and JSON rows repeat most. That takes a quarter to a half of the processor time. Pure.
#include "engine/common/base/bytes.h"

#include <cstddef>
#include <span>

namespace foreshard {

// Returns the size of the block, or 0 if it does not fit into `room` with some bytes to spare.
// REQUIRES: `input` is shorter than 4 GiB.
std::size_t compressFields(BytesView input, std::span<char> room);

}  // namespace foreshard
