#include "engine/query/sql/planning/frame_joins.h"

#include "engine/query/pipeline/operators/aggregation/aggregate_calls.h"
#include "engine/query/sql/functions/composed_calls.h"
#include "engine/query/sql/functions/row_functions.h"

#include <algorithm>
#include <span>

namespace foreshard::sql::planner {
namespace {

// Defines a new column for each value.
Scalars copiesOf(Graph& graph, const Scalars& values, Definitions& definitions)
{
    Scalars copies;
    for (const Scalar& value : values) {
        const ColumnId id = graph.addColumn({graph.describe(value), value.type});
        definitions[id] = value;
        copies.push_back(graph.column(id));
    }
    return copies;
}

Scalars withPartition(const FramePositions& frame, Scalars positions)
{
    positions.insert(positions.begin(), frame.partition.begin(), frame.partition.end());
    return positions;
}

// NULL equals NULL.
Result<Node*> joinOnKeys(Graph& graph, JoinKind kind, std::array<Node*, 2> sides,
                         const Scalars& left, const Scalars& right)
{
    JoinNode join{{.kind = kind}};
    for (std::size_t i = 0; i < left.size(); ++i) {
        FS_TRY(join.conjuncts.emplace_back(),
               formula("not", {formula("is_distinct", {left[i], right[i]})}));
    }
    return graph.add(std::move(join), {sides[0], sides[1]}, sides[0]->at);
}

Result<Node*> joinValues(Graph& graph, Node* rows, Node* source, const FrameJoins::Joined& joined)
{
    const FramePositions& frame = joined.frame;
    ProjectNode found{joined.values, true};
    const Scalars keys = copiesOf(graph, withPartition(frame, {frame.own}), found.values);
    Node* const values = graph.add(std::move(found), {source}, rows->at);
    return joinOnKeys(graph, JoinKind::kLeft, {rows, values}, withPartition(frame, {frame.first}),
                      keys);
}

// Repeats each of the different frames for its positions. `bounds` are its first and last position,
// and the excluded ones.
Result<Graph::Copies> positionsIn(Graph& graph, Node* frames, std::span<const Scalar> bounds)
{
    const RowCall series{{Scalar::Kind::kCall,
                          {TypeKind::kJson},
                          kNullCell,
                          "$series",
                          {bounds[0], bounds[1], wholeNumber(1)}},
                         graph.addColumn({"position", {TypeKind::kJson}})};
    FS_TRY(Graph::Copies copies, expandRowCalls(graph, frames, {series}, {.at = frames->at}));
    FS_TRY(copies.number, makeCast(graph.column(series.element), {TypeKind::kBigint}));
    if (bounds.size() == 2) return copies;
    const Scalar& position = copies.number;
    FS_TRY(const Scalar stays,
           formula("or", {formula("<", {position, bounds[2]}), formula(">", {position, bounds[3]}),
                          bounds.size() > 4 ? formula("=", {position, bounds[4]})
                                            : literalOf(TypeKind::kBoolean, 0)}));
    copies.node = graph.filter(copies.node, {stays});
    return copies;
}

Result<Node*> joinAggregates(Graph& graph, Node* rows, Node* source,
                             const FrameJoins::Joined& joined)
{
    const FramePositions& frame = joined.frame;
    Scalars identity = withPartition(frame, {frame.first, frame.last});
    identity.insert(identity.end(), frame.excluded.begin(), frame.excluded.end());
    GroupNode different;
    const Scalars keys = copiesOf(graph, identity, different.keys);
    FS_TRY(const Graph::Copies wanted,
           positionsIn(graph, graph.add(std::move(different), {source}, rows->at),
                       std::span(keys).subspan(frame.partition.size())));

    ProjectNode members{{}, true};
    const Scalars places = copiesOf(graph, withPartition(frame, {frame.own}), members.values);
    GroupNode group{{}, joined.calls};
    const auto copy = [&](Scalar& value) { value = copiesOf(graph, {value}, members.values)[0]; };
    for (BoundCall& call : group.calls) {
        std::ranges::for_each(call.arguments, copy);
        if (call.filter) copy(*call.filter);
        for (BoundOrder& key : call.order)
            copy(key.value);
    }
    Scalars sought(keys.begin(), keys.begin() + std::ssize(frame.partition));
    sought.push_back(wanted.number);
    FS_TRY(Node* const pairs,
           joinOnKeys(graph, JoinKind::kInner,
                      {wanted.node, graph.add(std::move(members), {source}, rows->at)}, sought,
                      places));
    const Scalars groupKeys = copiesOf(graph, keys, group.keys);
    return joinOnKeys(graph, JoinKind::kLeft,
                      {rows, graph.add(std::move(group), {pairs}, rows->at)}, identity, groupKeys);
}

}  // namespace

Scalar FrameJoins::addValue(Graph& graph, const FramePositions& frame, const Scalar& value)
{
    const auto fits = [&frame](const Joined& one) {
        return one.frame == frame && one.calls.empty();
    };
    const auto known = std::ranges::find_if(joined_, fits);
    Definitions& values =
        (known == joined_.end() ? joined_.emplace_back(Joined{frame}) : *known).values;
    for (const auto& [id, other] : values)
        if (other == value) return graph.column(id);
    return copiesOf(graph, {value}, values)[0];
}

Result<Scalar> FrameJoins::addAggregate(Graph& graph, const FramePositions& frame, BoundCall call)
{
    std::vector<DataType> types;
    for (const Scalar& argument : call.arguments)
        types.push_back(argument.type);
    FS_TRY(const DataType type,
           located(call.at, aggregateType(call.function, types, call.distinct, false)));
    const auto fits = [&frame](const Joined& one) {
        return one.frame == frame && one.values.empty();
    };
    const auto known = std::ranges::find_if(joined_, fits);
    std::vector<BoundCall>& calls =
        (known == joined_.end() ? joined_.emplace_back(Joined{frame}) : *known).calls;
    for (const BoundCall& other : calls)
        if (other.isLike(call)) return graph.column(other.result);
    call.result = graph.addColumn({call.function, type});
    return graph.column(calls.emplace_back(std::move(call)).result);
}

ColumnSet FrameJoins::results() const
{
    ColumnSet columns;
    for (const Joined& joined : joined_) {
        for (const auto& value : joined.values)
            columns.insert(value.first);
        for (const BoundCall& call : joined.calls)
            columns.insert(call.result);
    }
    return columns;
}

Status FrameJoins::regroup(const std::function<Status(Scalar&)>& visit)
{
    Status status;
    const auto visitOne = [&](Scalar& value) {
        if (status.ok()) status = visit(value);
    };
    for (Joined& joined : joined_) {
        std::ranges::for_each(joined.frame.partition, visitOne);
        visitOne(joined.frame.first);
        visitOne(joined.frame.last);
        Operation parts = GroupNode{joined.values, joined.calls};
        forEachExpression(parts, visitOne);
        joined.values = std::get<GroupNode>(parts).keys;
        joined.calls = std::get<GroupNode>(parts).calls;
    }
    return status;
}

Result<Node*> FrameJoins::build(Graph& graph, Node* rows, TextPosition at) const
{
    Node* const numbered = rows;
    for (const Joined& joined : joined_) {
        FS_TRY(rows,
               (joined.calls.empty() ? joinValues : joinAggregates)(graph, rows, numbered, joined));
        FS_TRY_STATUS(graph.checkSize(at));
    }
    return rows;
}

}  // namespace foreshard::sql::planner
