#include "engine/common/model/rows/key_hashes.h"

#include "engine/common/model/rows/key_hash.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

namespace foreshard {
namespace {

constexpr std::size_t kRowsAhead = 24;  // whose texts are prefetched

}  // namespace

[[gnu::flatten]] void hashKeys(const SparseColumn<BytesView>& keys, std::size_t rows,
                               std::vector<std::uint64_t>& hashes)
{
    hashes.resize(rows);
    std::uint64_t* const to = hashes.data();
    keys.withReader(rows, [=](auto keyOf) {
        for (std::size_t row = 0; row < rows; ++row) {
            if (row + kRowsAhead < rows) __builtin_prefetch(keyOf(row + kRowsAhead).data());
            const BytesView key = keyOf(row);
            to[row] = keyHashOf(key, XXH3_64bits(key.data(), key.size()));
        }
    });
}

[[gnu::flatten]] std::vector<std::uint64_t> textHashes(std::span<const BytesView> texts)
{
    std::vector<std::uint64_t> hashes(texts.size());
    std::uint64_t* to = hashes.data();
    for (; !texts.empty(); texts = texts.subspan(1)) {
        if (texts.size() > kRowsAhead) __builtin_prefetch(texts[kRowsAhead].data());
        *to++ = XXH3_64bits(texts.front().data(), texts.front().size());
    }
    return hashes;
}

std::vector<std::uint64_t> keyHashes(std::span<const BytesView> keys)
{
    std::vector<std::uint64_t> hashes = textHashes(keys);
    for (std::size_t i = 0; i < keys.size(); ++i)
        hashes[i] = keyHashOf(keys[i], hashes[i]);
    return hashes;
}

}  // namespace foreshard
