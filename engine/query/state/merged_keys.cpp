#include "engine/query/state/keyed_state.h"

#include <algorithm>
#include <cstring>

namespace foreshard {

MergedKeys::MergedKeys(const KeyedOperator& keyed, const std::vector<const KeyedState*>& shards)
{
    std::size_t keys = 0;
    for (const KeyedState* shard : shards)
        keys += shard->keys();
    std::vector<Row> all;
    all.reserve(keys);
    for (const KeyedState* shard : shards) {
        shard->forEach([&all](BytesView key, const KeyStateView& state) {
            all.push_back({key, state});
        });
    }
    // Comparing the first eight bytes saves most cache misses. Stable: a key's shards are merged
    // in their order.
    std::vector<std::pair<std::uint64_t, const Row*>> order;
    order.reserve(all.size());
    for (const Row& row : all) {
        std::uint64_t prefix = 0;
        row.key.copy(reinterpret_cast<char*>(&prefix), sizeof prefix);
        order.emplace_back(__builtin_bswap64(prefix), &row);
    }
    std::stable_sort(order.begin(), order.end(), [](const auto& a, const auto& b) {
        return a.first != b.first ? a.first < b.first : a.second->key < b.second->key;
    });
    rows_.reserve(all.size());
    for (const auto& [prefix, sorted] : order) {
        const Row& row = *sorted;
        const bool again = !rows_.empty() && rows_.back().key == row.key;
        if (!again) {
            rows_.push_back(row);
            continue;
        }
        Row& merged = rows_.back();
        const bool begun = !sums_.empty() && sums_.back().fixed.get() == merged.state.fixed;
        if (!begun) {
            const std::size_t bytes = keyed.initial().size();
            Sum& sum = sums_.emplace_back();
            sum.fixed.reset(new char[bytes]);
            std::memcpy(sum.fixed.get(), merged.state.fixed, bytes);
            if (!merged.state.rest.empty()) sum.rest = std::make_unique<Bytes>(merged.state.rest);
        }
        Sum& sum = sums_.back();
        const KeyState state(sum.fixed.get(), sum.rest);
        keyed.merge(state, row.state);
        merged.state = state.view();
    }
}

}  // namespace foreshard
