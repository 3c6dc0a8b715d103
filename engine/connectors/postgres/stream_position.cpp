#include "engine/connectors/postgres/stream_position.h"

#include "engine/common/wire/little_endian.h"
#include "engine/connectors/source/source_cursors.h"

#include <algorithm>

namespace foreshard::cdc {
namespace {

constexpr std::uint8_t kCursorVersion = 2;
constexpr std::size_t kVersion1ChecksumBytes = 16;

template <class Position, class Copy, class Visit>
void visitProofs(Position& at, Copy& copy, Visit visit)
{
    visit(at.last.commit, at.last.timeMs, at.last.xid, at.floorMs, at.system, at.serverRun);
    visit(copy.oid, copy.table, copy.files, copy.knownOid, copy.copiedOid, copy.stored.shape,
          copy.stored.versions, copy.used.shape, copy.used.versions);
    for (auto& column : copy.columns)
        visit(column.name, column.number, column.place, column.isText);
}

}  // namespace

bool StreamPosition::isInTransaction() const
{
    const auto isAhead = [this](const TableCopy& copy) { return copy.lsn == 0 || copy.lsn > lsn; };
    return changes > 0 || std::ranges::any_of(copies, isAhead);
}

// The job's stages order events by LSN and time. A restored database repeats LSNs, and another
// server's clock may be slow.
void StreamPosition::restart()
{
    constexpr std::int64_t kCommitDisorderMs = 1000;
    if (lsn != 0) floorMs = std::max(floorMs, last.timeMs) + kCommitDisorderMs;
    lsn = 0;
    last = {};
    for (TableCopy& copy : copies)
        copy.lsn = 0;
}

Bytes StreamPosition::cursorOf(std::size_t table) const
{
    const TableCopy& copy = copies.at(table);
    Bytes out(isInTransaction() ? kInTransactionMagic : kAtCommitMagic);
    const auto write = [&out](auto... numbers) { (appendNumber(out, numbers), ...); };
    write(kCursorVersion, lsn, changes, copy.lsn);
    write(static_cast<std::uint16_t>(copy.columns.size()));
    visitProofs(*this, copy, write);
    return out + slot;
}

Status StreamPosition::addTable(BytesView cursor)
{
    TableCopy& copy = copies.emplace_back();
    copy.isUnread = cursor.empty();
    if (cursor.empty()) return {};
    NumberReader in(cursor);
    const auto read = [&in]<class... Number>(Number&... numbers) {
        ((numbers = in.take<Number>()), ...);
    };
    const BytesView magic = in.takeBytes(kAtCommitMagic.size());
    const auto version = in.take<std::uint8_t>();
    read(lsn, changes, copy.lsn);
    if (version == 1) {
        in.takeBytes(kVersion1ChecksumBytes);
    } else {
        copy.columns.resize(in.take<std::uint16_t>());
        visitProofs(*this, copy, read);
    }
    slot = in.rest();
    if ((magic == kAtCommitMagic || magic == kInTransactionMagic) && version >= 1
        && version <= kCursorVersion && in.ok() && !slot.empty())
        return {};
    return Error{Errc::kCorrupt,
                 "the stored position in the WAL is unreadable: it is damaged, or from a newer "
                 "release: use that release, or restore the data directory from a backup"};
}

}  // namespace foreshard::cdc
