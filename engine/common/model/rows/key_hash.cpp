#include "engine/common/model/rows/key_hash.h"

#define XXH_INLINE_ALL  // libpg_query exports its own copy, which the linker might choose
#include <xxhash.h>

namespace foreshard {

std::uint64_t textHash(BytesView text) { return XXH3_64bits(text.data(), text.size()); }

std::uint64_t keyHash(BytesView key) { return keyHashOf(key, XXH3_64bits(key.data(), key.size())); }

}  // namespace foreshard
