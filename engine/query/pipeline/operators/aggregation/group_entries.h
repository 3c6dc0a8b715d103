#pragma once
// GroupEntries is the state of the groups that one frame changes. It loads their accumulators into
// columns, and writes them back. An entry's word is 0 only if its group does not exist.
#include "engine/query/pipeline/operators/aggregation/call_columns.h"
#include "engine/query/pipeline/operators/aggregation/key_groups.h"
#include "engine/query/state/entry_store.h"

namespace foreshard::sql {

class GroupEntries {
public:
    // All arguments must outlive it.
    GroupEntries(const KeyGroups& groups, const Accumulators& empty, bool retracts,
                 EntryStore& state);

    // Adds partial rows (partial_groups.h), and their counts to the words.
    void mergePartials(const RowBatch& input);
    // Erases the groups whose word is not positive. Returns the entries of the others, or null.
    const std::vector<KeyEntry*>& store();

    CallColumns calls;
    std::vector<std::int64_t> words;

private:
    const KeyGroups& groups_;
    EntryStore& state_;
    std::vector<KeyEntry*> entries_;
};

}  // namespace foreshard::sql
