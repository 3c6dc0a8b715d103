#include "engine/connectors/sink/pipeline_table.h"

#include "engine/common/base/hex.h"
#include "engine/common/model/key_hash.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/wire/little_endian.h"
#include "engine/common/wire/output_codec.h"
#include "engine/connectors/sink/keyed_messages.h"
#include "engine/connectors/sink/partition_sink.h"
#include "engine/connectors/sink/sql_values.h"

#include <algorithm>
#include <map>

namespace foreshard {
namespace {

using namespace sql_values;
using TableColumns = std::vector<SqlTable::Column>;

struct RowChange {
    const OutputBatch* batch = nullptr;
    std::uint32_t i = 0;
    OutputRow row = {};
    std::string hash = {};
};
using RowChanges = std::vector<const RowChange*>;

TableColumns keyColumnsOf(const SqlTable& table)
{
    TableColumns key = table.columns;
    std::erase_if(key, [](const SqlTable::Column& column) { return !column.primary; });
    return key;
}

bool hasRowHash(const SqlTable& table)
{
    return table.columns.back().from == SqlTable::From::kHash;
}

std::string columnList(const TableColumns& columns)
{
    return listOf(columns, [](const SqlTable::Column& column) { return sqlName(column.name); });
}

Bytes packedCells(const TableColumns& columns, const OutputRow& row)
{
    std::vector<Cell> cells;
    for (const SqlTable::Column& column : columns)
        if (column.from == SqlTable::From::kCell) cells.push_back(row.cells[column.place]);
    Bytes packed;
    packCells(packed, cells);
    return packed;
}

std::string rowHashOf(const Bytes& packed)
{
    Bytes hash;
    appendNumber(hash, textHash(packed));
    appendNumber(hash, textHash(hash + packed));
    return toHex(hash);
}

std::optional<BytesView> bytesOfCell(const Cell& cell)
{
    if (const auto* json = std::get_if<JsonText>(&cell)) return json->text;
    if (const auto* text = std::get_if<BytesView>(&cell)) return *text;
    return std::nullopt;
}

class ChangeWriter {
public:
    ChangeWriter(const SqlTable& table, const SqlDialect& dialect)
        : table_(table), dialect_(dialect), name_(sqlName(table.name)), key_(keyColumnsOf(table))
    {
    }

    std::vector<SqlStatement> write(std::vector<RowChange>& changes) &&
    {
        if (!key_.empty()) {
            writeByKey(changes);
        } else if (hasRowHash(table_)) {
            writeByHash(changes);
        } else {
            RowChanges all(changes.size());
            std::ranges::transform(changes, all.begin(), [](auto& one) { return &one; });
            insert(table_.columns, all);
        }
        return std::move(statements_);
    }

private:
    std::size_t keyBytesMax() const { return dialect_.keyBytesMax / key_.size(); }

    SqlValue valueAt(const SqlTable::Column& column, const RowChange& change) const
    {
        if (column.from == SqlTable::From::kHash) return change.hash;
        if (column.from == SqlTable::From::kShard) return std::int64_t{change.batch->shard.value};
        if (column.from == SqlTable::From::kFrame)
            return static_cast<std::int64_t>(change.batch->n);
        if (column.from == SqlTable::From::kRow) return std::int64_t{change.i};
        const Cell& cell = change.row.cells[column.place];
        const std::optional<BytesView> text = bytesOfCell(cell);
        if (text && column.primary) return distinctText(*text, keyBytesMax());
        if (text && column.from == SqlTable::From::kWholeKey && !isShortened(*text, keyBytesMax()))
            return {};
        if (dialect_.castsText && std::holds_alternative<Boolean>(cell)) return csvCell(cell);
        return valueOf(cell, column.type);
    }

    bool isNull(const SqlTable::Column& column, const RowChange& change) const
    {
        return std::holds_alternative<std::monostate>(valueAt(column, change));
    }

