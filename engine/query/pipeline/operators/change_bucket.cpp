#include "engine/query/pipeline/operators/change_bucket.h"

#include "engine/common/wire/little_endian.h"
#include "engine/query/pipeline/operators/sorted_map.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/query/pipeline/steps/failed_rows.h"

#include <utility>

namespace foreshard::sql {
namespace {

constexpr std::uint8_t kTableRowTag = 0;
constexpr std::uint8_t kLiveKeysTag = 1;
constexpr std::uint8_t kDeletedKeysTag = 3;

constexpr unsigned kRowFromSnapshot = 1;
constexpr unsigned kRowHasSince = 2;
constexpr unsigned kRowHasNonFinite = 4;

std::int64_t visibleCopies(const TableRow& row)
{
    return row.isComplete() ? std::max<std::int64_t>(row.copies, 0) : 0;
}

Bytes sortableNumber(std::uint64_t number)
{
    Bytes bytes;
    appendNumber(bytes, __builtin_bswap64(number));
    return bytes;
}

}  // namespace

Bytes TableRow::encode() const
{
    constexpr std::size_t kFixedBytes = 61;
    Bytes out;
    out.reserve(kFixedBytes + missing.size() + cells.size());
    for (const std::int64_t number : {copies, at.lsn, at.committedUs, at.emittedUs, table, link})
        appendNumber(out, number);
    appendNumber(out, static_cast<std::uint8_t>((fromSnapshot ? kRowFromSnapshot : 0U)
                                                | (since != 0 ? kRowHasSince : 0U)
                                                | (nonFinite != 0 ? kRowHasNonFinite : 0U)));
    if (since != 0) appendNumber(out, since);
    if (nonFinite != 0) appendNumber(out, nonFinite);
    appendNumber(out, static_cast<std::uint32_t>(missing.size()));
    out.append(missing).append(cells);
    return out;
}

TableRow TableRow::decode(BytesView bytes)
{
    TableRow row;
    NumberReader in(bytes);
    for (std::int64_t* const number :
         {&row.copies, &row.at.lsn, &row.at.committedUs, &row.at.emittedUs, &row.table, &row.link})
        *number = in.take<std::int64_t>();
    const unsigned flags = in.take<std::uint8_t>();
    row.fromSnapshot = (flags & kRowFromSnapshot) != 0;
    if ((flags & kRowHasSince) != 0) row.since = in.take<std::int64_t>();
    if ((flags & kRowHasNonFinite) != 0) row.nonFinite = in.take<std::int64_t>();
    row.missing = in.takeBytes(in.take<std::uint32_t>());
    row.cells = in.rest();
    return row;
}

ChangeBucket::ChangeBucket(StageWork& work, std::uint32_t slot, std::int64_t bucket)
    : work_(work), slot_(slot), bucket_(bucket)
{
}

Bytes ChangeBucket::stateKey(std::uint8_t tag, BytesView rest) const
{
    Bytes key;
    beginKey(key, slot_, tag);
    appendNumber(key, static_cast<std::uint16_t>(bucket_));
    key += rest;
    return key;
}

TableRow& ChangeBucket::open(const Bytes& key)
{
    if (const auto found = byKey_.find(key); found != byKey_.end()) {
        found->second->origin = origin_;
        return found->second->row;
    }
    const Bytes stored = stateKey(kTableRowTag, key);
    KeyEntry& entry = work_.state.open(stored, keyHash(stored));
    open_.push_back({key, &entry, TableRow::decode(EntryStore::bytes(entry)), origin_});
    byKey_.emplace(open_.back().key, &open_.back());
    return open_.back().row;
}

std::vector<Bytes> ChangeBucket::keys() const
{
    std::vector<Bytes> all;
    const Bytes root = stateKey(kLiveKeysTag);
    SortedMap(work_.state, root, keyHash(root)).scan({}, [&](BytesView key, BytesView /*value*/) {
        if (!byKey_.contains(key)) all.emplace_back(key);
        return true;
    });
    for (const OpenRow& one : open_)
        if (one.row.copies != 0) all.push_back(one.key);
    return all;
}

Bytes ChangeBucket::noteKey(BucketNote kind, std::int64_t id) const
{
    Bytes key = stateKey(static_cast<std::uint8_t>(kind));
    appendNumber(key, id);
    return key;
}

Bytes ChangeBucket::note(BucketNote kind, std::int64_t id) const
{
    const Bytes key = noteKey(kind, id);
    const KeyEntry* const entry = work_.state.find(key, keyHash(key));
    return entry != nullptr ? Bytes(EntryStore::bytes(*entry)) : Bytes();
}

void ChangeBucket::setNote(BucketNote kind, std::int64_t id, BytesView value)
{
    const Bytes key = noteKey(kind, id);
    KeyEntry& entry = work_.state.open(key, keyHash(key));
    if (value.empty()) return work_.state.erase(entry);
    EntryStore::bytesToWrite(entry) = value;
}

Bytes ChangeBucket::takeNote(BucketNote kind, std::int64_t id)
{
    Bytes value = note(kind, id);
    if (!value.empty()) setNote(kind, id, {});
    return value;
}

void ChangeBucket::emitFault(const std::string& text)
{
    work_.values.tolerated.add(text);
    for (Column& column : work_.out.columns)
        column.appendNull();
    work_.out.columns.back().texts.back() = work_.values.keep(text);
    work_.out.endRow(false, origin_, slot_);
}

void ChangeBucket::emit(BytesView cells, std::int64_t copies)
{
    if (copies == 0) return;
    const BytesView kept = work_.values.keep(cells);
    const std::span<Column> columns = work_.out.columns;
    for (std::int64_t left = std::abs(copies); left > 0; --left) {
        BytesView packed = kept;
        unpackRow(packed, columns.first(columns.size() - 1));
        columns.back().appendNull();
        work_.out.endRow(copies < 0, origin_, slot_);
    }
}

void ChangeBucket::emitDifference(const TableRow& before, const TableRow& after)
{
    if (before.cells == after.cells)
        return emit(after.cells, visibleCopies(after) - visibleCopies(before));
    emit(before.cells, -visibleCopies(before));
    emit(after.cells, visibleCopies(after));
}

void ChangeBucket::reportNonFinite(const ChangeTable& table, const TableRow& row, bool retracts)
{
    if (row.nonFinite == 0 || !row.isComplete()) return;
    FS_CHECK(row.nonFinite > 0 && row.nonFinite <= row.copies);
    RowBatch one = work_.out.select({});
    one.columns.pop_back();
    BytesView packed = row.cells;
    unpackRow(packed, one.columns);
    Failure failure = failureOf("NaN or infinity in table " + table.name + ", in the row "
                                    + failedRowText(one, allColumns(one.columns.size()), 0),
                                SqlState::kOutOfRange, retracts);
    failure.slot = slot_;
    Failures& all = work_.values.failures;
    all.insert(all.end(), static_cast<std::size_t>(row.nonFinite), failure);
}

// The word of a deleted key's entry is its number in the queue.
void ChangeBucket::rememberDeleted(const Bytes& key, std::uint64_t deletedKeysMax)
{
    const Bytes root = stateKey(kDeletedKeysTag);
    SortedMap queue(work_.state, root, keyHash(root));
    std::uint64_t number = 1;
    queue.scanBack(std::nullopt, [&number](BytesView last, BytesView /*key*/) {
        number += __builtin_bswap64(loadNumber<std::uint64_t>(last.data()));
        return false;
    });
    queue.put(sortableNumber(number), key);
    EntryStore::setWord(*byKey_.at(key)->entry, static_cast<std::int64_t>(number));
    if (number <= deletedKeysMax) return;
    const Bytes oldest = sortableNumber(number - deletedKeysMax);
    const Bytes stored = stateKey(kTableRowTag, queue.find(oldest).value_or(""));
    queue.erase(oldest);
    KeyEntry* const entry = work_.state.find(stored, keyHash(stored));
    if (entry != nullptr && std::cmp_equal(EntryStore::word(*entry), number - deletedKeysMax))
        work_.state.erase(*entry);
}

void ChangeBucket::flush(const ChangeTable& table)
{
    const std::uint64_t deletedKeysMax = table.key.empty() ? 0 : table.deletedKeysMax;
    const Bytes root = stateKey(kLiveKeysTag);
    SortedMap live(work_.state, root, keyHash(root));
    std::vector<const OpenRow*> deleted;
    for (const OpenRow& one : open_) {
        origin_ = one.origin;
        const TableRow before = TableRow::decode(EntryStore::bytes(*one.entry));
        emitDifference(before, one.row);
        reportNonFinite(table, before, true);
        reportNonFinite(table, one.row, false);
        const bool exists = one.row.copies != 0;
        if (exists != (before.copies != 0)) exists ? live.put(one.key, "") : live.erase(one.key);
        if (!exists && (deletedKeysMax == 0 || one.row.cells.empty())) {
            work_.state.erase(*one.entry);
            continue;
        }
        // A swap also frees the memory of a large row that was deleted.
        one.row.encode().swap(EntryStore::bytesToWrite(*one.entry));
        EntryStore::setWord(*one.entry, 0);
        if (!exists) deleted.push_back(&one);
    }
    for (const OpenRow* const one : deleted)
        rememberDeleted(one->key, deletedKeysMax);
    byKey_.clear();
    open_.clear();
}

}  // namespace foreshard::sql
