#include "engine/connectors/sink/pipeline_table.h"

#include "engine/common/base/hex.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/rows/key_hash.h"
#include "engine/common/wire/little_endian.h"
#include "engine/common/wire/output_codec.h"
#include "engine/connectors/sink/keyed_messages.h"
#include "engine/connectors/sink/partition_sink.h"
#include "engine/connectors/sink/sql_values.h"

#include <algorithm>
#include <cfloat>
#include <map>

namespace foreshard {
namespace {

using namespace sql_values;
using TableColumns = std::vector<SqlTable::Column>;
using RowChanges = std::vector<const RowChange*>;
using RowAction = RowChange::Action;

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

std::size_t bytesPerKeyColumn(const SqlTable& table)
{
    return table.keyBytesMax / std::max<std::size_t>(1, table.key().size());
}

SqlValue valueAt(const SqlTable::Column& column, const RowChange& change, std::size_t keyBytesMax)
{
    if (column.from == SqlTable::From::kHash) return change.hash;
    if (column.from == SqlTable::From::kShard) return std::int64_t{change.batch->shard.value};
    if (column.from == SqlTable::From::kFrame) return static_cast<std::int64_t>(change.batch->n);
    if (column.from == SqlTable::From::kRow) return std::int64_t{change.i};
    const Cell& cell = change.row.cells[column.place];
    const std::optional<BytesView> text = bytesOfCell(cell);
    if (text && column.primary) return distinctText(*text, keyBytesMax);
    if (text && column.from == SqlTable::From::kWholeKey && !isShortened(*text, keyBytesMax))
        return {};
    return pipelineValue(column, cell);
}

std::vector<RowChange> newestByKey(std::vector<RowChange>& changes, const SqlTable& table)
{
    const TableColumns key = table.key();
    std::map<Bytes, RowChange*> newest;
    for (RowChange& change : changes)
        newest[packedCells(key, change.row)] = &change;
    std::vector<RowChange> net;
    net.reserve(newest.size());
    for (const auto& [packed, change] : newest) {
        if (isRetraction(table.effect, change->row)) change->action = RowAction::kDelete;
        net.push_back(std::move(*change));
    }
    return net;
}

// Equal rows stay next to each other.
std::vector<RowChange> balanceByRow(std::vector<RowChange>& changes, const SqlTable& table)
{
    std::map<BytesView, std::pair<RowChange*, std::int64_t>> balance;
    for (RowChange& change : changes) {
        change.hash = rowHashOf(packedCells(table.columns, change.row));
        if (const std::uint32_t partition = change.batch->shard.value / kShardsPerPartition)
            change.hash += '.' + std::to_string(partition);
        auto& [row, copies] = balance[change.hash];
        row = &change;
        copies += isRetraction(table.effect, change.row) ? -1 : 1;
    }
    std::vector<RowChange> net;
    for (const auto& entry : balance) {
        const auto [row, copies] = entry.second;
        if (copies < 0) row->action = RowAction::kDelete;
        net.insert(net.end(), static_cast<std::size_t>(std::abs(copies)), *row);
    }
    return net;
}

// A deletion and an insertion with the same key of the table become an update, which keeps the
// row's other columns and the rows that refer to it.
void pairUpdates(std::vector<RowChange>& changes, const TableColumns& key)
{
    std::map<Bytes, RowChange*> deleted;
    for (RowChange& change : changes) {
        const auto isNull = [&](const SqlTable::Column& column) {
            return std::holds_alternative<std::monostate>(change.row.cells[column.place]);
        };
        if (change.action == RowAction::kDelete && std::ranges::none_of(key, isNull))
            deleted[packedCells(key, change.row)] = &change;
    }
    for (RowChange& change : changes) {
        if (change.action != RowAction::kWrite) continue;
        const auto old = deleted.extract(packedCells(key, change.row));
        if (!old) continue;
        old.mapped()->batch = nullptr;
        change.action = RowAction::kReplace;
    }
    std::erase_if(changes, [](const RowChange& change) { return change.batch == nullptr; });
}

class ChangeWriter {
public:
    ChangeWriter(const SqlTable& table, const SqlDialect& dialect)
        : table_(table),
          dialect_(dialect),
          name_(table.target.sql),
          key_(table.key()),
          keyBytesMax_(bytesPerKeyColumn(table))
    {
    }

