#pragma once
// General-purpose compression: the plain length as a varint, then one LZ4 block. Pure.
#include "engine/common/base/bytes.h"

#include <optional>

namespace foreshard {

inline constexpr std::size_t kLz4InputMax = 0x7E000000;

// REQUIRES: at most kLz4InputMax bytes.
Bytes compressLz4(BytesView plain);
// Nothing: the bytes are invalid. Allocates at most 255 times their size.
std::optional<Bytes> expandLz4(BytesView compressed);

}  // namespace foreshard
