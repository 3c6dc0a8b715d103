#pragma once
// SlotQueues keeps rows in a shard's state, in one queue for each slot, so that they keep their
// order through checkpoints, splits and merges. The head of a queue is always due. See FORMAT.md.
#include "engine/query/pipeline/value_context.h"
#include "engine/query/state/entry_store.h"

namespace foreshard::sql {

class SlotQueues {
public:
    // Heads have the tag `headTag`, and pages the next one.
    SlotQueues(EntryStore& state, std::uint8_t headTag, std::size_t frameBytes);

    // Null: the slot's queue is empty.
    KeyEntry* find(std::uint32_t slot);
    // The bytes to which the slot's next row is appended.
    Bytes& back(std::uint32_t slot);
    // Puts a page before the others, and returns the opened head.
    KeyEntry& pushFront(std::uint32_t slot, Bytes page);
    // Removes the first page, and the head with the last one. The result lives in `values`.
    BytesView pop(KeyEntry& head, ValueContext& values);

private:
    KeyEntry& openHead(std::uint32_t slot);
    KeyEntry& openPage(std::uint32_t slot, std::uint32_t number);

    EntryStore& state_;
    std::uint8_t headTag_;
    std::size_t pageBytes_;
    Bytes key_;
};

}  // namespace foreshard::sql
