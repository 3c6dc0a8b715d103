#pragma once
// Functions that return rows. A call becomes an array, for whose elements UNNEST repeats a row.
#include "engine/query/sql/binding/bind_expression.h"

namespace foreshard::sql::planner {

struct RowCall {
    struct Part {
        std::string name;
        Scalar value;
    };

    Scalar array;
    ColumnId element = 0;            // JSON; expandRowCalls() defines it
    std::vector<Part> columns = {};  // computed from the element
    bool takesAlias = false;         // the only column is named after the call's alias
};
using RowCalls = std::vector<RowCall>;

bool isRowFunction(const std::string& name);
std::vector<std::string> rowFunctionNames();
Error misplacedRowCall(const Syntax& call);

// Binds a FuncCall. `declared` is the list of columns after AS. A scalar function gives one row,
// and unnest() gives one call for each of its arrays.
Result<RowCalls> bindRowCalls(const Syntax& call, const Syntax& declared, ExpressionBinder& binder,
                              Catalog& catalog);

struct Expansion {
    bool keepsEmpty = false;  // a row without elements is kept, with NULL
    bool numbers = false;
    TextPosition at = {};
};
// Several calls advance together, until the longest one ends. The number is that of WITH
// ORDINALITY, if it was asked for.
Result<Graph::Copies> expandRowCalls(Graph& graph, Node* rows, const RowCalls& calls,
                                     Expansion how);

}  // namespace foreshard::sql::planner