    std::string bind(SqlStatement& statement, const SqlTable::Column& column,
                     const RowChange& change) const
    {
        std::string text = dialect_.add(statement, valueAt(column, change));
        if (dialect_.castsText && column.type > CellType::kTime)
            text.append("::").append(dialect_.types.at(static_cast<std::size_t>(column.type)));
        return text;
    }

    // As many statements "BEFORE VALUES (...),(...) AFTER" as the rows need.
    void addWithValues(const std::string& before, const TableColumns& columns,
                       std::span<const RowChange* const> rows, const std::string& after)
    {
        while (!rows.empty()) {
            const std::size_t count = std::min(rows.size(), kValuesAtOnce / columns.size() + 1);
            SqlStatement& statement = statements_.emplace_back(SqlStatement{before + "VALUES "});
            const auto tuple = [&](const RowChange* row) {
                return '(' + listOf(columns, [&](auto& one) { return bind(statement, one, *row); })
                       + ')';
            };
            statement.text += listOf(rows.first(count), tuple) + after;
            rows = rows.subspan(count);
        }
    }

    void insert(const TableColumns& columns, const RowChanges& rows, const std::string& after = {})
    {
        addWithValues("INSERT INTO " + name_ + " (" + columnList(columns) + ") ", columns, rows,
                      after);
    }

    void upsert(const RowChanges& rows)
    {
        TableColumns columns = table_.columns;
        for (const SqlTable::Column& whole : table_.wholeKeys) {
            if (std::ranges::all_of(rows, [&](auto* row) { return isNull(whole, *row); })) continue;
            statements_.push_back(addIfMissing(table_, whole));
            columns.push_back(whole);
        }
        const std::string updates = listOf(columns, [](const SqlTable::Column& column) {
            return column.primary ? "" : sqlName(column.name) + "=excluded." + sqlName(column.name);
        });
        insert(columns, rows,
               " ON CONFLICT (" + columnList(key_) + ") DO "
                   + (updates.empty() ? "NOTHING" : "UPDATE SET " + updates));
    }

    // A key with a NULL never conflicts, and is in no IN list.
    void deleteNullKey(const RowChange& change)
    {
        SqlStatement& statement = statements_.emplace_back(SqlStatement{"DELETE FROM " + name_});
        for (const SqlTable::Column& column : key_) {
            statement.text += (&column == key_.data() ? " WHERE " : " AND ") + sqlName(column.name);
            statement.text +=
                isNull(column, change) ? " IS NULL" : '=' + bind(statement, column, change);
        }
    }

    void writeByKey(const std::vector<RowChange>& changes)
    {
        std::map<Bytes, const RowChange*> newest;
        for (const RowChange& change : changes)
            newest[packedCells(key_, change.row)] = &change;
        RowChanges deleted, written;
        for (const auto& entry : newest) {
            const RowChange& change = *entry.second;
            const bool retracts = isRetraction(table_.effect, change.row);
            if (std::ranges::any_of(key_, [&](auto& column) { return isNull(column, change); }))
                deleteNullKey(change);
            else if (retracts)
                deleted.push_back(&change);
            if (!retracts) written.push_back(&change);
        }
        addWithValues(
            "DELETE FROM " + name_ + " WHERE (" + columnList(key_) + ") IN (SELECT * FROM (", key_,
            deleted, ") AS k)");
        upsert(written);
    }

