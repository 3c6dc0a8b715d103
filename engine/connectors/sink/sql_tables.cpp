#include "engine/connectors/sink/sql_tables.h"

#include "engine/common/base/letter_case.h"
#include "engine/common/model/job/job.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/sink/pipeline_table.h"
#include "engine/connectors/sink/sql_values.h"
#include "engine/common/wire/output_codec.h"

#include <algorithm>
#include <map>
#include <set>

namespace foreshard {
namespace {

using namespace sql_values;
using From = SqlTable::From;
using Column = SqlTable::Column;
using Values = std::vector<SqlValue>;

constexpr std::size_t kTableBytesMax = 57;  // PostgreSQL's 63, less what the name of an index adds

// The sink's own columns keep their names.
void makeNamesDistinct(SqlTable& table, const SqlDialect& dialect)
{
    const std::size_t bytesMax = dialect.nameBytesMax;
    std::set<std::string> taken(dialect.systemColumns.begin(), dialect.systemColumns.end());
    const auto settle = [&](Column& column) {
        std::string wanted = column.name;
        while (wanted.empty() || !taken.insert(lowerCase(distinctText(wanted, bytesMax))).second)
            wanted += '_';
        column.name = distinctText(wanted, bytesMax);
    };
    for (auto column = table.columns.rbegin(); column != table.columns.rend(); ++column)
        if (column->name.starts_with('_')) settle(*column);
    for (Column& column : table.columns)
        if (!column.name.starts_with('_')) settle(column);
    std::ranges::for_each(table.wholeKeys, settle);
    for (std::size_t i = 0; i < table.keyColumns; ++i)
        settle(table.wholeKeys.emplace_back(
            Column{"_whole_" + table.columns[i].name, From::kWholeKey, CellType::kText, i}));
}

void addIdentity(SqlTable& table, const std::string& prefix)
{
    table.columns.push_back({prefix + "shard", From::kShard, CellType::kWhole, 0, true});
    table.columns.push_back({prefix + "n", From::kFrame, CellType::kWhole, 0, true});
    table.columns.push_back({prefix + "i", From::kRow, CellType::kWhole, 0, true});
}

SqlTable logTable(const OutputLayout& layout, const std::string& name)
{
    std::map<std::size_t, CellType> types;
    for (const OperatorLayout& one : layout.operators)
        for (const OutputColumn& column : one.columns)
            if (types.emplace(column.place, column.type).first->second != column.type)
                types[column.place] = CellType::kText;
    SqlTable table{name};
    addIdentity(table, "");
    table.columns.push_back({"offset", From::kOffset});
    table.columns.push_back({"key", From::kKey, CellType::kText});
    for (std::size_t i = 0; i < layout.cells.size(); ++i)
        table.columns.push_back(
            {layout.cells[i], From::kCell, types.contains(i) ? types[i] : CellType::kText, i});
    return table;
}

bool hasWindows(const SqlTable& table)
{
    return table.effect == RowEffect::kReplacesWindow
           || table.effect == RowEffect::kReplacesSessions;
}

bool replaces(const SqlTable& table)
{
    return hasWindows(table) || table.effect == RowEffect::kReplacesKey;
}

SqlTable resultTable(const OutputLayout& layout, const OperatorLayout& rows,
                     const std::string& name)
{
    SqlTable table{name, rows.effect, rows.top, layout.keyColumns.size()};
    for (std::size_t i = 0; i < table.keyColumns; ++i)
        table.columns.push_back({layout.keyColumns[i],
                                 table.keyColumns > 1 ? From::kKeyPart : From::kKey,
                                 CellType::kText, i, table.effect != RowEffect::kAppends});
    for (const OutputColumn& column : rows.columns)
        table.columns.push_back({column.name, From::kCell, column.type, column.place});
    if (hasWindows(table)) {
        table.columns[table.keyColumns].primary = true;
        table.columns.push_back({"_row", From::kCell, CellType::kText, layout.kindPlace()});
    }
    table.columns.push_back({"_offset", From::kOffset});
    if (!replaces(table))
        addIdentity(table, "_");
    else if (layout.byShard)
        table.columns.push_back({"_shard", From::kShard, CellType::kWhole, 0, true});
    return table;
}

OperatorLayout lateRows(const OutputLayout& layout)
{
    OperatorLayout late;
    if (layout.operators.size() > 1) late.columns.push_back({"operator", CellType::kText, 0});
    late.columns.push_back({"late_record", CellType::kText, layout.cells.size() - 1});
    return late;
}

BytesView textOf(const Cell& cell)
{
    const auto* text = std::get_if<BytesView>(&cell);
    return text == nullptr ? BytesView{} : *text;
}

using Output = RowChange;

bool shortensKey(const SqlTable& table, BytesView key)
{
    if (table.keyColumns == 0 || table.keyBytesMax == SIZE_MAX) return false;
    const auto isCut = [&](BytesView part) {
        return isShortened(part, table.keyBytesMax / table.keyColumns);
    };
    return isCut(key) && (table.keyColumns == 1 || std::ranges::any_of(splitList(key), isCut));
}

Values resultValues(const SqlTable& table, const Output& output)
{
    const OutputRow& row = output.row;
    const std::size_t bytesMax =
        table.keyColumns == 0 ? SIZE_MAX : table.keyBytesMax / table.keyColumns;
    std::vector<std::string> parts;
    if (table.keyColumns > 1) parts = splitList(row.key);
    parts.resize(table.keyColumns);
    const auto value = [&](const Column& column) -> SqlValue {
        switch (column.from) {
            case From::kKey:
                return distinctText(row.key, bytesMax);
            case From::kKeyPart:
                return distinctText(parts[column.place], bytesMax);
            case From::kWholeKey: {
                const BytesView text = parts.size() > 1 ? BytesView(parts[column.place]) : row.key;
                return isShortened(text, bytesMax) ? SqlValue(storable(text)) : SqlValue{};
            }
            case From::kOffset:
                return static_cast<std::int64_t>(row.offset);
            case From::kShard:
                return std::int64_t{output.batch->shard.value};
            case From::kFrame:
                return static_cast<std::int64_t>(output.batch->n);
            case From::kRow:
                return std::int64_t{output.i};
            case From::kHash:
            case From::kCell:
                break;
        }
        return valueOf(row.cells[column.place], column.type);
    };
    Values values(table.columns.size());
    std::transform(table.columns.begin(), table.columns.end(), values.begin(), value);
    return values;
}

// Leaves the row that counts of each primary key: one statement may not change a row twice.
void keepNewest(std::vector<Output>& outputs, const SqlTable& table, const OutputLayout& layout)
{
    const auto versionOf = [&](const Output& output) {
        const bool isFinal =
            layout.timed && textOf(output.row.cells[layout.kindPlace()]) == nameOf(RowKind::kFinal);
        return std::pair(isFinal, output.row.offset);
    };
    std::map<std::tuple<BytesView, std::int64_t, ShardId>, Output> newest;
    for (Output& output : outputs) {
        const EventTime* start = nullptr;
        if (hasWindows(table))
            start =
                std::get_if<EventTime>(&output.row.cells[table.columns[table.keyColumns].place]);
        Output& known = newest[{output.row.key, start == nullptr ? 0 : start->ms,
                                layout.byShard ? output.batch->shard : ShardId{}}];
        if (known.batch == nullptr || versionOf(output) >= versionOf(known))
            known = std::move(output);
    }
    outputs.clear();
    for (auto& [key, output] : newest)
        outputs.push_back(std::move(output));
}

std::string namesOf(const SqlTable& table, std::size_t count, const std::string& prefix = {})
{
    return listOf(std::span(table.columns).first(count),
                  [&](const Column& column) { return prefix + sqlName(column.name); });
}

std::string primaryKeyOf(const SqlTable& table, const std::string& prefix = {})
{
    return listOf(table.columns, [&](const Column& column) {
        return column.primary ? prefix + sqlName(column.name) : "";
    });
}

// Of the operator's columns.
std::string ownName(const SqlTable& table, std::size_t i)
{
    return sqlName(table.columns[table.keyColumns + i].name);
}

// "VALUES (...),(...)", with the first `count` values of each row.
SqlStatement tuplesOf(const SqlTable& table, const std::vector<Values>& rows, std::size_t count,
                      const SqlDialect& dialect)
{
    SqlStatement tuples;
    const auto tuple = [&](const Values& row) {
        std::string text;
        for (std::size_t i = 0; i < count; ++i)
            text.append(i == 0 ? "(" : ",")
                .append(bindValue(tuples, table.columns[i], row[i], dialect));
        return text + ')';
    };
    tuples.text = "VALUES " + listOf(rows, tuple);
    return tuples;
}

SqlStatement upsertInto(const SqlTable& table, SqlStatement rows)
{
    rows.text.insert(0, insertInto(table, table.columns));
    if (!replaces(table)) return rows;
    const auto assignment = [](const Column& column) {
        return column.primary ? "" : sqlName(column.name) + "=excluded." + sqlName(column.name);
    };
    rows.text += " ON CONFLICT (" + primaryKeyOf(table) + ") DO UPDATE SET "
                 + listOf(table.columns, assignment);
    rows.text += hasWindows(table)
                     ? " WHERE (excluded._row='final',excluded._offset)>=(t._row='final',t._offset)"
                     : " WHERE excluded._offset>=t._offset";
    if (table.target.shared) rows.text += " OR t._offset IS NULL";
    return rows;
}

// Removes the rows of these keys that others have displaced.
void addSweep(std::vector<SqlStatement>& out, const SqlTable& table, const SqlStatement& keys)
{
    const std::string& name = table.target.sql;
    const std::string key = namesOf(table, table.keyColumns, "t.");
    const std::string ofKeys =
        " FROM " + name + " AS t WHERE (" + key + ") IN (SELECT * FROM (" + keys.text + ") AS k)"
        + (table.target.shared ? " AND t._offset IS NOT NULL" : "");
    const std::string first = ownName(table, 0);
    const std::string second = ownName(table, 1);
    if (table.effect == RowEffect::kReplacesSessions) {
        // Sessions only grow: one that lies within another has become a part of that.
        const std::string around = "SELECT 1 FROM " + name + " AS u WHERE ("
                                   + namesOf(table, table.keyColumns, "u.") + ")=(" + key
                                   + ") AND u." + first + "<t." + first + " AND u." + second
                                   + ">=t." + second;
        out.push_back(
            {"DELETE" + ofKeys + " AND _row='early' AND EXISTS (" + around + ')', keys.values});
        return;
    }
    const std::string ranked = "SELECT " + primaryKeyOf(table) + ",row_number() OVER (PARTITION BY "
                               + key + " ORDER BY " + second + " DESC,_offset,_i) AS " + first
                               + ofKeys;
    out.push_back({"UPDATE " + name + " AS u SET " + first + "=r." + first + " FROM (" + ranked
                       + ") AS r WHERE (" + primaryKeyOf(table, "u.") + ")=("
                       + primaryKeyOf(table, "r.") + ") AND u." + first + "<>r." + first,
                   keys.values});
    out.push_back(
        {"DELETE" + ofKeys + " AND " + first + '>' + std::to_string(table.top), keys.values});
}

std::vector<SqlStatement> resultStatements(const SqlTable& table, std::span<const Output> outputs,
                                           const SqlDialect& dialect)
{
    std::vector<SqlStatement> statements;
    std::vector<Values> rows;
    for (const Output& output : outputs) {
        rows.push_back(resultValues(table, output));
        if (rows.size() * table.columns.size() < kValuesAtOnce && &output != &outputs.back())
            continue;
        statements.push_back(
            upsertInto(table, tuplesOf(table, rows, table.columns.size(), dialect)));
        if (table.effect == RowEffect::kReplacesSessions || table.effect == RowEffect::kRanks)
            addSweep(statements, table, tuplesOf(table, rows, table.keyColumns, dialect));
        rows.clear();
    }
    return statements;
}

std::vector<SqlStatement> statementsWithWholeKeys(SqlTable table,
                                                  std::span<const Output> outputs,
                                                  const SqlDialect& dialect)
{
    std::vector<SqlStatement> statements;
    for (const Column& column : table.wholeKeys) {
        statements.push_back(addIfMissing(table, column));
        table.columns.push_back(column);
    }
    std::ranges::move(resultStatements(table, outputs, dialect), std::back_inserter(statements));
    return statements;
}

}  // namespace

std::string SqlDialect::add(SqlStatement& statement, SqlValue value) const
{
    statement.values.push_back(std::move(value));
    return isPostgres ? '$' + std::to_string(statement.values.size()) : "?";
}

std::string sqlName(std::string_view name)
{
    std::string quoted = "\"";
    for (const char c : name)
        quoted.append(c == '"' ? 2 : 1, c);
    return quoted + '"';
}

std::vector<SqlTable::Column> SqlTable::key() const
{
    std::vector<Column> key;
    std::ranges::copy_if(columns, std::back_inserter(key), &Column::primary);
    return key;
}

bool SqlTable::changesRows() const
{
    return effect != RowEffect::kAppends || (!hasPrimaryKey && !key().empty());
}

Result<SqlTables> SqlTables::of(OutputLayout layout, const std::string& name, bool log,
                                const SqlDialect& dialect)
{
    SqlTables made;
    if (!layout.output.empty()) {
        made.tables_.push_back(pipelineTable(layout.operators.front(), name, log));
    } else if (log) {
        made.tables_.push_back(logTable(layout, name));
    } else {
        for (const OperatorLayout& one : layout.operators)
            made.tables_.push_back(resultTable(
                layout, one,
                layout.operators.size() > 1 ? name + '_' + lowerCase(one.name) : name));
        if (layout.timed)
            made.tables_.push_back(resultTable(layout, lateRows(layout), name + "_late"));
    }
    std::set<std::string> names = {"foreshard_progress", "foreshard_refused"};
    for (SqlTable& table : made.tables_) {
        table.keyBytesMax = dialect.keyBytesMax;
        if (table.name.size() > kTableBytesMax || !names.insert(lowerCase(table.name)).second)
            return Error{Errc::kInvalid,
                "cannot create table " + printable(table.name)
                + ": the name is taken, or longer than 57 bytes: use another ?table=, or rename "
                  "the operator"};
        makeNamesDistinct(table, dialect);
    }
    made.layout_ = std::move(layout);
    made.dialect_ = dialect;
    return made;
}

std::size_t SqlTables::tableOf(const OutputRow& row) const
{
    if (tables_.size() == 1) return 0;
    if (layout_.timed && textOf(row.cells[layout_.kindPlace()]) == nameOf(RowKind::kLate))
        return tables_.size() - 1;
    std::size_t i = layout_.operators.size() - 1;
    while (i > 0 && layout_.operators[i].name != textOf(row.cells.front()))
        --i;
    return i;
}

std::vector<std::vector<RowChange>> SqlTables::changesOf(std::span<const OutputBatch> batches,
                                                         const std::vector<SqlTable>& bound) const
{
    std::vector<std::vector<Output>> outputs(tables_.size());
    for (const OutputBatch& batch : batches) {
        OutputUnpacker rows(batch.packed);
        for (Output output{&batch, 1}; rows.next(output.row); ++output.i)
            outputs[tableOf(output.row)].push_back(output);
    }
    for (std::size_t i = 0; i < bound.size(); ++i) {
        if (!layout_.output.empty()) keepNetChanges(outputs[i], bound[i]);
        if (replaces(bound[i])) keepNewest(outputs[i], bound[i], layout_);
    }
    return outputs;
}

std::vector<SqlStatement> SqlTables::statementsFor(const SqlTable& table,
                                                   std::span<const RowChange> changes) const
{
    if (!layout_.output.empty()) return pipelineStatements(table, changes, dialect_);
    const bool shortens = std::ranges::any_of(
        changes, [&](const RowChange& change) { return shortensKey(table, change.row.key); });
    return shortens ? statementsWithWholeKeys(table, changes, dialect_)
                    : resultStatements(table, changes, dialect_);
}

std::vector<SqlValue> SqlTables::valuesOf(const SqlTable& table, const RowChange& change) const
{
    return layout_.output.empty() ? resultValues(table, change) : pipelineValues(table, change);
}

}  // namespace foreshard
