#pragma once
// Builds the queues of Stage::ttlMs for keys that have moved to other slots.
#include "engine/common/base/bytes.h"

#include <cstdint>
#include <span>
#include <utility>

namespace foreshard::sql {

struct PackedQueues {
    Bytes state;  // a full pack
    std::uint64_t keys = 0;
};

// `expiries`: keys with kExpiryTag, and when they expire.
PackedQueues packExpiryQueues(std::span<const std::pair<Bytes, std::int64_t>> expiries);

}  // namespace foreshard::sql
