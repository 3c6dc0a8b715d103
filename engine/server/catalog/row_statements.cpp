#include "engine/common/base/letter_case.h"
#include "engine/common/model/rows/key_hash.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/server/catalog/row_builder.h"
#include "engine/server/catalog/statements.h"
#include "engine/server/catalog/write_keys.h"

namespace foreshard::catalog {
namespace {

using sql::planner::refusedAt;
using RowsByKey = std::map<Bytes, Bytes>;

// The clause ON CONFLICT.
struct Conflict {
    bool isHandled = false;
    sql::ColumnList replaced = {};  // by the new row's values; none: DO NOTHING
};

Error duplicateKey(const RowCodec& codec, BytesView row)
{
    return sql::withState(
        SqlState::kUniqueViolation,
        Error{Errc::kInvalid, "the key " + codec.keyText(row) + " already exists"}.withAdvice(
            "use UPDATE, or INSERT with ON CONFLICT"));
}

Status expectNoReturning(const StatementReader& in)
{
    if (in.peek().is("returning"))
        return refusedAt(in.peek().at, "RETURNING", "SELECT the rows afterwards");
    return in.expectEnd();
}

// The rows that have the keys of the new rows, as the transaction sees them.
Result<RowsByKey> rowsWithKeysOf(const RowEdits& edits, const CatalogObject& table,
                                 const StatementScope& scope)
{
    FS_TRY(const std::shared_ptr<PushedTable> stored, scope.cluster.tableOf(table));
    sql::WantedKeys keys = std::set<Bytes>();
    for (const RowEdit& edit : edits)
        if (!edit.after.empty()) keys->insert(stored->codec().keyOf(edit.after));
    FS_TRY(const sql::RowPages pages, scope.transaction.read(table, keys, scope.context.mayWait));
    RowsByKey rows;
    for (const sql::CountedRow& row : sql::rowsOfPages(pages))
        rows[stored->codec().keyOf(row.packed)] = row.packed;
    return rows;
}

Status resolveConflicts(RowEdits& edits, const Conflict& conflict, const RowCodec& codec,
                        RowsByKey rows)
{
    for (RowEdit& edit : edits) {
        const auto [entry, isNew] = rows.try_emplace(codec.keyOf(edit.after), edit.after);
        if (isNew) continue;
        if (!conflict.isHandled) return duplicateKey(codec, edit.after);
        const Bytes offered = std::exchange(edit.after, {});
        if (conflict.replaced.empty()) continue;
        edit.before = entry->second;
        std::vector<BytesView> cells = codec.cellsOf(edit.before);
        for (const std::vector<BytesView> next = codec.cellsOf(offered);
             const std::size_t column : conflict.replaced)
            cells[column] = next[column];
        for (const BytesView cell : cells)
            edit.after += cell;
        entry->second = edit.after;
    }
    std::erase_if(edits, [](const RowEdit& edit) { return edit.after.empty(); });
    return {};
}

std::string idempotencyKeyOf(const StatementScope& scope)
{
    const pg::Settings::Values& settings = scope.context.settings.values();
    const auto key = settings.find("idempotency_key");
    return key == settings.end() ? "" : key->second;
}

// Returns the number of rows, also if an earlier attempt with the same idempotency key has stored
// them. `request` tells such an attempt from other rows.
Result<std::uint64_t> insertRows(RowBuilder& rows, const Conflict& conflict, BytesView request,
                                 const CatalogObject& table, const StatementScope& scope)
{
    TableWrite write;
    FS_TRY(write.edits, rows.take());
    std::uint64_t stored = 0;
    if (const std::string key = idempotencyKeyOf(scope); !key.empty()) {
        if (scope.context.isInTransaction)
            return Error{Errc::kUnsupported, "idempotency_key does not apply in a transaction"}
                .withAdvice("send the statement without BEGIN, or RESET idempotency_key");
        const WriteKey named = WriteKey::of(key, request);
        write.key = named.key;
        write.id = named.write;
        FS_TRY(const std::shared_ptr<PushedTable> open, scope.cluster.tableOf(table));
        FS_TRY(stored, scope.transaction.isNew(table)
                           ? 0
                           : open->storedEdits(write, scope.context.mayWait));
        if (stored > 0) write.edits.clear();
    }
    if (rows.codec().hasKey()) {
        FS_TRY(RowsByKey existing, rowsWithKeysOf(write.edits, table, scope));
        FS_TRY_STATUS(resolveConflicts(write.edits, conflict, rows.codec(), std::move(existing)));
    }
    stored += write.edits.size();
    FS_TRY_STATUS(scope.transaction.add(table, std::move(write)));
    return stored;
}

Result<Conflict> readConflict(StatementReader& in, const RowBuilder& rows)
{
    const Token& at = in.peek();
    if (!in.accept({"on", "conflict"})) return Conflict();
    const sql::ColumnList& key = rows.codec().table().primaryKey;
    if (in.peek().is("(")) {
        FS_TRY(const std::vector<std::string> names, in.nameList());
        sql::ColumnList columns;
        for (const std::string& name : names) {
            FS_TRY(columns.emplace_back(), rows.columnNamed(name, at));
        }
        if (!std::ranges::is_permutation(columns, key))
            return errorAt(at, SqlState::kUndefinedColumn,
                           "the columns of ON CONFLICT are not the primary key",
                           "list its columns");
    }
    Conflict conflict{true};
    if (in.accept({"do", "nothing"})) return conflict;
    FS_TRY_STATUS(in.expect({"do", "update", "set"}));
    do {
        const Token& column = in.peek();
        FS_TRY(const std::string name, in.name());
        FS_TRY(conflict.replaced.emplace_back(), rows.columnNamed(name, column));
        if (!in.accept({"=", "excluded", "."}) || !sameName(in.peek().text, name) || !in.name().ok()
            || !(in.isAtEnd() || pg::isAnyOf(in.peek(), {",", "returning"})))
            return refusedAt(column.at, "this assignment",
                             "write column = EXCLUDED.column, or use UPDATE");
    } while (in.accept({","}));
    return conflict;
}

Result<RowBuilder> readInsertedColumns(StatementReader& in, const CatalogObject& table,
                                       const StatementScope& scope)
{
    const Token& at = in.peek();
    std::vector<std::string> columns;
    if (in.accept({"as"})) FS_TRY_STATUS(in.name());
    if (in.peek().is("(") && !pg::isAnyOf(in.peek(1), {"select", "with", "values", "("})) {
        FS_TRY(columns, in.nameList());
    }
    return RowBuilder::of(table, columns, at, scope);
}

Tokens takeInsertedQuery(StatementReader& in)
{
    QueryWriter query(in.peek().at);
    query << in.takeUntil({"on", "returning"});
    while (!in.peek(1).is("conflict") && in.accept({"on"}))
        query << "ON" << in.takeUntil({"on", "returning"});
    return query.take();
}

Status forEachTuple(StatementReader& in,
                    const std::function<Status(const std::vector<Tokens>&, const Token&)>& take)
{
    std::size_t width = 0;
    do {
        const Token& at = in.peek();
        FS_TRY(const Tokens tuple, in.parenthesized());
        const std::vector<Tokens> values = splitAtCommas(tuple);
        if (const std::size_t last = std::exchange(width, values.size()); last > 0 && last != width)
            return errorAt(at, SqlState::kSyntaxError, "the lists of VALUES differ in length",
                           "give each row the same columns");
        FS_TRY_STATUS(take(values, at));
    } while (in.accept({","}));
    return {};
}

// UPDATE or DELETE as a query of the old rows, each followed by its new values.
struct RowChange {
    static Result<RowChange> read(StatementReader& in, bool isUpdate, const StatementScope& scope);

