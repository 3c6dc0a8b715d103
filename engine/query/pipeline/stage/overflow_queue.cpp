#include "engine/query/pipeline/stage/overflow_queue.h"

#include "engine/query/pipeline/stage/stage_tags.h"

namespace foreshard::sql {
namespace {

constexpr std::size_t kOverflowPageBytes = 64U << 10U;

// The word of a queue's head. Page numbers may wrap around.
struct QueuedPages {
    std::uint32_t last = 0;
    std::uint32_t first = 0;
};

// Of the rows [first, end), as a page holds them.
std::size_t queuedBytes(const RowBatch& rows, std::size_t first, std::size_t end)
{
    std::size_t perRow = sizeof(std::uint64_t) + 1;
    std::size_t texts = 0;
    for (const Column& column : rows.columns) {
        perRow += column.type.isText() ? sizeof(std::uint32_t) : sizeof(std::int64_t);
        if (!column.type.isText()) continue;
        for (std::size_t row = first; row < end; ++row)
            texts += column.texts[row].size();
    }
    return perRow * (end - first) + texts;
}

}  // namespace

void OverflowQueue::limit(RowBatch& rows, ValueContext& values)
{
    if (!empty()) {
        push(rows, 0);
        rows.clear();
        for (std::size_t bytes = 0; bytes < frameBytes_ && !empty();)
            bytes += popPage(*state_.nextDue(kNoTime), rows, values);
        return;
    }
    if (frameBytes_ == SIZE_MAX || queuedBytes(rows, 0, rows.size()) <= frameBytes_) return;
    std::size_t kept = 0;
    for (std::size_t bytes = 0; bytes < frameBytes_; ++kept)
        bytes += queuedBytes(rows, kept, kept + 1);
    push(rows, kept);
    rows = rows.select(allRows(kept));
}

void OverflowQueue::push(const RowBatch& rows, std::size_t first)
{
    const ColumnList columns = allColumns(rows.columns.size());
    for (std::size_t row = first; row < rows.size(); ++row) {
        Bytes& page = pageToWrite(rows.slots[row]);
        appendNumber(page, rows.origins[row]);
        appendNumber(page, rows.retracts[row]);
        packRow(rows, row, columns, page);
    }
}

Bytes& OverflowQueue::pageToWrite(std::uint32_t slot)
{
    beginKey(key_, slot, kOverflowHeadTag);
    KeyEntry& head = state_.open(key_, keyHash(key_));
    if (EntryStore::timer(head) != kNoTime) state_.setAlwaysDue(head);
    auto pages = std::bit_cast<QueuedPages>(EntryStore::word(head));
    Bytes& last = EntryStore::bytesToWrite(openPage(slot, pages.last));
    if (last.size() < std::min(kOverflowPageBytes, frameBytes_)) return last;
    ++pages.last;
    EntryStore::setWord(head, std::bit_cast<std::int64_t>(pages));
    return EntryStore::bytesToWrite(openPage(slot, pages.last));
}

KeyEntry& OverflowQueue::openPage(std::uint32_t slot, std::uint32_t number)
{
    beginKey(key_, slot, kOverflowPageTag);
    appendNumber(key_, number);
    return state_.open(key_, keyHash(key_));
}

std::size_t OverflowQueue::popPage(KeyEntry& head, RowBatch& out, ValueContext& values)
{
    const std::uint32_t slot = slotOfPrefix(head.key());
    auto pages = std::bit_cast<QueuedPages>(EntryStore::word(head));
    KeyEntry& page = openPage(slot, pages.first);
    const BytesView all = values.keep(EntryStore::bytes(page));
    state_.erase(page);
    if (pages.first++ == pages.last) {
        state_.erase(head);
    } else {
        state_.open(head);
        EntryStore::setWord(head, std::bit_cast<std::int64_t>(pages));
    }
    for (BytesView rest = all; !rest.empty();) {
        NumberReader reader(rest);
        const auto origin = reader.take<std::uint64_t>();
        const bool retraction = reader.take<std::uint8_t>() != 0;
        rest = reader.rest();
        unpackRow(rest, out.columns);
        out.endRow(retraction, origin, slot);
    }
    return all.size();
}

}  // namespace foreshard::sql
