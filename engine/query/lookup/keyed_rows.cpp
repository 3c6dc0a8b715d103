#include "engine/query/lookup/keyed_rows.h"

#include "engine/connectors/format/readable.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/pipeline/scalar/value_text.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

// Returns the bytes copied.
std::size_t keepTexts(Column& column, ValueContext& context)
{
    std::size_t bytes = 0;
    for (BytesView& text : column.texts) {
        if (!isNull(text)) text = context.keep(text);
        bytes += text.size();
    }
    return bytes;
}

}  // namespace

void appendLookupRow(RowBatch& rows, const LookupStep& step, std::span<const BytesView> texts,
                     ValueContext& context, const CellReader* cells)
{
    for (std::size_t i = 0; i < texts.size(); ++i) {
        Column& column = rows.columns[i];
        const auto fits = [&] { return fitWrittenValue(column, rows.size(), texts[i]); };
        if (cells != nullptr && (column.type.isNumber() || column.type.isTemporal())) {
            if (cells->append(texts[i], context.texts, column) && fits()) continue;
        } else if (!isNull(texts[i]) && appendParsedValue(column, texts[i], context)) {
            if (fits()) continue;
        } else {
            column.appendNull();
        }
        if (texts[i].empty()) continue;
        context.errors.add(step.table + "." + step.columns[i].name + ": '" + readable(texts[i], 60)
                           + "' is not a valid " + declaredTypeText(column.type));
    }
    rows.origins.push_back(0);
}

RowBatch lookupKeysOf(const RowBatch& rows, const ColumnList& key)
{
    RowBatch keys;
    keys.origins = rows.origins;
    for (const std::size_t i : key)
        keys.columns.push_back(rows.columns[i]);
    return keys;
}

void KeyedRows::clear()
{
    rows_.clear();
    owner_ = {};
    textBytes_ = 0;
    hashes_.clear();
    newest_ = {kEnd};
    older_.clear();
}

void KeyedRows::add(const RowBatch& from, RowList rows)
{
    RowBatch added = from.select(rows);
    for (Column& column : added.columns)
        textBytes_ += keepTexts(column, owner_);
    rows_.append(added, allRows(added.size()));
    std::ranges::copy(hashRows(added, key_), std::back_inserter(hashes_));
    if (2 * size() > newest_.size()) {
        newest_.assign(std::bit_ceil(4 * size()), kEnd);
        older_.clear();
    }
    for (auto row = static_cast<std::uint32_t>(older_.size()); row < size(); ++row) {
        const bool keyless = std::ranges::any_of(
            key_, [&](std::size_t i) { return rows_.columns[i].isNullAt(row); });
        older_.push_back(
            keyless ? kEnd : std::exchange(newest_[hashes_[row] & (newest_.size() - 1)], row));
    }
}

bool KeyedRows::hasKey(std::size_t row, const RowBatch& keys, std::size_t keyRow) const
{
    for (std::size_t i = 0; i < key_.size(); ++i) {
        const Column& own = rows_.columns[key_[i]];
        const Column& wanted = keys.columns[i];
        const bool equal = own.type.isText() ? own.texts[row] == wanted.texts[keyRow]
                                                   && !isNull(wanted.texts[keyRow])
                                             : own.cells[row] == wanted.cells[keyRow];
        if (!equal) return false;
    }
    return true;
}

KeyedRows::Pairs KeyedRows::match(const RowBatch& keys, std::size_t pairsMax) const
{
    std::vector<std::uint64_t> firsts = hashRows(keys, allColumns(key_.size()));
    // In a pass of their own, the cache misses overlap.
    for (std::uint64_t& first : firsts)
        first = newest_[first & (newest_.size() - 1)];
    Pairs pairs;
    pairs.keys.reserve(keys.size());
    pairs.rows.reserve(keys.size());
    for (std::uint32_t key = 0; key < firsts.size() && pairs.rows.size() <= pairsMax; ++key) {
        const auto before = std::ssize(pairs.rows);
        for (auto row = static_cast<std::uint32_t>(firsts[key]); row != kEnd; row = older_[row]) {
            if (!hasKey(row, keys, key)) continue;
            pairs.keys.push_back(key);
            pairs.rows.push_back(row);
        }
        std::reverse(pairs.rows.begin() + before, pairs.rows.end());
    }
    return pairs;
}

LookupTable::Matches KeyedRows::find(const RowBatch& keys, ValueContext& context,
                                     std::size_t columnsMax) const
{
    Pairs pairs = match(keys, context.rowsMax);
    if (!context.admitsRows(pairs.rows.size())) return {};
    LookupTable::Matches matches{std::move(pairs.keys), rows_.select(pairs.rows).columns};
    matches.columns.resize(std::min(columnsMax, matches.columns.size()));
    for (Column& column : matches.columns)
        keepTexts(column, context);
    return matches;
}

}  // namespace foreshard::sql