    const CatalogObject& table;
    RowBuilder rows;
    sql::ColumnList assigned = {};
    Tokens query = {};
};

Result<RowChange> RowChange::read(StatementReader& in, bool isUpdate, const StatementScope& scope)
{
    if (!isUpdate) FS_TRY_STATUS(in.expect({"from"}));
    in.accept({"only"});
    const Token& at = in.peek();
    FS_TRY(const CatalogObject* const table, scope.readObject(in, ObjectKind::kTable));
    FS_TRY(RowBuilder rows, RowBuilder::of(*table, {}, at, scope));
    if (!rows.codec().hasKey())
        return refusedAt(at.at, "UPDATE or DELETE in a table without a primary key",
                         "create the table with one, or use TRUNCATE");
    RowChange change{*table, std::move(rows)};
    std::string alias;
    if (in.accept({"as"})
        || (in.peek().isName()
            && !pg::isAnyOf(in.peek(), {"set", "using", "where", "returning"}))) {
        FS_TRY(alias, in.name());
    }
    QueryWriter query(at.at);
    const std::string name = qualifiedName(scope.catalog, *table);
    query << "SELECT " + (alias.empty() ? name : pg::quotedName(alias)) + ".*";
    if (isUpdate) FS_TRY_STATUS(in.expect({"set"}));
    while (isUpdate && (change.assigned.empty() || in.accept({","}))) {
        const Token& target = in.peek();
        FS_TRY(const std::string column, in.name());
        FS_TRY(change.assigned.emplace_back(), change.rows.columnNamed(column, target));
        if (std::ranges::count(change.assigned, change.assigned.back()) > 1)
            return errorAt(target, SqlState::kSyntaxError,
                           "column \"" + column + "\" is assigned twice", "remove one");
        FS_TRY_STATUS(in.expect({"="}));
        const ColumnDefinition& definition = change.rows.definitionOf(change.assigned.back());
        Tokens value = in.takeUntil({",", "from", "where", "returning"});
        if (value.size() == 2 && value[0].is("default"))
            value = definition.initial.size() > 1 ? definition.initial : tokensOf("NULL");
        query << "," << castTo(definition, value)
              << "AS \"#" + std::to_string(change.assigned.size()) + '"';
    }
    query << "FROM " + name + (alias.empty() ? "" : " AS " + pg::quotedName(alias));
    if (in.accept({isUpdate ? "from" : "using"}))
        query << "," << in.takeUntil({"where", "returning"});
    if (in.accept({"where"})) query << "WHERE (" << in.takeUntil({"returning"}) << ")";
    FS_TRY_STATUS(expectNoReturning(in));
    change.query = query.take();
    return change;
}

Result<std::uint64_t> changeRows(StatementReader& in, bool isUpdate, const StatementScope& scope)
{
    FS_TRY(const RowChange change, RowChange::read(in, isUpdate, scope));
    FS_TRY(const SelectedRows selected, scope.select(change.query));
    const RowCodec& codec = change.rows.codec();
    sql::RowBatch values(selected.columns);
    std::set<Bytes> keys;
    RowEdits edits;
    RowEdits moved;
    for (const Bytes& row : selected.rows) {
        const std::vector<BytesView> old = codec.cellsOf(row);
        RowEdit edit{Bytes(row.data(), old.back().end())};
        if (!keys.insert(codec.keyOf(row)).second) continue;
        std::vector<Bytes> cells(old.begin(), old.end());
        values.clear();
        BytesView packed = row;
        sql::unpackRow(packed, values.columns);
        for (std::size_t i = 0; i < change.assigned.size(); ++i) {
            const std::size_t column = change.assigned[i];
            FS_TRY(cells[column], codec.cellOfValue(column, values.columns[old.size() + i]));
        }
        FS_TRY(edit.after, isUpdate ? change.rows.rowOf(cells) : Bytes());
        const bool moves = isUpdate && codec.keyOf(edit.after) != codec.keyOf(row);
        (moves ? moved : edits).push_back(std::move(edit));
    }
    if (!moved.empty()) {
        FS_TRY(RowsByKey existing, rowsWithKeysOf(moved, change.table, scope));
        for (const RowEdit& edit : moved)
            existing.erase(codec.keyOf(edit.before));
        FS_TRY_STATUS(resolveConflicts(moved, {}, codec, std::move(existing)));
        for (RowEdit& edit : moved)
            edits.push_back({std::exchange(edit.before, {})});
        std::ranges::move(moved, std::back_inserter(edits));
    }
    FS_TRY_STATUS(scope.transaction.add(change.table, {std::move(edits)}));
    return keys.size();
}

Result<RowBuilder> builderOfInput(const pg::RowInput& input, const CatalogObject*& table,
                                  const StatementScope& scope)
{
    const Token at{.at = {1, 1}};
    FS_TRY(table, scope.find(input.table, ObjectKind::kTable, at));
    return RowBuilder::of(*table, input.columns, at, scope);
}

sql::Fields givenColumnsOf(const RowBuilder& rows)
{
    sql::Fields columns;
    for (const std::size_t column : rows.given())
        columns.push_back(rows.codec().table().columns[column]);
    return columns;
}

}  // namespace

Result<std::string> runInsert(const Tokens& statement, StatementReader& in,
                              const StatementScope& scope)
{
    FS_TRY_STATUS(in.expect({"into"}));
    FS_TRY(const CatalogObject* const table, scope.readObject(in, ObjectKind::kTable));
    if (table->kind == ObjectKind::kTable && table->stream == 0)
        return createSinkInto(*table, in, scope);
    FS_TRY(RowBuilder rows, readInsertedColumns(in, *table, scope));
    if (in.accept({"default", "values"}))
        FS_TRY_STATUS(rows.addValues({}, statement[0]));
    else if (in.accept({"values"}))
        FS_TRY_STATUS(forEachTuple(in, std::bind_front(&RowBuilder::addValues, &rows)));
    else
        FS_TRY_STATUS(rows.addQuery(takeInsertedQuery(in)));
    FS_TRY(const Conflict conflict, readConflict(in, rows));
    FS_TRY_STATUS(expectNoReturning(in));
    FS_TRY(const std::uint64_t count, insertRows(rows, conflict, textOf(statement), *table, scope));
    return "INSERT 0 " + std::to_string(count);
}

Result<std::string> runUpdate(StatementReader& in, const StatementScope& scope)
{
    if (!idempotencyKeyOf(scope).empty())
        return Error{Errc::kUnsupported, "idempotency_key does not apply to UPDATE"}.withAdvice(
            "RESET idempotency_key");
    FS_TRY(const std::uint64_t count, changeRows(in, true, scope));
    return "UPDATE " + std::to_string(count);
}

Result<std::string> runDelete(StatementReader& in, const StatementScope& scope)
{
    FS_TRY(const std::uint64_t count, changeRows(in, false, scope));
    return "DELETE " + std::to_string(count);
}

Result<sql::Fields> columnsOfInput(const pg::RowInput& input, const StatementScope& scope)
{
    const CatalogObject* table = nullptr;
    FS_TRY(const RowBuilder rows, builderOfInput(input, table, scope));
    return givenColumnsOf(rows);
}

Result<std::uint64_t> pushRows(const pg::RowInput& input, BytesView data,
                               const StatementScope& scope)
{
    const CatalogObject* table = nullptr;
    FS_TRY(RowBuilder rows, builderOfInput(input, table, scope));
    FS_TRY_STATUS(pg::readInputRows(input, data, givenColumnsOf(rows),
                                    std::bind_front(&RowBuilder::addInput, &rows)));
    return insertRows(rows, {}, data, *table, scope);
}

Result<Tokens> queryOfChange(const Tokens& statement, const StatementScope& scope)
{
    constexpr std::size_t kTypedValuesMax = 500;
    StatementReader in(statement);
    const bool isUpdate = in.accept({"update"});
    if (isUpdate || in.accept({"delete"})) {
        FS_TRY(RowChange change, RowChange::read(in, isUpdate, scope));
        return std::move(change.query);
    }
    if (!in.accept({"insert", "into"})) return statement;
    FS_TRY(const CatalogObject* const table, scope.readObject(in, ObjectKind::kTable));
    if (table->stream == 0) return statement;
    FS_TRY(const RowBuilder rows, readInsertedColumns(in, *table, scope));
    if (!in.accept({"values"})) return takeInsertedQuery(in);
    QueryWriter query(statement[0].at);
    query << "SELECT 1";
    std::size_t typed = 0;
    const auto addTuple = [&](const std::vector<Tokens>& values, const Token& /*at*/) {
        for (std::size_t i = 0; i < std::min(values.size(), rows.given().size()); ++i)
            if (std::ranges::count(values[i], Token::Kind::kParameter, &Token::kind) > 0
                && ++typed <= kTypedValuesMax)
                query << "," << castTo(rows.definitionOf(rows.given()[i]), values[i]);
        return Status{};
    };
    FS_TRY_STATUS(forEachTuple(in, addTuple));
    return query.take();
}

}  // namespace foreshard::catalog
