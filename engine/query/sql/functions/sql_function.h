#pragma once
// A function of CREATE FUNCTION. Calls are replaced by its body, which is an expression or a call
// with its Lua code, so a stored plan does not depend on the declaration.
#include "engine/query/sql/binding/terms.h"
#include "engine/query/sql/syntax.h"

namespace foreshard::sql::planner {

struct Catalog;

class SqlFunction {
public:
    // Adds it to the catalog.
    static Status declare(const Syntax& statement, Catalog& catalog);

    Result<Scalar> call(Scalars arguments, TextPosition at, const Catalog& catalog) const;

private:
    std::string name_;
    Fields parameters_;
    Scalar body_;  // its columns are positions among the parameters
};

}  // namespace foreshard::sql::planner
