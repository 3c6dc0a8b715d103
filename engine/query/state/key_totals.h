#pragma once
// The number and size of some keys of a shard. Pure.
#include "engine/query/state/keyed_operator.h"

namespace foreshard {

struct KeyTotals {
    std::uint64_t keys = 0;
    std::uint64_t bytes = 0;                 // of the keys and the variable parts of their states
    std::vector<OperatorFigures> open = {};  // by member of an OperatorSet

    // Both add, or else subtract.
    void count(const KeyedOperator& keyed, BytesView key, const KeyStateView& state, bool adds)
    {
        add({1, key.size() + state.rest.size()}, adds);
        if (!open.empty()) keyed.measure(state, adds, open);
    }
    void add(const KeyTotals& other, bool adds)
    {
        keys += adds ? other.keys : -other.keys;
        bytes += adds ? other.bytes : -other.bytes;
        for (std::size_t i = 0; i < other.open.size(); ++i) {
            open[i].open += adds ? other.open[i].open : -other.open[i].open;
            open[i].bytes += adds ? other.open[i].bytes : -other.open[i].bytes;
        }
    }
};

}  // namespace foreshard
