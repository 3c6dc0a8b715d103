#include "engine/query/sql/functions/listed_row_calls.h"

#include "engine/query/sql/functions/row_values.h"

#include <algorithm>

namespace foreshard::sql::planner {

Result<Scalar> ListedRowCalls::add(const Syntax& node, ExpressionBinder& binder, Catalog& catalog)
{
    FS_TRY(const RowCalls calls, bindRowCalls(node, {}, binder, catalog));
    if (calls.size() > 1)
        return invalidAt(node.at,
                         "unnest() takes several arrays only in FROM: call it for each one");
    Listed added{calledName(node), calls[0], calls[0].columns[0].value, 0, node.at};
    if (added.call.columns.size() > 1) {
        std::vector<std::string> names;
        Scalars values;
        for (const RowCall::Part& part : added.call.columns) {
            names.push_back(part.name);
            values.push_back(part.value);
        }
        FS_TRY(added.value, makeRow(catalog, node.at, names, values));
    }
    for (const Listed& other : listed_) {
        if (other.name == added.name && other.call.array == added.call.array
            && other.value.type == added.value.type)
            return catalog.graph.column(other.result);
        if (usesAny(added.call.array, {other.result}))
            added.depth = std::max(added.depth, other.depth + 1);
    }
    added.result = catalog.graph.addColumn({added.name, added.value.type});
    return catalog.graph.column(listed_.emplace_back(std::move(added)).result);
}

void ListedRowCalls::moveBeforeGroups(ColumnSet& used)
{
    for (std::size_t i = listed_.size(); i-- > 0;) {
        if (!used.contains(listed_[i].result)) continue;
        listed_[i].isBeforeGroups = true;
        addColumns(listed_[i].call.array, used);
    }
}

Status ListedRowCalls::checkUnusedBy(const Subqueries& subqueries) const
{
    for (const Subquery& subquery : subqueries)
        for (const Listed& one : listed_)
            if (columnsOf(subquery.operands).contains(one.result))
                return refusedAt(one.at, "comparing " + one.name + "() with a subquery",
                                 "call it in FROM");
    return {};
}

Status ListedRowCalls::regroup(const std::function<Status(Scalar&, TextPosition)>& visit)
{
    for (Listed& one : listed_)
        if (!one.isBeforeGroups) FS_TRY_STATUS(visit(one.call.array, one.at));
    return {};
}

bool ListedRowCalls::isBeforeGroups(ColumnId id) const
{
    return std::ranges::any_of(
        listed_, [id](const Listed& one) { return one.isBeforeGroups && one.result == id; });
}

Result<Node*> ListedRowCalls::expand(Graph& graph, Node* rows, bool beforeGroups) const
{
    for (std::size_t depth = 0; depth < listed_.size(); ++depth) {
        RowCalls calls;
        Definitions results;
        for (const Listed& one : listed_) {
            if (one.depth != depth || one.isBeforeGroups != beforeGroups) continue;
            calls.push_back(one.call);
            results[one.result] = one.value;
        }
        if (calls.empty()) continue;
        FS_TRY(const Graph::Copies copies,
               expandRowCalls(graph, rows, calls, {.at = listed_[0].at}));
        rows = graph.extend(copies.node, std::move(results));
    }
    return rows;
}

}  // namespace foreshard::sql::planner
