#include "engine/server/pgwire/catalog/catalog_tables.h"

#include "engine/server/pgwire/values.h"

#include <algorithm>

namespace foreshard {
extern const std::string_view kPgCatalogTablesText;
}

namespace foreshard::pg {
namespace {

// CREATE TABLE name (column type[[]] [NULL], ...) WITH (oid = number)
CatalogTable readCatalogTable(const Tokens& words)
{
    constexpr std::size_t kOpen = 3;
    CatalogTable table{std::stoll(words[words.size() - 3].text), words[2].text};
    for (std::size_t i = kOpen; i < closingToken(words, kOpen);) {
        const std::size_t end = findWord(words, i + 1, {","});
        table.columns.push_back({words[i + 1].text, words[i + 2].text, words[i + 3].is("["),
                                 words[end - 1].is("null")});
        i = end;
    }
    return table;
}

std::vector<CatalogTable> readCatalogTables()
{
    std::vector<Tokens> statements;
    const Status split = splitStatements(kPgCatalogTablesText, statements);
    FS_CHECK(split.ok());
    std::vector<CatalogTable> tables;
    tables.reserve(statements.size());
    for (const Tokens& statement : statements)
        tables.push_back(readCatalogTable(statement));
    return tables;
}

sql::DataType plannerTypeOf(const CatalogColumn& column, sql::SqlDialect dialect)
{
    const bool isVector = column.type.ends_with("vector");
    sql::DataType type{sql::TypeKind::kBigint};
    // An oid is unsigned, so it needs 64 bits.
    if (const auto known = std::ranges::find(allTypes(), column.type, &PgType::name);
        known != allTypes().end() && column.type != "oid")
        type = dataTypeOfOid(known->oid);
    if (dialect == sql::SqlDialect::kFlink || column.isArray) type.modifier = 0;
    return isVector || column.isArray ? sql::arrayOf(type) : type;
}

}  // namespace

sql::Output CatalogTable::declared(sql::SqlDialect dialect, bool withTableOid) const
{
    sql::Output table{name, {}};
    for (const CatalogColumn& column : columns)
        table.columns.push_back({column.name, plannerTypeOf(column, dialect)});
    if (withTableOid) table.columns.push_back({"tableoid", {sql::TypeKind::kBigint}});
    return table;
}

const std::vector<CatalogTable>& catalogTables()
{
    static const std::vector<CatalogTable> kTables = readCatalogTables();
    return kTables;
}

const CatalogTable* catalogTableNamed(std::string_view name)
{
    const auto found = std::ranges::find(catalogTables(), name, &CatalogTable::name);
    return found == catalogTables().end() ? nullptr : &*found;
}

}  // namespace foreshard::pg
