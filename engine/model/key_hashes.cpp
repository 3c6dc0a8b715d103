#include "engine/model/key_hashes.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

namespace foreshard {

void hashKeys(const SparseColumn<BytesView>& keys, std::size_t rows,
              std::vector<std::uint64_t>& hashes)
{
    hashes.resize(rows);
    std::uint64_t* const to = hashes.data();
    for (std::size_t row = 0; row < rows; ++row) {
        const BytesView key = keys[row];
        to[row] = XXH3_64bits(key.data(), key.size());
    }
}

}  // namespace foreshard
