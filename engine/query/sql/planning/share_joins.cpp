#include "engine/query/sql/planning/share_joins.h"

#include "engine/query/sql/binding/flat_rows.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

struct FlatJoin {
    Node* node = nullptr;
    std::array<FlatRows, 2> sides;

    const JoinNode& join() const { return std::get<JoinNode>(node->operation); }
};

// Both sides may have the same base, so a column of side S gets the number 2 * id + S.
Scalar onSide(Scalar value, std::size_t side)
{
    if (isColumn(value)) value.cell = 2 * value.cell + static_cast<std::int64_t>(side);
    for (Scalar& argument : value.arguments)
        argument = onSide(std::move(argument), side);
    return value;
}

Scalars conditionOf(const FlatJoin& flat)
{
    Definitions values;
    for (const std::size_t side : {0U, 1U})
        for (const auto& [id, value] : flat.sides[side].values)
            values[id] = onSide(value, side);
    Scalars conjuncts = substitutedAll(flat.join().conjuncts, values);
    for (Scalar& conjunct : conjuncts)
        if (isCall(conjunct, "=")) conjunct.arguments = sortedTerms(conjunct.arguments);
    return sortedTerms(std::move(conjuncts));
}

bool mayLiftFilters(const FlatJoin& flat, std::size_t side)
{
    const JoinOperator& join = flat.join().join;
    const FlatRows& rows = flat.sides[side];
    const bool keepsSide =
        join.kind == JoinKind::kInner
        || (join.kind != JoinKind::kFull && (join.kind == JoinKind::kRight) == (side == 1));
    // Other queries' rows would keep keys alive, and could fail in expressions that a filter
    // guards.
    return keepsSide && join.ttlMs == 0 && flat.node->ttlMs == 0
           && std::ranges::none_of(rows.filters, callsLua)
           && std::ranges::all_of(rows.values, [&rows](const auto& value) {
                  return rows.filters.empty() || value.second.kind != Scalar::Kind::kCall;
              });
}

// With differing filters on both sides, the shared join could emit pairs that no query wants.
Signature signatureOf(const FlatJoin& flat, std::size_t liftedSide)
{
    Signature signature;
    signature.add(static_cast<std::int64_t>(flat.join().join.kind));
    signature.add(flat.join().join.ttlMs);
    signature.add(flat.node->ttlMs);
    signature.add(conditionOf(flat));
    for (const std::size_t side : {0U, 1U}) {
        const bool lifts = side == liftedSide && mayLiftFilters(flat, side);
        signature.add(flat.sides[side].base);
        signature.add(lifts ? 1 : 0);
        signature.add(lifts ? Scalars() : sortedTerms(flat.sides[side].filters));
    }
    return signature;
}

// Whether `wide` accepts all rows that `narrow` does, as far as two bounds show it.
bool includesRowsOf(const Scalar& wide, const Scalar& narrow)
{
    if (wide == narrow) return true;
    const bool isLower = isCall(wide, ">") || isCall(wide, ">=");
    if ((!isLower && !isCall(wide, "<") && !isCall(wide, "<=")) || !isCall(narrow, wide.text)
        || wide.arguments[0] != narrow.arguments[0])
        return false;
    const Scalar& one = wide.arguments[1];
    const Scalar& other = narrow.arguments[1];
    const TypeKind kind = one.type.kind;
    const bool hasOrderedCells = kind == TypeKind::kBigint || kind == TypeKind::kDecimal
                                 || kind == TypeKind::kDate || kind == TypeKind::kTimestamp;
    return hasOrderedCells && one.type == other.type && isConstantOf(one, kind)
           && isConstantOf(other, kind) && (one.cell < other.cell) == isLower;
}

Scalar disjunctionOf(const Scalars& conditions)
{
    Scalars needed;
    for (const Scalar& condition : conditions) {
        const auto includesIt = [&](const Scalar& one) { return includesRowsOf(one, condition); };
        if (std::ranges::any_of(needed, includesIt)) continue;
        std::erase_if(needed, [&](const Scalar& one) { return includesRowsOf(condition, one); });
        needed.push_back(condition);
    }
    if (needed.size() == 1) return needed.front();
    return {Scalar::Kind::kCall, {TypeKind::kBoolean}, kNullCell, "or", std::move(needed)};
}

