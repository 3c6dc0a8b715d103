#pragma once
// EdgeShardReport::hottestKey has so many bytes at most: one that is as long may be the beginning
// of a longer key, and names none.
#include <cstddef>

namespace foreshard {

inline constexpr std::size_t kHottestKeyBytesMax = 64;

}  // namespace foreshard
