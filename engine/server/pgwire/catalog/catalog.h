#pragma once
// Makes PostgreSQL's catalog available to the planner.
#include "engine/query/sql/compile_query.h"
#include "engine/server/pgwire/catalog/catalog_types.h"

namespace foreshard::pg {

// The schemas pg_catalog, information_schema and foreshard, with their relations.
const Catalog& systemCatalog();

// Replaces the syntax of PostgreSQL that the parser refuses, or reads in another way, by
// equivalents. REQUIRES: the names of relations are resolved.
Tokens rewriteForCatalog(const Tokens& query, bool readsOnlyCatalog);

// The recursive query with which asyncpg describes array types. Its parameter must be an oid[].
bool isTypeLookup(const Tokens& query);

struct CatalogQuery {
    sql::planner::Syntax select = {};
    std::set<std::string> charColumns = {};
    std::vector<Assignment> assignments = {};
};

// Parses a rewritten query. Adds the declarations of its plain views to the scope, and the system
// tables, views and functions that either use. They may contain the settings and the current time.
Result<CatalogQuery> parseWithCatalog(Tokens query, std::vector<Tokens> views,
                                      const CatalogSubject& subject, sql::QueryScope& scope);

}  // namespace foreshard::pg
