#include "engine/connectors/sink/refused_rows.h"

#include "engine/common/model/plain_text.h"
#include "engine/connectors/sink/sql_values.h"
#include "engine/connectors/sink/table_reshape.h"

namespace foreshard {
namespace {

using namespace sql_values;

constexpr const char* kRefusedTable = "foreshard_refused";
constexpr std::size_t kShownValueBytes = 200;
constexpr std::size_t kShownReasonBytes = 600;

std::string abridged(const std::string& text, std::size_t bytesMax)
{
    return text.size() <= bytesMax ? text : printable(text.substr(0, bytesMax)) + "...";
}

std::string refusedRowJson(const SqlTables& tables, const SqlTable& table, const RowChange& change,
                           std::size_t valueBytesMax)
{
    const std::vector<SqlValue> values = tables.valuesOf(table, change);
    std::string json;
    for (std::size_t i = 0; i < values.size(); ++i) {
        const SqlTable::Column& column = table.columns[i];
        if (column.from == SqlTable::From::kHash) continue;
        const std::string text = plainTextOf(values[i]);
        const std::string value = column.from == SqlTable::From::kCell
                                      ? jsonCell(change.row.cells[column.place])
                                  : column.type == CellType::kText ? jsonString(text)
                                                                   : text;
        json += (json.empty() ? "{" : ",") + jsonString(column.name) + ':'
                + abridged(value, valueBytesMax);
    }
    return json + '}';
}

}  // namespace

Result<std::vector<SqlStatement>> RefusedRows::creation()
{
    std::vector<SqlStatement> statements;
    if (!setsAside_) return statements;
    FS_TRY(const CatalogTable table,
           readCatalogTable(connection_, {progress_.schema(), kRefusedTable, true}));
    FS_TRY(const std::string create,
           ownTableCreation(table,
                            "sink TEXT, table_name TEXT, shard BIGINT, n BIGINT, i BIGINT, "
                            "operation TEXT, row_json TEXT, column_name TEXT, reason TEXT"));
    if (create.empty()) return statements;
    statements.push_back({create});
    if (tables_.dialect().isPostgres) statements.push_back({fullReplicaIdentity(table.sql())});
    return statements;
}

Status RefusedRows::clear()
{
    FS_TRY(const CatalogTable table,
           readCatalogTable(connection_, {progress_.schema(), kRefusedTable, true}));
    if (!table.exists || (!setsAside_ && !table.may("DELETE"))) return {};
    SqlStatement remove{"DELETE FROM " + table.sql() + " WHERE sink="};
    remove.text += tables_.dialect().add(remove, progress_.sinkName());
    return connection_.runAll({remove});
}

Status RefusedRows::checkForeignKeysAtOnce(const SqlTable& table)
{
    if (!setsAside_ || !tables_.dialect().isPostgres) return {};
    FS_TRY(const std::string keys,
           connection_.run({"SELECT string_agg(connamespace::regnamespace::text || '.' || "
                            "quote_ident(conname), ',') FROM pg_constraint WHERE conrelid = "
                            "$1::regclass AND contype = 'f' AND condeferred AND conparentid = 0 "
                            "AND confrelid <> conrelid",
                            {table.target.sql}}));
    if (keys.empty()) return {};
    return connection_.runAll({{"SET CONSTRAINTS " + keys + " IMMEDIATE"}});
}

Result<std::optional<SqlRefusal>> RefusedRows::attempt(const std::vector<SqlStatement>& statements)
{
    FS_TRY_STATUS(connection_.run({"SAVEPOINT attempt"}));
    std::optional<SqlRefusal> refusal;
    if (const Status status = connection_.runAll(statements); !status.ok()) {
        refusal = connection_.refusal();
        if (!refusal) return status.error();
        // A constraint or trigger of SQLite can roll back the whole transaction.
        const Status undone = connection_.runAll({{"ROLLBACK TO attempt"}});
        if (!undone.ok())
            return undone.error().code == Errc::kGap ? status.error() : undone.error();
    }
    FS_TRY_STATUS(connection_.run({"RELEASE attempt"}));
    return refusal;
}

Result<std::string> RefusedRows::columnOf(const SqlRefusal& refusal, const SqlTable& table,
                                          const RowChange& change)
{
    if (!refusal.column.empty()) return refusal.column;
    if (!tables_.dialect().isPostgres)
        return listOf(table.columns, [&](const SqlTable::Column& column) {
            return mentionsName(refusal.message, column.name) ? column.name : "";
        });
    if (!refusal.constraint.empty())
        return connection_.run(
            {"SELECT string_agg(attname, ',') FROM pg_attribute, pg_constraint WHERE attrelid = "
             "$1::regclass AND conname = $2 "
             "AND (conrelid = attrelid AND attnum = ANY (conkey) OR contypid = atttypid)",
             {table.target.sql, refusal.constraint}});
    // PostgreSQL names no column for a failed conversion. Planning an INSERT converts its values.
    const std::vector<SqlValue> values = tables_.valuesOf(table, change);
    for (std::size_t i = 0; i < values.size(); ++i) {
        SqlStatement probe{"EXPLAIN " + insertInto(table, {table.columns[i]}) + "VALUES ("};
        probe.text += bindValue(probe, table.columns[i], values[i], tables_.dialect()) + ')';
        FS_TRY(const auto refused, attempt({probe}));
        if (refused && refused->message == refusal.message) return table.columns[i].name;
    }
    return std::string();
}

Status RefusedRows::report(const SqlRefusal& refusal, const SqlTable& table,
                           const RowChange& change)
{
    FS_TRY(const std::string column, columnOf(refusal, table, change));
    const bool deletes = change.action == RowChange::Action::kDelete;
    if (!setsAside_)
        return Error{Errc::kInvalid,
                     "table " + table.target.sql
                         + (deletes ? " refused to delete the row " : " refused the row ")
                         + printable(refusedRowJson(tables_, table, change, kShownValueBytes))
                         + (column.empty() ? "" : ", column " + printable(column)) + ": "
                         + abridged(refusal.message, kShownReasonBytes)}
            .withAdvice(
                "change the table and restart, or set such rows aside with on_refused = 'skip' (in "
                "--sink: &on-refused=skip)");
    const std::vector<SqlValue> values = {
        progress_.sinkName(),
        table.name,
        std::int64_t{change.batch->shard.value},
        static_cast<std::int64_t>(change.batch->n),
        std::int64_t{change.i},
        std::string(deletes ? kDeleteWord : kInsertWord),
        storable(refusedRowJson(tables_, table, change, SIZE_MAX)),
        column,
        refusal.message};
    SqlStatement insert{
        "INSERT INTO " + CatalogTable{progress_.schema(), kRefusedTable}.sql()
        + " (sink,table_name,shard,n,i,operation,row_json,column_name,reason) VALUES ("};
    insert.text +=
        listOf(values, [&](auto& one) { return tables_.dialect().add(insert, one); }) + ')';
    return connection_.runAll({insert});
}

Result<std::uint64_t> RefusedRows::write(const SqlTable& table, std::span<const RowChange> changes)
{
    if (changes.empty()) return std::uint64_t{0};
    FS_TRY(const auto refusal, attempt(tables_.statementsFor(table, changes)));
    if (!refusal) return std::uint64_t{0};
    if (changes.size() == 1) {
        FS_TRY_STATUS(report(*refusal, table, changes.front()));
        return std::uint64_t{1};
    }
    FS_TRY(const std::uint64_t first, write(table, changes.first(changes.size() / 2)));
    FS_TRY(const std::uint64_t second, write(table, changes.subspan(changes.size() / 2)));
    return first + second;
}

}  // namespace foreshard
