#pragma once
// ListedRowCalls holds the calls in a select list that return rows. As in PostgreSQL, they are
// computed after groups and windows, unless GROUP BY names them.
#include "engine/query/sql/functions/row_functions.h"

namespace foreshard::sql::planner {

class ListedRowCalls {
public:
    // Returns the column that will hold the call's value.
    Result<Scalar> add(const Syntax& node, ExpressionBinder& binder, Catalog& catalog);
    // Moves the calls whose results are in `used` before the grouping, and adds what they use.
    void moveBeforeGroups(ColumnSet& used);
    bool isBeforeGroups(ColumnId id) const;
    // Subqueries are joined before the calls are computed.
    Status checkUnusedBy(const Subqueries& subqueries) const;
    // Visits the arguments of the calls that come after the grouping.
    Status regroup(const std::function<Status(Scalar&, TextPosition)>& visit);
    Result<Node*> expand(Graph& graph, Node* rows, bool beforeGroups) const;

private:
    struct Listed {
        std::string name;
        RowCall call;
        Scalar value;
        ColumnId result = 0;
        TextPosition at = {};
        std::size_t depth = 0;  // of the calls within its arguments
        bool isBeforeGroups = false;
    };

    std::vector<Listed> listed_;
};

}  // namespace foreshard::sql::planner
