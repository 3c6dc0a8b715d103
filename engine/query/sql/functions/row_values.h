#pragma once
// Row values such as (a, b), and a table's name as a value. Both are JSON objects. A comparison of
// two written rows is that of their parts.
#include "engine/query/sql/binding/bind_expression.h"

namespace foreshard::sql::planner {

// A ROW with these members.
Result<Scalar> makeRow(const Catalog& catalog, TextPosition at,
                       const std::vector<std::string>& names, const Scalars& values);
// A RowExpr. Its members are f1, f2 and so on.
Result<Scalar> bindRowValue(const Catalog& catalog, const Syntax& node, ExpressionBinder& binder);
// REQUIRES: rows.hasTable(table).
Result<Scalar> bindWholeRow(const Catalog& catalog, TextPosition at, const Relation& rows,
                            const std::string& table);

// Of an A_Expr.
bool comparesRows(const Syntax& node);
Result<Scalar> bindRowComparison(const Catalog& catalog, const Syntax& node,
                                 ExpressionBinder& binder);
// A NullTest of a RowExpr.
Result<Scalar> bindRowTest(const Syntax& node, ExpressionBinder& binder);

}  // namespace foreshard::sql::planner
