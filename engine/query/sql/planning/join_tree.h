#pragma once
// Adjacent inner joins, as their inputs and all their conditions, from which another order can be
// built.
#include "engine/query/sql/graph.h"

namespace foreshard::sql::planner {

// From the worst to the best reason to join two inputs.
enum class Link : std::uint8_t {
    kNone,
    kCondition,
    kKey
};
Link linkOf(const Node& left, const Node& right, const Scalars& conjuncts);
// Null for any other node.
const JoinNode* innerJoinOf(const Node& node);
bool comparesTimes(const Scalar& conjunct);

class JoinTree {
public:
    // REQUIRES: innerJoinOf(root), and Node::consumers is up to date.
    explicit JoinTree(Node& root) : root_(root), join_(innerJoinOf(root)->join) { collect(root); }
    // Visits each tree of the graph, the upper ones first.
    static void forEach(Graph& graph, const std::function<void(JoinTree&)>& visit);

    const std::vector<Node*>& inputs() const { return inputs_; }
    const std::vector<Node*>& writtenJoins() const { return joins_; }
    // Those that no new join has taken.
    const Scalars& conjuncts() const { return conjuncts_; }

    // A new join, which takes the conditions that it can test.
    Node* join(Node* left, Node* right, Graph& graph);
    // REQUIRES: `top` joins all inputs.
    void replaceRoot(const Node& top);

private:
    void collect(Node& node);

    Node& root_;
    JoinOperator join_;
    std::vector<Node*> inputs_;
    std::vector<Node*> joins_;
    Scalars conjuncts_;
    ColumnSet notNull_;
};

}  // namespace foreshard::sql::planner
