#pragma once
// Parses the statements that concern a client's session instead of a job.
#include "engine/query/sql/syntax.h"

namespace foreshard::sql::planner {

// For SET, RESET and the statements of transactions. The tree is exactly PostgreSQL's, and may have
// any node.
Result<Syntax> parseSessionStatement(Tokens tokens);

}  // namespace foreshard::sql::planner
