#pragma once
// Copies and compares byte strings that are usually short, without a call into the C library.
#include "engine/common/base/bytes.h"

#include <cstring>

namespace foreshard {

// Returns the end of the copy.
[[gnu::always_inline]] inline char* copyShort(char* to, BytesView from)
{
    const std::size_t size = from.size();
    const char* const bytes = from.data();
    if (size > 32) {
        std::memcpy(to, bytes, size);
    } else if (size > 16) {
        std::memcpy(to, bytes, 16);
        std::memcpy(to + size - 16, bytes + size - 16, 16);
    } else if (size >= 8) {
        std::memcpy(to, bytes, 8);
        std::memcpy(to + size - 8, bytes + size - 8, 8);
    } else if (size >= 4) {
        std::memcpy(to, bytes, 4);
        std::memcpy(to + size - 4, bytes + size - 4, 4);
    } else if (size > 0) {
        to[0] = bytes[0];
        to[size / 2] = bytes[size / 2];
        to[size - 1] = bytes[size - 1];
    }
    return to + size;
}

[[gnu::always_inline]] inline bool equalShort(BytesView a, BytesView b)
{
    const std::size_t size = a.size();
    if (size != b.size()) return false;
    const auto same = [a, b](std::size_t at, std::size_t bytes) {
        return std::memcmp(a.data() + at, b.data() + at, bytes) == 0;
    };
    if (size > 32) return same(0, size);
    if (size > 16) return same(0, 16) && same(size - 16, 16);
    if (size >= 8) return same(0, 8) && same(size - 8, 8);
    if (size >= 4) return same(0, 4) && same(size - 4, 4);
    return size == 0 || (same(0, 1) && same(size / 2, 1) && same(size - 1, 1));
}

}  // namespace foreshard
