#include "engine/query/sql/functions/array_query.h"

#include "engine/query/sql/binding/bind_query.h"
#include "engine/query/sql/functions/collecting_calls.h"
#include "engine/query/sql/functions/composed_calls.h"

#include <algorithm>

namespace foreshard::sql::planner {

Result<Relation> bindWithSortKeys(Syntax& select, Catalog& catalog, std::size_t& shownColumns)
{
    FS_TRY(Relation rows, bindQuery(select, catalog));
    shownColumns = rows.columns.size();
    while (!rows.order.isComplete) {
        const std::size_t found = rows.order.keys.size();
        Syntax key = select["sortClause"].items.at(found)["node"];
        const Error refusal = refusedAt(key.at, "this sort key", "add it to the select list");
        const auto targets = std::ranges::find(select.items, "targetList", &Syntax::field);
        if (targets == select.items.end()) return refusal;
        key.field = "val";
        targets->items.push_back({"ResTarget", "", "", key.at, {key, {"", "name", "$order"}}});
        FS_TRY(rows, bindQuery(select, catalog));
        if (rows.order.keys.size() <= found) return refusal;
    }
    return rows;
}

Result<Relation> bindArrayQuery(Syntax select, Catalog& catalog)
{
    Graph& graph = catalog.graph;
    std::size_t shown = 0;
    FS_TRY(const Relation rows, bindWithSortKeys(select, catalog, shown));
    if (shown != 1)
        return invalidAt(select.at,
                         "the subquery has " + std::to_string(shown) + " columns: select 1");
    BoundCall call{
        .function = "array_agg", .arguments = {graph.column(rows.columns[0].id)}, .at = select.at};
    for (const SortKey& key : rows.order.keys)
        call.order.push_back(
            {graph.column(rows.columns[key.column].id), key.descending, key.nullsFirst});
    FS_TRY_STATUS(adaptCollectingCall(call, false));
    const DataType type = call.arguments[0].type;
    call.result = graph.addColumn({"array_agg", type});
    FS_TRY(Scalar array, formula("coalesce", {graph.column(call.result),
                                              Scalar{Scalar::Kind::kLiteral, type, 0, "[]"}}));
    Node* const group = graph.add(GroupNode{.keys = {}, .calls = {call}, .keepsEmpty = true},
                                  {rows.node}, select.at);
    const ColumnId id = graph.addColumn({"array", type});
    return Relation{graph.extend(group, {{id, std::move(array)}}), {{"array", id}}};
}

}  // namespace foreshard::sql::planner
