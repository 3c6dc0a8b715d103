#include "engine/query/pipeline/stage/slot_queues.h"

#include "engine/query/pipeline/packed_row.h"

namespace foreshard::sql {
namespace {

constexpr std::size_t kQueuePageBytes = 64U << 10U;

// The word of a queue's head. Page numbers may wrap around.
struct QueuedPages {
    std::uint32_t last = 0;
    std::uint32_t first = 0;

    static QueuedPages of(const KeyEntry& head)
    {
        return std::bit_cast<QueuedPages>(EntryStore::word(head));
    }
    void writeTo(KeyEntry& head) const
    {
        EntryStore::setWord(head, std::bit_cast<std::int64_t>(*this));
    }
};

}  // namespace

SlotQueues::SlotQueues(EntryStore& state, std::uint8_t headTag, std::size_t frameBytes)
    : state_(state), headTag_(headTag), pageBytes_(std::min(kQueuePageBytes, frameBytes))
{
}

KeyEntry* SlotQueues::find(std::uint32_t slot)
{
    beginKey(key_, slot, headTag_);
    return state_.find(key_, keyHash(key_));
}

KeyEntry& SlotQueues::openHead(std::uint32_t slot)
{
    beginKey(key_, slot, headTag_);
    KeyEntry& head = state_.open(key_, keyHash(key_));
    if (EntryStore::timer(head) != kNoTime) state_.setAlwaysDue(head);
    return head;
}

KeyEntry& SlotQueues::openPage(std::uint32_t slot, std::uint32_t number)
{
    beginKey(key_, slot, static_cast<std::uint8_t>(headTag_ + 1));
    appendNumber(key_, number);
    return state_.open(key_, keyHash(key_));
}

Bytes& SlotQueues::back(std::uint32_t slot)
{
    KeyEntry& head = openHead(slot);
    auto pages = QueuedPages::of(head);
    Bytes& last = EntryStore::bytesToWrite(openPage(slot, pages.last));
    if (last.size() < pageBytes_) return last;
    ++pages.last;
    pages.writeTo(head);
    return EntryStore::bytesToWrite(openPage(slot, pages.last));
}

KeyEntry& SlotQueues::pushFront(std::uint32_t slot, Bytes page)
{
    const bool exists = find(slot) != nullptr;
    KeyEntry& head = openHead(slot);
    auto pages = QueuedPages::of(head);
    if (exists) --pages.first;
    pages.writeTo(head);
    EntryStore::bytesToWrite(openPage(slot, pages.first)) = std::move(page);
    return head;
}

BytesView SlotQueues::pop(KeyEntry& head, ValueContext& values)
{
    auto pages = QueuedPages::of(head);
    KeyEntry& page = openPage(slotOfPrefix(head.key()), pages.first);
    const BytesView rows = values.keep(EntryStore::bytes(page));
    state_.erase(page);
    if (pages.first++ == pages.last) {
        state_.erase(head);
    } else {
        state_.open(head);
        pages.writeTo(head);
    }
    return rows;
}

}  // namespace foreshard::sql