// One input of the shared join.
class SharedSide {
public:
    SharedSide(std::vector<FlatJoin>& members, std::size_t side, Graph& graph)
        : graph_(graph), base_(members.front().sides[side].base)
    {
        const auto isCommon = [&](const Scalar& conjunct) {
            return std::ranges::all_of(members, [&](const FlatJoin& member) {
                return std::ranges::count(member.sides[side].filters, conjunct) > 0;
            });
        };
        // A conjunct may guard those after it, so only leading ones are taken out.
        const Scalars& first = members.front().sides[side].filters;
        filters_.assign(first.begin(), std::ranges::find_if_not(first, isCommon));
        Scalars alternatives;
        for (FlatJoin& member : members) {
            Scalars& own = member.sides[side].filters;
            std::erase_if(
                own, [this](const Scalar& one) { return std::ranges::count(filters_, one) > 0; });
            if (const auto condition = conjunctionOf(own)) alternatives.push_back(*condition);
        }
        if (alternatives.size() < members.size()) return;
        addConjuncts(disjunctionOf(alternatives), filters_);
    }

    // Adds the member's columns, and the conditions that it needs above the join.
    void expose(const FlatRows& rows, Definitions& columns, Scalars& conjuncts)
    {
        for (const auto& [id, value] : rows.values)
            columns[id] = columnWith(value, graph_.field(id).name);
        const ColumnSet tested = columnsOf(rows.filters);
        // The join stores the result of a test, rather than a text that may be long.
        if (std::ranges::any_of(tested, [&](auto id) { return graph_.field(id).type.isText(); }))
            return conjuncts.push_back(
                columnWith(*conjunctionOf(rows.filters), "test" + std::to_string(++tests_)));
        Definitions stored;
        for (const ColumnId id : tested)
            stored[id] = columnWith(graph_.column(id), graph_.field(id).name);
        std::ranges::move(substitutedAll(rows.filters, stored), std::back_inserter(conjuncts));
    }

    Node* finish(TextPosition at)
    {
        return graph_.add(ProjectNode{values_, true}, {graph_.filter(base_, filters_)}, at);
    }

private:
    Scalar columnWith(const Scalar& value, const std::string& name)
    {
        for (const auto& [id, known] : values_)
            if (known == value) return graph_.column(id);
        const ColumnId id = graph_.addColumn({name, value.type});
        values_[id] = value;
        return graph_.column(id);
    }

    Graph& graph_;
    Node* base_;
    Scalars filters_;
    Definitions values_;
    std::size_t tests_ = 0;
};

void mergeJoins(std::vector<FlatJoin> members, Graph& graph)
{
    std::array sides{SharedSide(members, 0, graph), SharedSide(members, 1, graph)};
    std::vector<Definitions> columns(members.size());
    std::vector<Scalars> lifted(members.size());
    for (std::size_t i = 0; i < members.size(); ++i)
        for (const std::size_t side : {0U, 1U})
            sides[side].expose(members[i].sides[side], columns[i], lifted[i]);
    const Node& first = *members.front().node;
    JoinNode join = members.front().join();
    join.conjuncts = substitutedAll(join.conjuncts, columns.front());
    Node* const shared = graph.add(
        std::move(join), {sides[0].finish(first.at), sides[1].finish(first.at)}, first.at);
    shared->ttlMs = first.ttlMs;
    shared->reason = "computes " + std::to_string(members.size()) + " equal joins once";
    if (!std::ranges::all_of(lifted, &Scalars::empty))
        shared->reason += "; their differing filters follow it";
    for (std::size_t i = 0; i < members.size(); ++i) {
        Node& node = *members[i].node;
        std::erase_if(columns[i],
                      [&](const auto& one) { return !node.columns.contains(one.first); });
        replaceByProjection(node, graph.filter(shared, std::move(lifted[i])),
                            std::move(columns[i]));
    }
}

}  // namespace

void shareJoins(const std::vector<Node*>& nodes, Graph& graph)
{
    for (const std::size_t liftedSide : {0U, 1U}) {
        std::vector<std::pair<Signature, FlatJoin>> joins;
        for (Node* const node : nodes) {
            const auto* const join = std::get_if<JoinNode>(&node->operation);
            if (join == nullptr || join->versions || !join->nullTested[0].empty()) continue;
            FlatJoin flat{node, {flatten(node->inputs[0], graph), flatten(node->inputs[1], graph)}};
            // Each table has its own range of columns, so they order the sides of an inner join.
            if (join->join.kind == JoinKind::kInner
                && flat.sides[1].base->columns < flat.sides[0].base->columns)
                std::swap(flat.sides[0], flat.sides[1]);
            joins.emplace_back(signatureOf(flat, liftedSide), flat);
        }
        for (std::vector<FlatJoin>& members : groupsOfEqual(std::move(joins)))
            mergeJoins(std::move(members), graph);
    }
}

}  // namespace foreshard::sql::planner
