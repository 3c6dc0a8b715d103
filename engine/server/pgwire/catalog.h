#pragma once
// Makes PostgreSQL's catalog available to the planner.
#include "engine/query/sql/compile_query.h"
#include "engine/server/pgwire/names.h"
#include "engine/server/pgwire/settings.h"

namespace foreshard::pg {

// The schemas pg_catalog, information_schema and foreshard, with their relations.
const Catalog& systemCatalog();

// Replaces the constructs of clients' catalog queries that the planner lacks by equivalents for
// this catalog. REQUIRES: the names of relations are resolved.
Tokens rewriteForCatalog(const Tokens& query, const NameScope& scope);

// The recursive query with which asyncpg describes array types. Its parameter must be an oid[].
bool isTypeLookup(const Tokens& query);

// Adds the system tables and declarations that a rewritten query and the declarations of plain
// views need. They may contain the settings and the current time.
Status declareCatalog(const Tokens& query, std::vector<Tokens> views, const Settings& settings,
                      sql::QueryScope& scope);

}  // namespace foreshard::pg