    std::vector<SqlStatement> write(std::span<const RowChange> changes) &&
    {
        const auto having = [changes](RowAction action) {
            RowChanges rows;
            for (const RowChange& change : changes)
                if (change.action == action) rows.push_back(&change);
            return rows;
        };
        refuseNullInAutoKey(changes);
        if (key_.empty()) {
            deleteEqualRows(having(RowAction::kDelete));
            upsert(table_.columns, table_.target.uniqueKey, having(RowAction::kReplace));
            insert(table_.columns, having(RowAction::kWrite));
        } else {
            deleteByKey(changes);
            const RowChanges written = having(RowAction::kWrite);
            writeByKey(written);
            refuseMergedKeys(written);
        }
        return std::move(statements_);
    }

private:
    bool isNull(const SqlTable::Column& column, const RowChange& change) const
    {
        return std::holds_alternative<std::monostate>(valueAt(column, change, keyBytesMax_));
    }

    std::string bind(SqlStatement& statement, const SqlTable::Column& column,
                     const RowChange& change) const
    {
        return bindValue(statement, column, valueAt(column, change, keyBytesMax_), dialect_);
    }

    // The next change of the row would not find it under the id that SQLite has chosen.
    void refuseNullInAutoKey(std::span<const RowChange> changes)
    {
        const auto column =
            std::ranges::find(table_.columns, table_.target.autoKey, &SqlTable::Column::name);
        if (column == table_.columns.end() || !table_.changesRows() || table_.hasRowHash()) return;
        if (!key_.empty() && !column->primary) return;
        const auto writesNull = [&](const RowChange& change) {
            return change.action != RowAction::kDelete && isNull(*column, change);
        };
        if (std::ranges::none_of(changes, writesNull)) return;
        const std::string why = "the INTEGER PRIMARY KEY " + column->name + " cannot store NULL";
        statements_.push_back({"SELECT 1", {}, ExpectedRows{0, {Errc::kInvalid, why}}});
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
        addWithValues(insertInto(table_, columns), columns, rows, after);
    }

    void upsert(const TableColumns& columns, const TableColumns& key, const RowChanges& rows)
    {
        const std::string updates = listOf(columns, [&key](const SqlTable::Column& column) {
            const bool inKey = std::ranges::count(key, column.name, &SqlTable::Column::name) > 0;
            return inKey ? "" : sqlName(column.name) + "=excluded." + sqlName(column.name);
        });
        insert(columns, rows,
               " ON CONFLICT (" + columnList(key) + ") DO "
                   + (updates.empty() ? "NOTHING" : "UPDATE SET " + updates));
    }

    // An upsert for a table that has no unique index on the key. Each key has only one writer.
    void updateOrInsert(const TableColumns& columns, const RowChanges& rows)
    {
        std::string updates, match;
        for (std::size_t i = 0; i < columns.size(); ++i) {
            const std::string pair = sqlName(columns[i].name) + "=k.column" + std::to_string(i + 1);
            if (columns[i].primary)
                match.append(match.empty() ? " WHERE u." : " AND u.").append(pair);
            else
                updates.append(updates.empty() ? " AS u SET " : ",").append(pair);
        }
        if (!updates.empty())
            addWithValues("UPDATE " + name_ + updates + " FROM (", columns, rows, ") AS k" + match);
        addWithValues(insertInto(table_, columns) + "SELECT * FROM (", columns, rows,
                      ") AS k WHERE NOT EXISTS (SELECT 1 FROM " + name_ + " AS u" + match + ')');
    }

    void writeByKey(const RowChanges& rows)
    {
        TableColumns columns = table_.columns;
        for (const SqlTable::Column& whole : table_.wholeKeys) {
            if (std::ranges::all_of(rows, [&](auto* row) { return isNull(whole, *row); })) continue;
            statements_.push_back(addIfMissing(table_, whole));
            columns.push_back(whole);
        }
        if (table_.target.allowsOnConflict) return upsert(columns, key_, rows);
        updateOrInsert(columns, rows);
    }

