#include "engine/query/sql/binding/grouping_sets.h"

#include "engine/query/sql/binding/bind_expression.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

constexpr std::size_t kGroupingSetsMax = 256;

Status checkSetCount(std::size_t count, TextPosition at)
{
    if (count <= kGroupingSetsMax) return {};
    return tooLargeAt(at, "GROUP BY", kGroupingSetsMax, "grouping sets");
}

// Every union of a set from `first` and one from `second`.
Result<KeySets> combined(const KeySets& first, const KeySets& second, TextPosition at)
{
    FS_TRY_STATUS(checkSetCount(first.size() * second.size(), at));
    KeySets sets;
    for (const ColumnSet& one : first)
        for (const ColumnSet& other : second)
            sets.emplace_back(one).insert(other.begin(), other.end());
    return sets;
}

Result<KeySets> setsOf(const Syntax& item, const KeyBinder& bindKey)
{
    if (item.type == "RowExpr" && item.has("args")) {
        KeySets sets(1);
        for (const Syntax& part : item["args"].items) {
            FS_TRY(const KeySets own, setsOf(part, bindKey));
            FS_TRY(sets, combined(sets, own, part.at));
        }
        return sets;
    }
    if (item.type != "GroupingSet") {
        FS_TRY(ColumnSet keys, bindKey(item));
        return KeySets{std::move(keys)};
    }
    const std::string& kind = item["kind"].text;
    KeySets sets(kind == "GROUPING_SET_SETS" ? 0 : 1);
    for (const Syntax& part : item["content"].items) {
        FS_TRY(KeySets own, setsOf(part, bindKey));
        if (kind == "GROUPING_SET_CUBE") {
            own.emplace_back();
            FS_TRY(sets, combined(sets, own, part.at));
            continue;
        }
        if (kind == "GROUPING_SET_ROLLUP") own[0].insert(sets.back().begin(), sets.back().end());
        sets.insert(sets.end(), own.begin(), own.end());
        FS_TRY_STATUS(checkSetCount(sets.size(), part.at));
    }
    return sets;
}

// Has a bit for each key that the set lacks; that of the last key is the lowest.
Scalar groupingOf(const ColumnList& keys, const ColumnSet& set)
{
    std::int64_t bits = 0;
    for (const ColumnId key : keys)
        bits = 2 * bits + (set.contains(key) ? 0 : 1);
    return literalOf(TypeKind::kBigint, bits);
}

Node* addSingleSet(Graph& graph, Node* rows, GroupNode group, const ColumnSet& set,
                   const GroupingCalls& groupings, TextPosition at)
{
    Definitions constants;
    for (const auto& [id, value] : group.keys)
        if (!set.contains(id)) constants[id] = Scalar{.type = value.type};
    std::erase_if(group.keys, [&set](const auto& key) { return !set.contains(key.first); });
    for (const auto& [id, keys] : groupings)
        constants[id] = groupingOf(keys, set);
    group.keepsEmpty = set.empty();
    return graph.extend(graph.add(std::move(group), {rows}, at), std::move(constants));
}

// One stage gets a copy of each row for each set.
Result<Node*> addSeveralSets(Graph& graph, Node* rows, GroupNode group, const KeySets& sets,
                             const GroupingCalls& groupings, TextPosition at)
{
    const Graph::Copies copies = graph.repeat(rows, sets.size());
    for (auto& [id, value] : group.keys) {
        Scalars numbers{copies.number};
        for (std::size_t i = 0; i < sets.size(); ++i)
            if (sets[i].contains(id))
                numbers.push_back(literalOf(TypeKind::kBigint, static_cast<std::int64_t>(i + 1)));
        if (numbers.size() > sets.size()) continue;
        FS_TRY(const Scalar isInSet, callAt(at, "in", std::move(numbers)));
        FS_TRY(value, callAt(at, "case", {isInSet, value, Scalar{.type = value.type}}));
    }
    const ColumnId number = graph.addColumn({"grouping_set", copies.number.type});
    group.keys[number] = copies.number;
    Definitions values;
    for (const auto& [id, keys] : groupings) {
        Scalars bySet;
        for (const ColumnSet& set : sets)
            bySet.push_back(groupingOf(keys, set));
        FS_TRY(values[id], chooseByNumber(at, graph.column(number), bySet));
    }
    return graph.extend(graph.add(std::move(group), {copies.node}, at), std::move(values));
}

}  // namespace

Result<KeySets> bindGroupingSets(const Syntax& select, const KeyBinder& bindKey)
{
    KeySets sets(1);
    for (const Syntax& item : select["groupClause"].items) {
        FS_TRY(const KeySets own, setsOf(item, bindKey));
        FS_TRY(sets, combined(sets, own, item.at));
    }
    if (!select.has("groupDistinct")) return sets;
    const std::set<ColumnSet> distinct(sets.begin(), sets.end());
    return KeySets(distinct.begin(), distinct.end());
}

Result<Node*> addGroups(Graph& graph, Node* rows, const GroupNode& group, const KeySets& sets,
                        const GroupingCalls& groupings, TextPosition at)
{
    // An empty set has a row even without input, so it needs a stage of its own.
    KeySets keyed = sets;
    std::size_t totals = std::erase(keyed, ColumnSet{});
    Node* all = nullptr;
    if (keyed.size() == 1) all = addSingleSet(graph, rows, group, keyed[0], groupings, at);
    if (keyed.size() > 1) {
        FS_TRY(all, addSeveralSets(graph, rows, group, keyed, groupings, at));
    }
    Node* const total = totals > 0 ? addSingleSet(graph, rows, group, {}, groupings, at) : nullptr;
    for (; totals > 0; --totals)
        all = all == nullptr ? total : graph.add(UnionNode{}, {all, total}, at);
    return all;
}

}  // namespace foreshard::sql::planner
