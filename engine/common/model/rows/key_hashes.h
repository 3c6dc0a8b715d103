#pragma once
// keyHash() of a whole column, without a call for each row. Pure.
#include "engine/common/model/rows/key_hash.h"
#include "engine/common/model/rows/sparse_column.h"

#include <span>
#include <vector>

namespace foreshard {

// Resizes `hashes` to `rows`.
void hashKeys(const SparseColumn<BytesView>& keys, std::size_t rows,
              std::vector<std::uint64_t>& hashes);
std::vector<std::uint64_t> keyHashes(std::span<const BytesView> keys);
// textHash() of each.
std::vector<std::uint64_t> textHashes(std::span<const BytesView> texts);

}  // namespace foreshard
