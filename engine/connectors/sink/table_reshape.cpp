#include "engine/connectors/sink/table_reshape.h"

#include "engine/common/base/letter_case.h"
#include "engine/connectors/sink/sql_values.h"

#include <algorithm>

namespace foreshard {
namespace {

using namespace sql_values;
using DdlList = std::vector<std::string>;

bool isJobColumn(const TableShapes& shapes, const CatalogColumn& column)
{
    return shapes.record.has(TableRecord::kColumn, lowerCase(column.name));
}

bool isUserColumn(const TableShapes& shapes, const SqlTable::Column& column)
{
    const CatalogColumn* const found = shapes.stored.column(column.name);
    return found != nullptr && !isJobColumn(shapes, *found);
}

const SqlTable::Column* successorOf(const TableShapes& shapes, const CatalogColumn& column)
{
    for (const SqlTable::Column& one : shapes.wanted.columns)
        if (shapes.stored.column(one.name) == &column) return &one;
    return nullptr;
}

// Compares with the record instead of the catalog, so a type that the user has changed stays.
bool keepsType(const TableShapes& shapes, const SqlTable::Column& column)
{
    return shapes.record.has(TableRecord::kType, lowerCase(declarationOf(column, shapes.dialect)));
}

bool keepsKey(const TableShapes& shapes)
{
    return shapes.record.has(TableRecord::kKey, columnList(shapes.wanted.key()))
           && shapes.record.has(TableRecord::kPrimary) == shapes.wanted.hasPrimaryKey;
}

Status checkDependents(const TableShapes& shapes)
{
    for (const CatalogColumn& column : shapes.stored.columns) {
        if (!isJobColumn(shapes, column) || column.usedBy.empty()) continue;
        const SqlTable::Column* const next = successorOf(shapes, column);
        if (next != nullptr && (!column.inView || keepsType(shapes, *next))) continue;
        return Error{Errc::kInvalid,
                     "column " + sqlName(column.name) + " of table " + shapes.stored.sql()
                         + (next == nullptr ? " cannot be removed" : " cannot change its type")
                         + ": it is used by " + column.usedBy}
            .withAdvice("keep the column as it is in the job, or change what uses it first");
    }
    return {};
}

// SQLite inserts ", DECLARATION" after the last column for each ALTER TABLE ADD, whereas
// tableCreation() writes no blank after a comma.
std::string addedSqliteColumns(const std::string& definition)
{
    const std::size_t end = std::min(definition.rfind(",PRIMARY KEY ("), definition.size() - 1);
    bool inName = false;
    for (std::size_t i = 0; i < end; ++i) {
        if (definition[i] == '"') inName = !inName;
        if (!inName && definition.compare(i, 2, ", ") == 0) return definition.substr(i, end - i);
    }
    return {};
}

// SQLite can change neither a type nor a primary key in place. Views survive a DROP TABLE.
DdlList rebuildSqliteTable(const TableShapes& shapes)
{
    DdlList list = tableCreation(shapes, addedSqliteColumns(shapes.stored.definition));
    list.insert(list.begin(), "DROP TABLE " + shapes.stored.sql());
    list.insert(list.end(), shapes.stored.attachments.begin(), shapes.stored.attachments.end());
    return list;
}

// A new column can only be appended. To keep the job's order, the columns after it are added again,
// unless the user has attached something to them.
void alterPostgresColumns(const TableShapes& shapes, const std::string& alter, DdlList& list)
{
    for (const CatalogColumn& column : shapes.stored.columns)
        if (isJobColumn(shapes, column) && successorOf(shapes, column) == nullptr)
            list.push_back(alter + "DROP " + sqlName(column.name));
    bool appends = false;
    for (const SqlTable::Column& column : shapes.wanted.columns) {
        if (isUserColumn(shapes, column)) continue;
        const CatalogColumn* const old = shapes.stored.column(column.name);
        const std::string_view type = shapes.dialect.typeOf(column.type);
        const bool moves =
            old != nullptr && appends && old->usedBy.empty() && !old->customized && !column.primary
            && old->type.oid == nativeTypeOf(column.type)
            && std::ranges::none_of(shapes.stored.indexes, [old](const CatalogIndex& index) {
                   return index.primary && std::ranges::count(index.columns, old->name) > 0;
               });
        if (moves) list.push_back(alter + "DROP " + sqlName(old->name));
        if (old == nullptr || moves) {
            list.push_back(alter + "ADD " + declarationOf(column, shapes.dialect));
            appends = true;
        } else if (!keepsType(shapes, column)) {
            list.push_back(alter + "ALTER " + sqlName(old->name));
            list.back().append(" TYPE ").append(type).append(" USING NULL");
        }
    }
}

void dropPostgresKey(const TableShapes& shapes, const std::string& alter, DdlList& list)
{
    for (const char* suffix : {shapes.stored.keySuffix.c_str(), ":early", ":end"})
        list.push_back("DROP INDEX IF EXISTS " + shapes.stored.sql(suffix));
    for (const CatalogIndex& index : shapes.stored.indexes) {
        if (!index.primary || !shapes.record.has(TableRecord::kPrimary)) continue;
        list.push_back(alter + "DROP CONSTRAINT " + sqlName(index.name));
        for (const std::string& column : index.columns)
            list.push_back(alter + "ALTER " + sqlName(column) + " DROP NOT NULL");
    }
}

DdlList alterPostgresTable(const TableShapes& shapes)
{
    const std::string alter = "ALTER TABLE " + shapes.stored.sql() + ' ';
    const std::vector<SqlTable::Column> key = shapes.wanted.key();
    const bool rekeys = !keepsKey(shapes) || std::ranges::any_of(key, [&](const auto& column) {
        return shapes.stored.column(column.name) == nullptr;
    });
    DdlList list;
    if (rekeys) dropPostgresKey(shapes, alter, list);
    alterPostgresColumns(shapes, alter, list);
    if (rekeys && shapes.wanted.hasPrimaryKey)
        list.push_back(alter + "ADD PRIMARY KEY (" + columnList(key) + ')');
    if (rekeys && !shapes.wanted.hasPrimaryKey)
        list.push_back(fullReplicaIdentity(shapes.stored.sql()));
    if (!shapes.wanted.hasPrimaryKey) list.push_back(keyIndexCreation(shapes));
    return list;
}

std::string indexOn(const CatalogTable& stored, const char* suffix,
                    std::vector<SqlTable::Column> columns)
{
    for (SqlTable::Column& column : columns)
        if (const CatalogColumn* const found = stored.column(column.name))
            column.name = found->name;
    return "INDEX IF NOT EXISTS " + sqlName(stored.name + suffix) + " ON " + stored.sql() + " ("
           + columnList(columns) + ')';
}

}  // namespace

std::string fullReplicaIdentity(const std::string& table)
{
    return "ALTER TABLE " + table + " REPLICA IDENTITY FULL";
}

std::string keyIndexCreation(const TableShapes& shapes)
{
    const SqlTable& table = shapes.wanted;
    const char* const suffix = shapes.stored.keySuffix.c_str();
    if (table.hasRowHash())
        return "CREATE " + indexOn(shapes.stored, suffix, {table.columns.back()});
    return table.key().empty() ? ""
                               : "CREATE UNIQUE " + indexOn(shapes.stored, suffix, table.key());
}

std::vector<std::string> sessionIndexCreation(const TableShapes& shapes)
{
    const SqlTable& table = shapes.wanted;
    if (table.effect != RowEffect::kReplacesSessions) return {};
    const auto index = [&](const char* suffix, const SqlTable::Column& last) {
        std::vector<SqlTable::Column> columns = table.columns;
        columns.resize(table.keyColumns);
        columns.push_back(last);
        return "CREATE " + indexOn(shapes.stored, suffix, std::move(columns));
    };
    return {index(":early", {"_row"}) + " WHERE _row='early'",
            index(":end", table.columns[table.keyColumns + 1])};
}

std::vector<std::string> tableCreation(const TableShapes& shapes, const std::string& userColumns)
{
    const SqlTable& table = shapes.wanted;
    const std::string columns = listOf(table.columns, [&](const SqlTable::Column& column) {
        const bool added = !userColumns.empty() && isUserColumn(shapes, column);
        return added ? "" : declarationOf(column, shapes.dialect);
    });
    const std::string start =
        "CREATE TABLE " + shapes.stored.sql() + " (" + kCreatorComment + columns + userColumns;
    if (table.hasPrimaryKey) return {start + ",PRIMARY KEY (" + columnList(table.key()) + "))"};
    // Unlike a primary key, a unique index allows NULL. But it cannot be a replica identity.
    return {start + ')', keyIndexCreation(shapes),
            shapes.dialect.isPostgres ? fullReplicaIdentity(shapes.stored.sql()) : ""};
}

std::string obsoleteColumns(const TableShapes& shapes)
{
    return listOf(shapes.stored.columns, [&](const CatalogColumn& column) {
        const bool obsolete = isJobColumn(shapes, column) && successorOf(shapes, column) == nullptr;
        return obsolete ? sqlName(column.name) : "";
    });
}

Result<std::vector<std::string>> tableReshaping(const TableShapes& shapes)
{
    const auto fits = [&](const SqlTable::Column& column) {
        return shapes.stored.column(column.name) != nullptr
               && (keepsType(shapes, column) || isUserColumn(shapes, column));
    };
    if (keepsKey(shapes) && obsoleteColumns(shapes).empty()
        && std::ranges::all_of(shapes.wanted.columns, fits))
        return DdlList{};
    FS_TRY_STATUS(checkDependents(shapes));
    return shapes.dialect.isPostgres ? alterPostgresTable(shapes) : rebuildSqliteTable(shapes);
}

void recordShape(const TableShapes& shapes, TableRecord& next)
{
    for (const SqlTable::Column& column : shapes.wanted.columns) {
        if (isUserColumn(shapes, column)) continue;
        next.add(TableRecord::kColumn, lowerCase(column.name));
        next.add(TableRecord::kType, lowerCase(declarationOf(column, shapes.dialect)));
    }
    next.add(TableRecord::kKey, columnList(shapes.wanted.key()));
    if (shapes.wanted.hasPrimaryKey) next.add(TableRecord::kPrimary);
}

}  // namespace foreshard
