#pragma once
// The nodes and fields of a parse tree that the binder reads. All others are refused here, so that
// no clause is ignored.
#include "engine/query/sql/syntax.h"

namespace foreshard::sql::planner {

// `name` is the statement's first keywords.
Status checkSupported(const Syntax& statement, const std::string& name);

}  // namespace foreshard::sql::planner
