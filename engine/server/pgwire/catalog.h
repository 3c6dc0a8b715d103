#pragma once
// Makes PostgreSQL's catalog available to the planner.
#include "engine/query/sql/compile_query.h"
#include "engine/server/pgwire/settings.h"
#include "engine/server/pgwire/words.h"

namespace foreshard::pg {

// Removes database and schema names, and replaces the constructs of clients' catalog queries that
// the planner lacks by equivalents for this catalog.
Tokens rewriteForCatalog(const Tokens& query, const std::vector<sql::Output>& views,
                         const Settings& settings);

// The recursive query with which asyncpg describes array types. Its parameter must be an oid[].
bool isTypeLookup(const Tokens& query);

// The views, and the system tables and declarations that a rewritten query needs. Declarations may
// contain the settings and the current time.
Result<sql::QueryScope> scopeOf(const Tokens& query, const std::vector<sql::Output>& views,
                                const Settings& settings);

}  // namespace foreshard::pg
