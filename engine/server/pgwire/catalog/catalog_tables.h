#pragma once
// The tables of pg_catalog, as catalog_tables.sql declares them, and their rows. Pure.
#include "engine/query/adhoc/row_pages.h"
#include "engine/server/pgwire/names.h"
#include "engine/server/pgwire/settings.h"

namespace foreshard::pg {

struct CatalogColumn {
    std::string name = {};
    std::string type = {};  // PostgreSQL's name, without the brackets of an array
    bool isArray = false;
    bool isNullable = false;
};

struct CatalogTable {
    Oid oid = 0;
    std::string name = {};
    std::vector<CatalogColumn> columns = {};

    // With the planner's types. The hidden column tableoid is the last one.
    sql::Output declared(sql::SqlDialect dialect, bool withTableOid) const;
};

const std::vector<CatalogTable>& catalogTables();
// Null if there is none.
const CatalogTable* catalogTableNamed(std::string_view name);

// What the rows and functions of pg_catalog describe. Borrows all.
struct CatalogSubject {
    const NameScope& names;
    const Settings& settings;
    sql::SqlDialect dialect = sql::SqlDialect::kFlink;  // of the views
};

// `columns` are those of declared().
sql::RowPages catalogRows(const CatalogTable& table, const sql::Fields& columns,
                          const CatalogSubject& subject);

}  // namespace foreshard::pg
