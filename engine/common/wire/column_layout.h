#pragma once
// Constants that the encoder and the decoder of format 3 records share; see FORMAT.md.
#include <cstdint>

namespace foreshard::column_layout {

// Format 2 has an offset here, and no offset is that large.
inline constexpr std::uint64_t kMagic = 0xFF00'334C'4F43'5346;  // "FSCOL3", 00, FF

// The first byte of an integer column: its width in bytes, and these.
inline constexpr std::uint8_t kWidthBits = 0x0F;
inline constexpr std::uint8_t kHasAbsent = 0x10;  // the code 0 stands for the absent value
inline constexpr std::uint8_t kAllDefault = 0xFF;

// The place of a text, when it is not a position in its row's raw bytes.
inline constexpr std::int64_t kNullPlace = -2;
inline constexpr std::int64_t kHeapPlace = -1;

}  // namespace foreshard::column_layout
