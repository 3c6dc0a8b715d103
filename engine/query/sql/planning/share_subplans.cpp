// Merges equal operations with state, from the sources upwards. See docs/internals/planning.md.
#include "engine/query/sql/binding/flat_rows.h"
#include "engine/query/sql/planning/share_joins.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

// An aggregate, a top-N or an OVER. `values` has the meaning of each of its columns.
struct FlatOperation {
    Node* node = nullptr;
    Definitions values = {};
};

Scalar termOf(const std::string& name, Scalars arguments, std::int64_t number = 0)
{
    return {Scalar::Kind::kCall, {}, number, "$plan " + name, std::move(arguments)};
}

Scalar orderTerm(const std::vector<BoundOrder>& order)
{
    Scalars keys;
    for (const BoundOrder& key : order)
        keys.push_back(
            termOf(key.descending ? "desc" : "asc", {key.value}, key.nullsFirst ? 1 : 0));
    return termOf("order", std::move(keys));
}

Scalar callTerm(const BoundCall& call)
{
    const auto optional = [](const std::optional<Scalar>& value) {
        return termOf("optional", value ? Scalars{*value} : Scalars());
    };
    return termOf(call.function,
                  {termOf("arguments", call.arguments), optional(call.filter),
                   optional(call.collects), orderTerm(call.order)},
                  call.distinct ? 1 : 0);
}

Scalar frameTerm(const Frame& frame)
{
    const auto bound = [](std::optional<std::uint64_t> value) {
        return termOf(value ? "bound" : "none", {}, static_cast<std::int64_t>(value.value_or(0)));
    };
    return termOf("frame",
                  {termOf("partition", frame.partition), orderTerm(frame.order),
                   bound(frame.preceding), bound(frame.range)},
                  frame.withPeers ? 1 : 0);
}

Scalar windowTerm(const WindowNode& window, const Graph& graph)
{
    const auto& [size, every, offset, cumulates, sizeMonths, everyMonths, zone] = window.spec;
    Scalars terms{graph.column(window.time), textLiteral(zone),
                  termOf("partition", window.partition.value_or(Scalars()))};
    for (const std::int64_t number : {size, every, offset, sizeMonths, everyMonths})
        terms.push_back(literalOf(TypeKind::kBigint, number));
    return termOf("window", std::move(terms), cumulates ? 1 : 0);
}

// An aggregate assigns the windows below it by itself, so they are part of its meaning.
FlatRows rowsOfGroup(const Node& node, Signature& signature, const Graph& graph)
{
    const auto* const window = std::get_if<WindowNode>(&node.inputs[0]->operation);
    if (window == nullptr) return flatten(node.inputs[0], graph);
    FlatRows rows = flatten(node.inputs[0]->inputs[0], graph);
    signature.add({substituted(windowTerm(*window, graph), rows.values)});
    for (std::size_t i = 0; i < window->bounds.size(); ++i)
        rows.values[window->bounds[i]] = termOf("window bound", {}, static_cast<std::int64_t>(i));
    return rows;
}

std::optional<std::pair<Signature, FlatOperation>> describeOperation(Node& node, const Graph& graph)
{
    const auto* const group = std::get_if<GroupNode>(&node.operation);
    const auto* const over = std::get_if<OverNode>(&node.operation);
    const auto* const top = std::get_if<TopNode>(&node.operation);
    if (group == nullptr && over == nullptr && top == nullptr) return std::nullopt;
    Signature signature;
    const FlatRows rows =
        group != nullptr ? rowsOfGroup(node, signature, graph) : flatten(node.inputs[0], graph);
    Definitions added;
    Scalars settings;
    if (top != nullptr) {
        added[top->rank] = termOf("rank", {}, static_cast<std::int64_t>(top->top.kind));
        settings = {frameTerm(top->frame), termOf("limit", {}, std::int64_t(top->top.limit))};
    } else {
        for (const BoundCall& call : group != nullptr ? group->calls : over->calls)
            added[call.result] = callTerm(call);
        settings = {group != nullptr ? termOf("group", {}, group->keepsEmpty ? 1 : 0)
                                     : frameTerm(over->frame)};
    }
    if (group != nullptr) added.insert(group->keys.begin(), group->keys.end());
    FlatOperation flat{&node, group != nullptr ? Definitions() : rows.values};
    Scalars results;
    for (const auto& [id, value] : added)
        results.push_back(flat.values[id] = substituted(value, rows.values));
    signature.add(rows.base);
    signature.add(node.ttlMs);
    signature.add(sortedTerms(rows.filters));
    signature.add(substitutedAll(settings, rows.values));
    signature.add(sortedTerms(std::move(results)));
    return std::pair(std::move(signature), std::move(flat));
}

// False: the leader lacks a column of the member.
bool readFromLeader(const FlatOperation& member, const FlatOperation& leader, const Graph& graph)
{
    Definitions values;
    for (const auto& [id, meaning] : member.values) {
        const auto same =
            std::ranges::find(leader.values, meaning, &Definitions::value_type::second);
        if (same == leader.values.end()) return false;
        values[id] = graph.column(same->first);
    }
    replaceByProjection(*member.node, leader.node, std::move(values));
    return true;
}

bool onlySelects(const Node& node)
{
    return std::holds_alternative<ProjectNode>(node.operation)
           || std::holds_alternative<FilterNode>(node.operation);
}

// The nodes whose rows reach an output through projections and filters alone.
std::set<const Node*> nodesOfOutputs(const Graph& graph)
{
    std::set<const Node*> nodes;
    for (const Root& root : graph.roots) {
        const Node* node = root.node;
        while (onlySelects(*node))
            node = node->inputs[0];
        nodes.insert(node);
    }
    return nodes;
}

void shareOperations(const std::vector<Node*>& nodes, const std::set<const Node*>& ofOutputs,
                     const Graph& graph)
{
    std::vector<std::pair<Signature, FlatOperation>> all;
    for (Node* const node : nodes) {
        // An output reads an aggregate's state in place. Sharing would store its rows again.
        if (ofOutputs.contains(node) && std::holds_alternative<GroupNode>(node->operation))
            continue;
        if (auto described = describeOperation(*node, graph)) all.push_back(std::move(*described));
    }
    for (const std::vector<FlatOperation>& members : groupsOfEqual(std::move(all))) {
        std::size_t count = 1;
        for (const FlatOperation& member : std::span(members).subspan(1))
            count += readFromLeader(member, members.front(), graph) ? 1U : 0U;
        if (count > 1)
            members.front().node->reason =
                "computes " + std::to_string(count) + " equal subqueries once";
    }
}

}  // namespace

void shareSubplans(Graph& graph)
{
    // Equal operations have the same number of operations below them.
    std::map<const Node*, std::size_t> heights;
    std::map<std::size_t, std::vector<Node*>> levels;
    for (Node* const node : graph.sorted()) {
        std::size_t& height = heights[node];
        for (const Node* const input : node->inputs)
            height = std::max(height, heights.at(input));
        if (!onlySelects(*node)) levels[++height].push_back(node);
    }
    const std::set<const Node*> ofOutputs = nodesOfOutputs(graph);
    for (const auto& [height, nodes] : levels) {
        shareJoins(nodes, graph);
        shareOperations(nodes, ofOutputs, graph);
    }
}

}  // namespace foreshard::sql::planner
