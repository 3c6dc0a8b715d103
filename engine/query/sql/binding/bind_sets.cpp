// UNION, INTERSECT, EXCEPT and VALUES.
#include "engine/query/pipeline/scalar/result_types.h"
#include "engine/query/sql/binding/bind_expression.h"
#include "engine/query/sql/binding/bind_query.h"
#include "engine/query/sql/binding/parameter_types.h"

namespace foreshard::sql::planner {
namespace {

// The columns to which both queries convert.
Result<Relation> commonColumns(const Relation& left, const Relation& right, const Syntax& select,
                               Graph& graph)
{
    const std::string name = select["op"].text.substr(std::string_view("SETOP_").size());
    if (left.columns.size() != right.columns.size())
        return invalidAt(select.at, "the queries of " + name + " have "
                                        + std::to_string(left.columns.size()) + " and "
                                        + std::to_string(right.columns.size())
                                        + " columns: select the same number");
    Relation rows;
    for (const NamedColumn& column : left.columns) {
        const DataType first = graph.field(column.id).type;
        const DataType second = graph.field(right.columns[rows.columns.size()].id).type;
        const auto type = commonType(first, second);
        if (!type)
            return invalidAt(select.at, "column '" + column.name + "' of " + name + " is both "
                                            + nameOf(first.kind) + " and " + nameOf(second.kind)
                                            + ": add a CAST");
        rows.columns.push_back({column.name, graph.addColumn({column.name, *type})});
    }
    return rows;
}

// How often a row of INTERSECT or EXCEPT appears, given its numbers of copies on both sides.
Result<Node*> repeatByCounts(Node* groups, const Scalars& counts, bool intersects, Graph& graph)
{
    const TextPosition at = groups->at;
    const Scalar one = literalOf(TypeKind::kBigint, 1);
    FS_TRY(const Scalar copies, callAt(at, intersects ? "least" : "-", counts));
    FS_TRY(const Scalar appears, callAt(at, ">=", {copies, one}));
    FS_TRY(const Scalar array, callAt(at, "$array_of_size", {copies}));
    return graph.repeat(graph.filter(groups, {appears}), array).node;
}

// Groups the rows of both sides, of which `isLeft` tells the origin.
Result<Relation> compareSides(Relation rows, const Scalar& isLeft, const Syntax& select,
                              Graph& graph)
{
    const TextPosition at = select.at;
    const bool intersects = select["op"].text == "SETOP_INTERSECT";
    const bool counts = select.has("all");
    GroupNode group;
    for (NamedColumn& column : rows.columns) {
        const Scalar value = graph.column(column.id);
        column.id = graph.addColumn({column.name, value.type});
        group.keys[column.id] = value;
    }
    FS_TRY(const Scalar isRight, callAt(at, "not", {isLeft}));
    Scalars sides;
    for (const Scalar& side : {isLeft, isRight}) {
        const ColumnId id = graph.addColumn({sides.empty() ? "in_left" : "in_right",
                                             {counts ? TypeKind::kBigint : TypeKind::kBoolean}});
        group.calls.push_back(counts ? BoundCall{"count", {}, side, false, id, at}
                                     : BoundCall{"bool_or", {side}, {}, false, id, at});
        sides.push_back(graph.column(id));
    }
    rows.node = graph.add(std::move(group), {rows.node}, at);
    if (counts) {
        FS_TRY(rows.node, repeatByCounts(rows.node, sides, intersects, graph));
        return rows;
    }
    if (!intersects) {
        FS_TRY(sides[1], callAt(at, "not", {sides[1]}));
    }
    rows.node = graph.filter(rows.node, std::move(sides));
    return rows;
}

// A parameter in a select list or in a row of VALUES has the type of its column.
void suggestColumnTypes(const Syntax& list, const Relation& rows, const Catalog& catalog)
{
    if (catalog.parameters == nullptr || list.items.size() != rows.columns.size()) return;
    for (std::size_t i = 0; const Syntax& item : list.items)
        catalog.parameters->suggest(item.type == "ResTarget" ? item["val"] : item,
                                    catalog.graph.field(rows.columns[i++].id).type);
}

}  // namespace

Result<Relation> bindSetOperation(const Syntax& select, Catalog& catalog)
{
    Graph& graph = catalog.graph;
    FS_TRY(const Relation left, bindQuery(select["larg"], catalog));
    FS_TRY(const Relation right, bindQuery(select["rarg"], catalog));
    FS_TRY(Relation rows, commonColumns(left, right, select, graph));
    for (const char* side : {"larg", "rarg"})
        suggestColumnTypes(select[side]["targetList"], rows, catalog);
    FS_TRY(Node * first, catalog.convert(left, rows.ids(), select.at));
    FS_TRY(Node * second, catalog.convert(right, rows.ids(), select.at));
    if (select["op"].text == "SETOP_UNION") {
        rows.node = graph.add(UnionNode{}, {first, second}, select.at);
        return rows;
    }
    const ColumnId isLeft = graph.addColumn({"is_left", {TypeKind::kBoolean}});
    first = graph.extend(first, {{isLeft, literalOf(TypeKind::kBoolean, 1)}});
    second = graph.extend(second, {{isLeft, literalOf(TypeKind::kBoolean, 0)}});
    rows.node = graph.add(UnionNode{}, {first, second}, select.at);
    return compareSides(std::move(rows), graph.column(isLeft), select, graph);
}

Result<Relation> bindValues(const Syntax& lists, Catalog& catalog)
{
    Graph& graph = catalog.graph;
    Relation rows;
    std::vector<Scalars> columns(lists.items[0]["items"].items.size());
    for (const Syntax& list : lists.items) {
        FS_TRY(Scalars values, ExpressionBinder(catalog, rows).bindAll(list["items"]));
        if (values.size() != columns.size())
            return invalidAt(list.at, "this row of VALUES has " + std::to_string(values.size())
                                          + " values: give it " + std::to_string(columns.size())
                                          + ", like the first");
        for (std::size_t i = 0; i < values.size(); ++i)
            columns[i].push_back(std::move(values[i]));
    }
    const Graph::Copies copies = graph.repeat(graph.unit(lists.at), lists.items.size());
    Definitions values;
    for (const Scalars& column : columns) {
        FS_TRY(const Scalar value, chooseByNumber(lists.at, copies.number, column));
        const std::string name = "column" + std::to_string(values.size() + 1);
        rows.columns.push_back({name, graph.addColumn({name, value.type})});
        values[rows.columns.back().id] = value;
    }
    for (const Syntax& list : lists.items)
        suggestColumnTypes(list["items"], rows, catalog);
    rows.node = graph.extend(copies.node, std::move(values));
    return rows;
}

}  // namespace foreshard::sql::planner
