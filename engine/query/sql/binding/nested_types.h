#pragma once
// The column types ARRAY<T>, ROW<name T, ...> and MAP<K, V>, which PostgreSQL's grammar lacks.
#include "engine/query/sql/syntax.h"

namespace foreshard::sql::planner {

// Rewrites the type that begins at `first` to T[], "$row"('name'::T, ...) or JSON.
void rewriteNestedType(Tokens& tokens, std::size_t first);
// As bindType(), and also a rewritten ROW. A member of an unknown type is JSON.
Result<DataType> bindColumnType(const Syntax& typeName);

}  // namespace foreshard::sql::planner
