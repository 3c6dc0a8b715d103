// Reorders inner joins whose written order has a needless cross product. There are no statistics,
// so any other order is kept.
#include "engine/query/sql/graph.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql::planner {
namespace {

// From the worst to the best reason to join two inputs.
enum class Link : std::uint8_t {
    kNone,
    kCondition,
    kKey
};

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

// Adjacent inner joins, as their inputs and all their conditions.
class JoinTree {
public:
    JoinTree(Node& root, std::set<const Node*>& visited)
        : root_(root), join_(innerJoinOf(root)->join)
    {
        collect(root, visited);
    }

    void reorder(Graph& graph)
    {
        // An interval join needs the time columns of its inputs, which another order may lose.
        if (keyless_ == 0 || hasKeylessIntervalJoin_ || inputs_.size() > Plan::kStagesMax + 1)
            return;
        std::size_t keyless = 0;
        while (inputs_.size() > 1)
            keyless += joinBestPair(graph) == Link::kKey ? 0U : 1U;
        if (keyless >= keyless_) return;
        root_.operation = inputs_[0]->operation;
        root_.inputs = inputs_[0]->inputs;
        root_.filteredNotNull = std::move(notNull_);
    }

private:
    void collect(Node& node, std::set<const Node*>& visited)
    {
        const JoinNode* const join = innerJoinOf(node);
        if (&node != &root_
            && (join == nullptr || node.consumers > 1 || join->join.ttlMs != join_.ttlMs))
            return inputs_.push_back(&node);
        visited.insert(&node);
        for (Node* const input : node.inputs)
            collect(*input, visited);
        conjuncts_.insert(conjuncts_.end(), join->conjuncts.begin(), join->conjuncts.end());
        notNull_.insert(node.filteredNotNull.begin(), node.filteredNotNull.end());
        if (linkOf(*node.inputs[0], *node.inputs[1], join->conjuncts) == Link::kKey) return;
        ++keyless_;
        if (std::ranges::any_of(join->conjuncts, comparesTimes)) hasKeylessIntervalJoin_ = true;
    }

    // Among equally good pairs, the one that is written first.
    Link joinBestPair(Graph& graph)
    {
        Link best = Link::kNone;
        std::pair<std::size_t, std::size_t> pair{0, 1};
        for (std::size_t i = 0; i < inputs_.size() && best != Link::kKey; ++i) {
            for (std::size_t j = i + 1; j < inputs_.size(); ++j) {
                const Link link = linkOf(*inputs_[i], *inputs_[j], conjuncts_);
                if (link <= best) continue;
                best = link;
                pair = {i, j};
            }
        }
        Node* const right = inputs_[pair.second];
        Node* const node = graph.add(JoinNode{join_}, {inputs_[pair.first], right}, right->at);
        Scalars& own = std::get<JoinNode>(node->operation).conjuncts;
        for (Scalar& conjunct : std::exchange(conjuncts_, {}))
            (usesOnly(conjunct, node->columns) ? own : conjuncts_).push_back(std::move(conjunct));
        inputs_[pair.first] = node;
        inputs_.erase(inputs_.begin() + static_cast<std::ptrdiff_t>(pair.second));
        return best;
    }

    Node& root_;
    JoinOperator join_;
    std::vector<Node*> inputs_;
    Scalars conjuncts_;
    ColumnSet notNull_;
    std::size_t keyless_ = 0;  // joins, as written
    bool hasKeylessIntervalJoin_ = false;
};

}  // namespace

void orderJoins(Graph& graph)
{
    std::set<const Node*> visited;
    for (std::vector<Node*> order = graph.sorted(); !order.empty(); order.pop_back()) {
        Node& node = *order.back();
        if (innerJoinOf(node) != nullptr && !visited.contains(&node))
            JoinTree(node, visited).reorder(graph);
    }
}

}  // namespace foreshard::sql::planner
