#pragma once
// The one hash of a key on its way through the edge: XXH3, 64 bits, seed 0. Its high 17 bits are
// the key's slot, and the key filter of a segment index probes with it, so it is part of the
// formats. A record's key is hashed once and the hash handed on. Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/ids.h"

#include <cstdint>

namespace foreshard {

std::uint64_t keyHash(BytesView key);
// XXH3 of any bytes, without regard to a slot prefix.
std::uint64_t textHash(BytesView text);

// The state keys of a pipeline begin with their slot, which replaces the high bits of their hash,
// so that all entries of one SQL key move together. The first byte, fe or ff, never occurs in a
// record's key, which is UTF-8.
inline constexpr std::size_t kSlotPrefixBytes = 3;
inline constexpr std::uint8_t kSlotPrefixMark = 0xFE;

inline void writeSlotPrefix(char* to, std::uint32_t slot)
{
    to[0] = static_cast<char>(kSlotPrefixMark | slot >> 16U);
    to[1] = static_cast<char>(slot >> 8U);
    to[2] = static_cast<char>(slot);
}
inline bool hasSlotPrefix(BytesView key)
{
    return key.size() > kSlotPrefixBytes && static_cast<std::uint8_t>(key[0]) >= kSlotPrefixMark;
}
// REQUIRES: hasSlotPrefix(key).
inline std::uint32_t slotOfPrefix(BytesView key)
{
    const auto byte = [key](std::size_t i) -> std::uint32_t {
        return static_cast<std::uint8_t>(key[i]);
    };
    return (byte(0) & 1U) << 16U | byte(1) << 8U | byte(2);
}
// keyHash() of a key whose textHash() is known.
inline std::uint64_t keyHashOf(BytesView key, std::uint64_t hash)
{
    if (!hasSlotPrefix(key)) return hash;
    return std::uint64_t{slotOfPrefix(key)} << (64 - kSlotBits) | hash >> kSlotBits;
}

constexpr std::uint32_t slotOfHash(std::uint64_t hash)
{
    return static_cast<std::uint32_t>(hash >> (64 - kSlotBits));
}

}  // namespace foreshard
