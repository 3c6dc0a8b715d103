#include "engine/query/pipeline/stage/overflow_queue.h"

#include "engine/query/pipeline/stage/stage_tags.h"

namespace foreshard::sql {
namespace {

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

OverflowQueue::OverflowQueue(EntryStore& state, std::size_t frameBytes)
    : state_(state), queues_(state, kOverflowHeadTag, frameBytes), frameBytes_(frameBytes)
{
}

void OverflowQueue::exchange(RowBatch& rows, ValueContext& values)
{
    push(rows, 0);
    rows.clear();
    popFrame(rows, values);
}

std::size_t OverflowQueue::popFrame(RowBatch& out, ValueContext& values)
{
    std::size_t bytes = 0;
    while (bytes < frameBytes_) {
        const KeyEntry* const head = state_.nextDue(kNoTime);
        if (head == nullptr) break;
        bytes += popPage(slotOfPrefix(head->key()), out, values);
    }
    return bytes;
}

void OverflowQueue::limit(RowBatch& rows, std::size_t usedBytes)
{
    if (frameBytes_ == SIZE_MAX || usedBytes + queuedBytes(rows, 0, rows.size()) <= frameBytes_)
        return;
    std::size_t kept = 0;
    for (; usedBytes < frameBytes_; ++kept)
        usedBytes += queuedBytes(rows, kept, kept + 1);
    push(rows, kept);
    rows = rows.select(allRows(kept));
}

void OverflowQueue::push(const RowBatch& rows, std::size_t first)
{
    const ColumnList columns = allColumns(rows.columns.size());
    for (std::size_t row = first; row < rows.size(); ++row) {
        Bytes& page = queues_.back(rows.slots[row]);
        appendNumber(page, rows.origins[row]);
        appendNumber(page, rows.retracts[row]);
        packRow(rows, row, columns, page);
    }
}

std::size_t OverflowQueue::popPage(std::uint32_t slot, RowBatch& out, ValueContext& values)
{
    KeyEntry* const head = queues_.find(slot);
    if (head == nullptr) return 0;
    const BytesView all = queues_.pop(*head, values);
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
