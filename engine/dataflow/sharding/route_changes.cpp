#include "engine/dataflow/sharding/route_changes.h"

#include <algorithm>

namespace foreshard {

bool applyRoutes(const RouteTable& update, RouteTable& table)
{
    if (update.version <= table.version || update.base > table.version) return false;
    if (update.base == 0) {
        table = update;
        return true;
    }
    table.version = update.version;
    table.routing = update.routing;
    std::vector<ShardAssignment>& shards = table.shards;
    for (const ShardAssignment& shard : update.shards) {
        const auto at = std::ranges::lower_bound(shards, shard.shard, {}, &ShardAssignment::shard);
        if (at != shards.end() && at->shard == shard.shard)
            *at = shard;
        else
            shards.insert(at, shard);
    }
    std::erase_if(shards, [&update](const ShardAssignment& shard) {
        return std::ranges::binary_search(update.removed, shard.shard);
    });
    return true;
}

}  // namespace foreshard
