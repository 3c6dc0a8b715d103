#include "engine/connectors/postgres/stream_position.h"

#include "engine/common/wire/little_endian.h"
#include "engine/connectors/source/source_cursors.h"

#include <algorithm>

namespace foreshard::cdc {
namespace {

constexpr std::uint8_t kCursorVersion = 1;

}  // namespace

bool StreamPosition::isInTransaction() const
{
    const auto isAhead = [this](const TableCopy& copy) { return copy.lsn == 0 || copy.lsn > lsn; };
    return changes > 0 || std::ranges::any_of(copies, isAhead);
}

Bytes StreamPosition::cursorOf(std::size_t table) const
{
    const TableCopy& copy = copies.at(table);
    Bytes out(isInTransaction() ? kInTransactionMagic : kAtCommitMagic);
    appendNumber(out, kCursorVersion);
    for (const std::uint64_t number : {lsn, changes, copy.lsn})
        appendNumber(out, number);
    for (const auto number :
         {copy.allColumns, copy.usedColumns, copy.partitions, copy.lastPartition})
        appendNumber(out, number);
    return out + slot;
}

Status StreamPosition::addTable(BytesView cursor)
{
    TableCopy& copy = copies.emplace_back();
    if (cursor.empty()) return {};
    NumberReader in(cursor);
    const BytesView magic = in.takeBytes(kAtCommitMagic.size());
    const auto version = in.take<std::uint8_t>();
    for (std::uint64_t* const number : {&lsn, &changes, &copy.lsn})
        *number = in.take<std::uint64_t>();
    for (auto* const number :
         {&copy.allColumns, &copy.usedColumns, &copy.partitions, &copy.lastPartition})
        *number = in.take<std::uint32_t>();
    slot = in.rest();
    if ((magic == kAtCommitMagic || magic == kInTransactionMagic) && version == kCursorVersion
        && in.ok() && !slot.empty())
        return {};
    return Error{Errc::kCorrupt,
                 "the stored position in the WAL is unreadable: it is damaged, or from a newer "
                 "release: use that release, or restore the data directory from a backup"};
}

}  // namespace foreshard::cdc
