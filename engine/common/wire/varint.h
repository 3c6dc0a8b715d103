#pragma once
// Unsigned LEB128 numbers in byte strings.
#include "engine/common/wire/little_endian.h"

namespace foreshard {

inline constexpr std::uint64_t kVarintMore = 0x80;

inline void appendVarint(Bytes& out, std::uint64_t number)
{
    for (; number >= kVarintMore; number >>= 7U)
        out.push_back(static_cast<char>(number | kVarintMore));
    out.push_back(static_cast<char>(number));
}

inline std::uint64_t takeVarint(NumberReader& reader)
{
    std::uint64_t number = 0;
    for (unsigned shift = 0; shift < 64; shift += 7) {
        const std::uint64_t byte = reader.take<std::uint8_t>();
        number |= (byte % kVarintMore) << shift;
        if (byte < kVarintMore) break;
    }
    return number;
}

}  // namespace foreshard