    // In a citext column, two keys of the job could silently become one row.
    void refuseMergedKeys(const RowChanges& rows)
    {
        std::string match, differs;
        for (std::size_t i = 0; i < key_.size(); ++i) {
            if (key_[i].stored.sql != "citext" && !key_[i].stored.sql.ends_with(".citext"))
                continue;
            differs.append(differs.empty() ? "u." : " OR u.")
                .append(sqlName(key_[i].name))
                .append("::text<>k.column")
                .append(std::to_string(i + 1))
                .append("::text");
        }
        if (differs.empty() || table_.target.shared) return;
        for (std::size_t i = 0; i < key_.size(); ++i)
            match.append(" AND u.")
                .append(sqlName(key_[i].name))
                .append("=k.column")
                .append(std::to_string(i + 1));
        const std::size_t first = statements_.size();
        addWithValues("SELECT 1 FROM " + name_ + " AS u JOIN (", key_, rows,
                      ") AS k ON (" + differs + ')' + match);
        for (SqlStatement& statement : std::span(statements_).subspan(first))
            statement.expected =
                ExpectedRows{0,
                             {Errc::kInvalid,
                              "the table has this citext key in another letter case (group by a "
                              "CITEXT or by lower() in the job)"}};
    }

    void appendMatch(SqlStatement& statement, const TableColumns& columns,
                     const RowChange& change) const
    {
        for (const SqlTable::Column& column : columns) {
            const SqlColumnType& type = column.stored;
            const bool lacksEquality =
                type.category == 'G' || type.sql == "json" || type.sql == "xml";
            const std::string cast = lacksEquality ? "::text" : "";
            statement.text +=
                (&column == columns.data() ? " WHERE " : " AND ") + sqlName(column.name) + cast;
            statement.text +=
                isNull(column, change) ? " IS NULL" : '=' + bind(statement, column, change) + cast;
        }
    }

    void deleteByKey(std::span<const RowChange> changes)
    {
        RowChanges deleted;
        for (const RowChange& change : changes) {
            // A key with a NULL never conflicts, and is in no IN list.
            if (std::ranges::any_of(key_, [&](auto& column) { return isNull(column, change); }))
                appendMatch(statements_.emplace_back(SqlStatement{"DELETE FROM " + name_}), key_,
                            change);
            else if (change.action == RowAction::kDelete)
                deleted.push_back(&change);
        }
        addWithValues(
            "DELETE FROM " + name_ + " WHERE (" + columnList(key_) + ") IN (SELECT * FROM (", key_,
            deleted, ") AS k)");
    }

    // A retraction deletes only one of several equal rows.
    void deleteEqualRows(const RowChanges& rows)
    {
        if (rows.empty()) return;
        const std::string& rowId = table_.target.rowId;
        const bool hashed = table_.hasRowHash();
        // Without the hash, two partitions could choose the same one of their equal rows.
        if (!hashed && dialect_.isPostgres && table_.target.uniqueKey.empty())
            statements_.push_back(
                {"SELECT pg_advisory_xact_lock(hashtext('foreshard'),hashtext($1))", {name_}});
        const bool batches =
            hashed && (dialect_.isPostgres || rowId.find(',') == std::string::npos);
        const TableColumns match = hashed ? TableColumns{table_.columns.back()} : table_.columns;
        const std::string remove = "DELETE FROM " + name_ + " WHERE (" + rowId + ") IN ";
        const std::string find = "(SELECT " + rowId + " FROM " + name_ + " AS t";
        RowChanges single;
        for (std::size_t i = 0, end = 0; i < rows.size(); i = end) {
            while (end < rows.size() && rows[end]->hash == rows[i]->hash)
                ++end;
            if (batches && end - i == 1) {
                single.push_back(rows[i]);
                continue;
            }
            SqlStatement& statement = statements_.emplace_back(SqlStatement{remove + find});
            appendMatch(statement, match, *rows[i]);
            statement.text += " LIMIT " + std::to_string(end - i) + ')';
            if (hashed) continue;
            statement.text += " RETURNING 1";
            statement.expected =
                ExpectedRows{end - i,
                             {Errc::kInvalid,
                              "no row has these values (if triggers change them, add a text "
                              "column _hash and run `foreshard resink`, which replaces the "
                              "job's rows)"}};
        }
        const std::string one = find + " WHERE " + columnList(match) + "=k.column1 LIMIT 1)";
        if (dialect_.isPostgres)
            addWithValues(remove + "(SELECT r.* FROM (", match, single,
                          ") AS k, LATERAL " + one + " AS r)");
        else
            addWithValues(remove + "(SELECT " + one + " FROM (", match, single, ") AS k)");
    }

