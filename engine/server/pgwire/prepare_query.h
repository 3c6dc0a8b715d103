#pragma once
// Turns a client's query into what the planner takes: names are resolved, and plain views and the
// parts of pg_catalog that it uses are declared. Pure, except for the time of now().
#include "engine/query/sql/compile_query.h"
#include "engine/server/pgwire/catalog/catalog_types.h"
#include "engine/server/pgwire/names.h"
#include "engine/server/pgwire/settings.h"

#include <map>
#include <set>

namespace foreshard::pg {

// Where the rows of one of the planner's tables come from.
struct TableOrigin {
    sql::Output stored = {};
    bool isView = false;    // of the ViewStore; otherwise a system table
    std::string name = {};  // as clients know it
};

struct PreparedQuery {
    sql::planner::Syntax select = {};
    sql::QueryScope scope = {};
    std::map<std::string, TableOrigin> origins = {};  // by the names in the scope
    std::set<std::string> charColumns = {};           // of the result, with the type "char"
    std::vector<Assignment> assignments = {};
};

// Borrows all.
struct QueryContext {
    const Catalog& catalog;
    const std::vector<sql::Output>& views;  // of the ViewStore
    const Settings& settings;
    sql::SqlDialect dialect = sql::SqlDialect::kFlink;
};

// With the server's own relations, and the connection's database and search path.
NameScope nameScopeOf(const Catalog& catalog, const Settings& settings);
// Fails if the relation has no rows in the ViewStore.
Result<const sql::Output*> storedViewOf(const Relation& relation, const QueryContext& context);
// A query that reads only pg_catalog and information_schema has PostgreSQL's dialect.
Result<PreparedQuery> prepareQuery(const Tokens& query, const QueryContext& context);

}  // namespace foreshard::pg
