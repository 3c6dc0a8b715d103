#include "engine/query/pipeline/operators/table_digest.h"

#include "engine/common/wire/little_endian.h"
#include "engine/query/pipeline/operators/change_bucket.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/state/keyed_state.h"

#include <algorithm>

namespace foreshard::sql {

std::uint64_t hashOfCell(const RowBatch& rows, std::size_t row, std::size_t column)
{
    Bytes cell;
    packRow(rows, row, {&column, 1}, cell);
    return textHash(cell);
}

TableDigester::TableDigester(const SourceTable& table)
    : columns_(declaredColumns(table)),
      key_(table.primaryKey),
      hashed_(allColumns(columns_.size())),
      isInsertOnly_(table.rules && table.rules->isInsertOnly)
{
    std::erase_if(hashed_,
                  [&](std::size_t i) { return std::ranges::count(table.metadata, i) > 0; });
    if (key_.empty()) key_.swap(hashed_);
}

void TableDigester::add(const RowBatch& rows, std::size_t row, std::int64_t copies,
                        TableDigest& digest) const
{
    Bytes key;
    packRow(rows, row, key_, key);
    RowDigest& own = digest[key];
    own = {own.copies + copies};
    for (const std::size_t column : hashed_)
        appendNumber(own.hashes, hashOfCell(rows, row, column));
}

void TableDigester::addSnapshot(const RowBatch& changes, TableDigest& digest) const
{
    for (std::size_t row = 0; row < changes.size(); ++row) {
        const ChangeKind kind = changeAt(changes, row).kind;
        if (kind == ChangeKind::kTruncate) digest.clear();  // the snapshot begins again
        if (kind <= ChangeKind::kSnapshotRead) add(changes, row, 1, digest);
    }
}

void TableDigester::addState(const KeyedState& state, TableDigest& digest) const
{
    RowBatch one(columns_);
    state.forEach([&](BytesView key, const KeyStateView& value) {
        if (tagOfKey(key) != 0 || value.rest.empty()) return;
        if (isInsertOnly_) {
            digest[Bytes(key.substr(kKeyHeadBytes))] = digestOfInsertedRow(value.rest);
            return;
        }
        const TableRow row = TableRow::decode(value.rest);
        if (!row.isComplete() || row.copies <= 0) return;
        BytesView cells = row.cells;
        one.clear();
        unpackRow(cells, one.columns);
        add(one, 0, row.copies, digest);
    });
}

std::string TableDigester::keyText(BytesView key) const
{
    std::string text;
    for (const std::size_t i : key_) {
        Column cell{columns_[i].type};
        unpackRow(key, {&cell, 1});
        text.append(text.empty() ? "" : ", ").append(columns_[i].name) += '=';
        if (cell.isNullAt(0))
            text += "NULL";
        else
            appendValueText(text, Operand::of(cell), 0);
    }
    return text;
}

std::string TableDigester::differentColumns(const RowDigest& one, const RowDigest& other) const
{
    NumberReader first(one.hashes);
    NumberReader second(other.hashes);
    std::string names;
    for (const std::size_t i : hashed_)
        if (first.take<std::uint64_t>() != second.take<std::uint64_t>())
            names.append(names.empty() ? "" : ", ") += columns_[i].name;
    return names;
}

}  // namespace foreshard::sql
