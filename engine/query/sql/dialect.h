#pragma once
// Rewrites the streaming clauses that PostgreSQL's grammar lacks into forms that it has:
//
//     WATERMARK FOR c AS e            CHECK ("$watermark"(c, e))
//     c AS e                          c "$computed" GENERATED ALWAYS AS (e) STORED
//     t FOR SYSTEM_TIME AS OF e       "$lookup"(t, e)
//     TABLE(f(TABLE t PARTITION BY k, DESCRIPTOR(c), ...))     f(t, "$partition"(k), (c), ...)
//     ARRAY<T>, MAP<...>, ROW<...>    T[], json
//     WITH ('a.b' = 1)                WITH (o = '1'), where the token of `o` has the text a.b
#include "engine/query/sql/tokens.h"

namespace foreshard::sql::planner {

// Changes the tokens in place, so that every position stays valid.
Status rewriteDialect(Tokens& statement);
// Removes the words around Flink's statement sets, because all statements run as one job.
Status unwrapStatementSets(std::vector<Tokens>& statements);

}  // namespace foreshard::sql::planner
