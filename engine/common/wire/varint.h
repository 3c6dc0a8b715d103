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

// REQUIRES: room for ten bytes. Returns the end.
inline char* writeVarint(char* to, std::uint64_t number)
{
    for (; number >= kVarintMore; number >>= 7U)
        *to++ = static_cast<char>(number | kVarintMore);
    *to++ = static_cast<char>(number);
    return to;
}

// Moves the sign of a difference into the lowest bit, so that a small one has a short varint.
constexpr std::uint64_t foldSign(std::uint64_t step) { return (step << 1U) ^ (0 - (step >> 63U)); }
constexpr std::uint64_t unfoldSign(std::uint64_t code) { return (code >> 1U) ^ (0 - (code & 1U)); }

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
