#pragma once
// Scalar functions that are formulas over others, or whose arguments the dialect must convert.
// Errors have no position.
#include "engine/query/sql/catalog.h"
#include "engine/query/sql/functions/composed_calls.h"

#include <optional>

namespace foreshard::sql::planner {

// Those that functionNames() lacks.
std::vector<std::string> composedFunctionNames();

// Nothing, from both: the call is an ordinary one.
std::optional<Formula> composedCall(const Catalog& catalog, const std::string& name,
                                    const Scalars& arguments);
std::optional<Formula> composedTimeCall(const Catalog& catalog, const std::string& name,
                                        const Scalars& arguments);

// A cast and a call with the meaning of the catalog's dialect and time zone.
Formula castInDialect(const Catalog& catalog, const Formula& value, DataType type);
Formula formulaInDialect(const Catalog& catalog, const std::string& name,
                         std::initializer_list<Formula> parts);
Error wrongArguments(const std::string& name, const std::string& usage);

}  // namespace foreshard::sql::planner
