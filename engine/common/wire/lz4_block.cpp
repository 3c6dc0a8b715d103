#include "engine/common/wire/lz4_block.h"

#include "engine/common/base/check.h"
#include "engine/common/base/made_bytes.h"
#include "engine/common/wire/varint.h"

#include <algorithm>
#include <climits>
#include <lz4.h>

namespace foreshard {

Bytes compressLz4(BytesView plain)
{
    FS_CHECK(plain.size() <= kLz4InputMax);
    Bytes length;
    appendVarint(length, plain.size());
    const int size = static_cast<int>(plain.size());
    const int room = LZ4_compressBound(size);
    return makeBytes(length.size() + static_cast<std::size_t>(room), [&](char* to) {
        to += length.copy(to, length.size());
        return length.size()
               + static_cast<std::size_t>(LZ4_compress_default(plain.data(), to, size, room));
    });
}

std::optional<Bytes> expandLz4(BytesView compressed)
{
    NumberReader in(compressed);
    const std::uint64_t size = takeVarint(in);
    const BytesView block = in.rest();
    if (!in.ok() || block.size() > INT_MAX
        || size > std::min(kLz4InputMax, block.size() * UINT8_MAX))
        return std::nullopt;
    Bytes plain(size, '\0');
    const int wanted = static_cast<int>(size);
    if (LZ4_decompress_safe(block.data(), plain.data(), static_cast<int>(block.size()), wanted)
        != wanted)
        return std::nullopt;
    return plain;
}

}  // namespace foreshard
