#include "engine/query/pipeline/operators/aggregation/group_entries.h"

#include "engine/query/pipeline/operators/aggregation/partial_groups.h"

#include <algorithm>

namespace foreshard::sql {

GroupEntries::GroupEntries(const KeyGroups& groups, const Accumulators& empty, bool retracts,
                           EntryStore& state)
    : calls(empty, groups.size(), retracts),
      words(groups.size()),
      groups_(groups),
      state_(state),
      entries_(groups.size())
{
    std::vector<BytesView> stored(groups.size());
    for (std::size_t group = 0; group < stored.size(); ++group) {
        groups.prefetchAfter(group, state.table());
        KeyEntry* const entry = entries_[group] = state.find(groups.key(group), groups.hash(group));
        if (entry == nullptr) continue;
        state.open(*entry);
        words[group] = EntryStore::word(*entry);
        stored[group] = EntryStore::bytes(*entry);
    }
    calls.merge(std::move(stored), allRows(groups.size()));
}

void GroupEntries::mergePartials(const RowBatch& input)
{
    for (std::size_t row = 0; row < input.size(); ++row)
        words[groups_.groupOfRow()[row]] += rowsOfPartial(input, row);
    calls.merge(input.columns.back().texts, groups_.groupOfRow());
}

const std::vector<KeyEntry*>& GroupEntries::store()
{
    constexpr std::size_t kAhead = 8;
    const std::vector<std::size_t> sizes = calls.measure();
    std::vector<char*> places(sizes.size());
    ByteArena discarded;
    for (std::size_t group = 0; group < sizes.size(); ++group) {
        const std::size_t later = std::min(group + kAhead, sizes.size() - 1);
        if (entries_[later] == nullptr) state_.table().fetchPlace(groups_.hash(later));
        __builtin_prefetch(entries_[later], 1);
        KeyEntry*& entry = entries_[group];
        if (words[group] <= 0) {
            if (entry != nullptr) state_.erase(*std::exchange(entry, nullptr));
            places[group] = discarded.allocate(sizes[group]);
            continue;
        }
        if (entry == nullptr)
            entry = &state_.add(groups_.key(group), groups_.hash(group), sizes[group]);
        EntryStore::setWord(*entry, words[group]);
        places[group] = entry->resetRest(sizes[group]);
    }
    calls.write(std::move(places));
    return entries_;
}

}  // namespace foreshard::sql
