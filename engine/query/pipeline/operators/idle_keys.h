#pragma once
// The state that implements Stage::ttlMs. See FORMAT.md.
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/state/entry_store.h"

namespace foreshard::sql {

inline constexpr std::uint8_t kExpiryTag = kReservedTags + 3;
inline constexpr std::uint8_t kExpiryQueueTag = kReservedTags + 4;  // and the next tag

// Adds a key with kExpiryTag to the queue of its slot.
void queueForExpiry(EntryStore& state, BytesView key, std::int64_t expiresMs);

}  // namespace foreshard::sql
