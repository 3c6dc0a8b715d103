#include "engine/query/sql/planning/join_tree.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql::planner {

Link linkOf(const Node& left, const Node& right, const Scalars& conjuncts)
{
    Link link = Link::kNone;
    for (const Scalar& conjunct : conjuncts) {
        if (!usesAny(conjunct, left.columns) || !usesAny(conjunct, right.columns)) continue;
        const auto inEither = [&](ColumnId id) {
            return left.columns.contains(id) || right.columns.contains(id);
        };
        if (!std::ranges::all_of(columnsOf({conjunct}), inEither)) continue;
        const auto test = comparisonOf(asEquality(conjunct), left.columns);
        link = std::max(link, test && test->name == "=" ? Link::kKey : Link::kCondition);
    }
    return link;
}

const JoinNode* innerJoinOf(const Node& node)
{
    const auto* const join = std::get_if<JoinNode>(&node.operation);
    return join != nullptr && join->join.kind == JoinKind::kInner && !join->versions ? join
                                                                                     : nullptr;
}

bool comparesTimes(const Scalar& conjunct)
{
    return !conjunct.arguments.empty() && conjunct.arguments[0].type.kind == TypeKind::kTimestamp;
}

void JoinTree::forEach(Graph& graph, const std::function<void(JoinTree&)>& visit)
{
    std::set<const Node*> visited;
    for (std::vector<Node*> order = graph.sorted(); !order.empty(); order.pop_back()) {
        Node& node = *order.back();
        if (innerJoinOf(node) == nullptr || visited.contains(&node)) continue;
        JoinTree tree(node);
        visited.insert(tree.joins_.begin(), tree.joins_.end());
        visit(tree);
    }
}

void JoinTree::collect(Node& node)
{
    const JoinNode* const join = innerJoinOf(node);
    if (&node != &root_
        && (join == nullptr || node.consumers > 1 || join->join.ttlMs != join_.ttlMs))
        return inputs_.push_back(&node);
    for (Node* const input : node.inputs)
        collect(*input);
    joins_.push_back(&node);
    conjuncts_.insert(conjuncts_.end(), join->conjuncts.begin(), join->conjuncts.end());
    notNull_.insert(node.filteredNotNull.begin(), node.filteredNotNull.end());
}

Node* JoinTree::join(Node* left, Node* right, Graph& graph)
{
    Node* const node = graph.add(JoinNode{join_}, {left, right}, right->at);
    Scalars& own = std::get<JoinNode>(node->operation).conjuncts;
    for (Scalar& conjunct : std::exchange(conjuncts_, {}))
        (usesOnly(conjunct, node->columns) ? own : conjuncts_).push_back(std::move(conjunct));
    return node;
}

void JoinTree::replaceRoot(const Node& top)
{
    root_.operation = top.operation;
    root_.inputs = top.inputs;
    root_.filteredNotNull = notNull_;
    if (root_.reason.empty()) root_.reason = top.reason;
}

}  // namespace foreshard::sql::planner
