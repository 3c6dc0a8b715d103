#pragma once
// GROUPING SETS, ROLLUP and CUBE. A plain GROUP BY has one set.
#include "engine/query/sql/graph.h"
#include "engine/query/sql/syntax.h"

namespace foreshard::sql::planner {

// Each is a set of GroupNode::keys.
using KeySets = std::vector<ColumnSet>;
// Binds an expression of GROUP BY, and returns its keys.
using KeyBinder = std::function<Result<ColumnSet>(const Syntax&)>;
// By the column of a call of GROUPING(), its arguments.
using GroupingCalls = std::map<ColumnId, ColumnList>;

Result<KeySets> bindGroupingSets(const Syntax& select, const KeyBinder& bindKey);
// A key is NULL in the groups of a set that lacks it.
Result<Node*> addGroups(Graph& graph, Node* rows, const GroupNode& group, const KeySets& sets,
                        const GroupingCalls& groupings, TextPosition at);

}  // namespace foreshard::sql::planner
