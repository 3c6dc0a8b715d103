#include "engine/query/pipeline/stage/expiry_queues.h"

#include "engine/query/pipeline/operators/idle_keys.h"
#include "engine/query/pipeline/stage/entry_layout.h"
#include "engine/query/state/keyed_state.h"

namespace foreshard::sql {

PackedQueues packExpiryQueues(std::span<const std::pair<Bytes, std::int64_t>> expiries)
{
    const EntryLayout layout;
    KeyedState queues(layout);
    {
        EntryStore store(queues);
        for (const auto& [key, expiresMs] : expiries)
            queueForExpiry(store, key, expiresMs);
    }
    return {queues.packFull(), queues.keys()};
}

}  // namespace foreshard::sql