    // A retraction deletes only one of several equal rows.
    void writeByHash(std::vector<RowChange>& changes)
    {
        std::map<BytesView, std::pair<const RowChange*, std::int64_t>> balance;
        for (RowChange& change : changes) {
            change.hash = rowHashOf(packedCells(table_.columns, change.row));
            if (const std::uint32_t partition = change.batch->shard.value / kShardsPerPartition)
                change.hash += '.' + std::to_string(partition);
            auto& [row, copies] = balance[change.hash];
            row = &change;
            copies += isRetraction(table_.effect, change.row) ? -1 : 1;
        }
        const TableColumns hash = {table_.columns.back()};
        const std::string remove = "DELETE FROM " + name_ + " WHERE " + dialect_.rowId + " IN ";
        const std::string find = "(SELECT " + dialect_.rowId + " FROM " + name_ + " AS t WHERE "
                                 + columnList(hash) + '=';
        RowChanges deleted, written;
        for (const auto& entry : balance) {
            const auto [row, copies] = entry.second;
            if (copies > 0) written.insert(written.end(), static_cast<std::size_t>(copies), row);
            if (copies == -1) deleted.push_back(row);
            if (copies >= -1) continue;
            SqlStatement& statement = statements_.emplace_back(SqlStatement{remove + find});
            statement.text +=
                bind(statement, hash[0], *row) + " LIMIT " + std::to_string(-copies) + ')';
        }
        addWithValues(remove + "(SELECT " + find + "k.column1 LIMIT 1) FROM (", hash, deleted,
                      ") AS k)");
        insert(table_.columns, written);
    }

    const SqlTable& table_;
    const SqlDialect& dialect_;
    std::string name_;
    TableColumns key_;
    std::vector<SqlStatement> statements_;
};

}  // namespace

SqlTable pipelineTable(const OperatorLayout& rows, const std::string& name, bool log)
{
    using Origin = SqlTable::From;
    SqlTable table{name, log ? RowEffect::kAppends : rows.effect};
    if (log)
        table.columns = {{"_shard", Origin::kShard}, {"_n", Origin::kFrame}, {"_i", Origin::kRow}};
    if (log && rows.effect == RowEffect::kChanges)
        table.columns.push_back({std::string(kChangeColumn), Origin::kCell, CellType::kText});
    for (const OutputColumn& column : rows.columns) {
        const bool primary = column.primary && !log;
        table.columns.push_back({column.name, Origin::kCell, column.type, column.place, primary});
        if (primary && (column.type == CellType::kText || column.type == CellType::kJson))
            table.wholeKeys.push_back(
                {"_whole_" + column.name, Origin::kWholeKey, CellType::kText, column.place});
    }
    if (table.effect == RowEffect::kChanges && keyColumnsOf(table).empty())
        table.columns.push_back({"_hash", Origin::kHash, CellType::kText});
    return table;
}

std::vector<std::string> pipelineTableCreation(const SqlTable& table, const SqlDialect& dialect)
{
    const std::string name = sqlName(table.name);
    const std::string columns = listOf(table.columns, [&dialect](const SqlTable::Column& column) {
        return sqlName(column.name)
            .append(" ")
            .append(dialect.types.at(static_cast<std::size_t>(column.type)));
    });
    std::vector<std::string> statements = {"CREATE TABLE IF NOT EXISTS " + name + " (" + columns
                                           + ')'};
    // Unlike a primary key, a unique index allows NULL.
    const std::string index =
        "INDEX IF NOT EXISTS " + sqlName(table.name + ":key") + " ON " + name + " (";
    if (const TableColumns key = keyColumnsOf(table); !key.empty())
        statements.push_back("CREATE UNIQUE " + index + columnList(key) + ')');
    if (hasRowHash(table))
        statements.push_back("CREATE " + index + sqlName(table.columns.back().name) + ')');
    return statements;
}

std::vector<SqlStatement> pipelineTableChanges(const SqlTable& table,
                                               std::span<const OutputBatch> batches,
                                               const SqlDialect& dialect)
{
    std::vector<RowChange> changes;
    for (const OutputBatch& batch : batches) {
        OutputUnpacker rows(batch.packed);
        for (RowChange change{&batch, 1}; rows.next(change.row); ++change.i)
            changes.push_back(change);
    }
    return ChangeWriter(table, dialect).write(changes);
}

}  // namespace foreshard
