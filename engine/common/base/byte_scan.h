#pragma once
// Finds out whether a text needs escaping, sixteen bytes at a time.
#include "engine/common/base/bytes.h"

#include <array>
#include <cstdint>
#include <cstring>

namespace foreshard {

// Whether `text` has only printable ASCII characters, and none of `Excluded`.
template <char... Excluded>
bool isAsciiWithout(BytesView text)
{
    using Block = signed char __attribute__((vector_size(16)));
    const auto hits = [](auto bytes) {
        return (((bytes < 0x20) | (bytes == 0x7F)) | ... | (bytes == Excluded));
    };
    if (text.size() < sizeof(Block)) {
        int found = 0;
        for (const char byte : text)
            found |= hits(static_cast<signed char>(byte));
        return found == 0;
    }
    const auto blockAt = [text](std::size_t at) {
        Block block;
        std::memcpy(&block, text.data() + at, sizeof block);
        return block;
    };
    Block found = hits(blockAt(text.size() - sizeof(Block)));
    for (std::size_t at = 0; at + sizeof(Block) < text.size(); at += sizeof(Block))
        found |= hits(blockAt(at));
    std::array<std::uint64_t, 2> words{};
    std::memcpy(words.data(), &found, sizeof found);
    return (words[0] | words[1]) == 0;
}

}  // namespace foreshard