    const SqlTable& table_;
    const SqlDialect& dialect_;
    std::string name_;
    TableColumns key_;
    std::size_t keyBytesMax_;
    std::vector<SqlStatement> statements_;
};

}  // namespace

SqlTable pipelineTable(const OperatorLayout& rows, const std::string& name, bool log)
{
    using Origin = SqlTable::From;
    SqlTable table{name, log ? RowEffect::kAppends : rows.effect};
    table.hasPrimaryKey = false;
    if (log)
        table.columns = {{"_shard", Origin::kShard}, {"_n", Origin::kFrame}, {"_i", Origin::kRow}};
    if (log && rows.effect == RowEffect::kChanges)
        table.columns.push_back({std::string(kChangeColumn), Origin::kCell, CellType::kText});
    for (const OutputColumn& column : rows.columns) {
        const bool primary = column.primary && !log;
        table.columns.push_back({column.name, Origin::kCell, column.type, column.place, primary});
        table.columns.back().isQuotient = column.isQuotient;
        if (primary && (column.type == CellType::kText || column.type == CellType::kJson))
            table.wholeKeys.push_back(
                {"_whole_" + column.name, Origin::kWholeKey, CellType::kText, column.place});
    }
    if (table.effect == RowEffect::kChanges && table.key().empty())
        table.columns.push_back({"_hash", Origin::kHash, CellType::kText});
    return table;
}

void keepNetChanges(std::vector<RowChange>& changes, const SqlTable& table)
{
    if (!table.changesRows()) return;
    changes = table.key().empty() ? balanceByRow(changes, table) : newestByKey(changes, table);
    if (!table.target.uniqueKey.empty()) pairUpdates(changes, table.target.uniqueKey);
    std::stable_partition(changes.begin(), changes.end(),
                          [](const RowChange& one) { return one.action == RowAction::kDelete; });
}

std::vector<SqlStatement> pipelineStatements(const SqlTable& table,
                                             std::span<const RowChange> changes,
                                             const SqlDialect& dialect)
{
    std::vector<SqlStatement> statements = ChangeWriter(table, dialect).write(changes);
    if (table.target.ledger.empty()) return statements;
    const SqlTable ledger{.name = table.name,
                          .columns = table.key(),
                          .keyBytesMax = table.keyBytesMax,
                          .target = {table.target.ledger}};
    std::ranges::move(ChangeWriter(ledger, dialect).write(changes), std::back_inserter(statements));
    return statements;
}

SqlValue pipelineValue(const SqlTable::Column& column, const Cell& cell)
{
    // SQLite keeps this form as a BLOB.
    if (exceedsReal(column, cell))
        return SqlTypedText{nativeTypeOf(CellType::kDecimal), csvCell(cell)};
    return valueOf(cell, column.type);
}

bool exceedsReal(const SqlTable::Column& column, const Cell& cell)
{
    constexpr std::int64_t kRealEnd = 1'000'000'000'000'000;
    const auto* const exact = std::get_if<ExactNumber>(&cell);
    const auto* const number = std::get_if<LongNumber>(&cell);
    if (number != nullptr && (column.primary || number->text.find('.') > DBL_DIG + 1)) return true;
    // SQLite would compare and sort a BLOB wrongly, and a quotient is not exact anyway.
    if (column.isQuotient && !column.primary) return false;
    if (number == nullptr
        && (exact == nullptr || exact->scale == 0 || std::abs(exact->digits) < kRealEnd))
        return false;
    std::string digits = csvCell(cell);
    std::erase(digits, '.');
    digits.erase(0, digits.find_first_of("123456789"));
    return digits.find_last_not_of('0') + 1 > DBL_DIG;
}

std::vector<SqlValue> pipelineValues(const SqlTable& table, const RowChange& change)
{
    std::vector<SqlValue> values;
    values.reserve(table.columns.size());
    for (const SqlTable::Column& column : table.columns)
        values.push_back(valueAt(column, change, bytesPerKeyColumn(table)));
    return values;
}

}  // namespace foreshard
