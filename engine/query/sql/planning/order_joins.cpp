// Reorders inner joins whose written order has a needless cross product.
#include "engine/query/sql/planning/join_tree.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

// Among equally good pairs, the one that is written first.
Link joinBestPair(JoinTree& tree, std::vector<Node*>& inputs, Graph& graph)
{
    Link best = Link::kNone;
    std::pair<std::size_t, std::size_t> pair{0, 1};
    for (std::size_t i = 0; i < inputs.size() && best != Link::kKey; ++i) {
        for (std::size_t j = i + 1; j < inputs.size() && best != Link::kKey; ++j) {
            const Link link = linkOf(*inputs[i], *inputs[j], tree.conjuncts());
            if (link <= best) continue;
            best = link;
            pair = {i, j};
        }
    }
    inputs[pair.first] = tree.join(inputs[pair.first], inputs[pair.second], graph);
    inputs.erase(inputs.begin() + static_cast<std::ptrdiff_t>(pair.second));
    return best;
}

void avoidCrossProducts(JoinTree& tree, Graph& graph)
{
    constexpr std::size_t kInputsMax = 128;
    std::size_t written = 0;
    for (const Node* const node : tree.writtenJoins()) {
        const Scalars& conjuncts = innerJoinOf(*node)->conjuncts;
        if (linkOf(*node->inputs[0], *node->inputs[1], conjuncts) == Link::kKey) continue;
        // An interval join needs the time columns of its inputs, which another order may lose.
        if (std::ranges::any_of(conjuncts, comparesTimes)) return;
        ++written;
    }
    std::vector<Node*> inputs = tree.inputs();
    if (written == 0 || inputs.size() > kInputsMax) return;
    std::size_t keyless = 0;
    while (inputs.size() > 1)
        keyless += joinBestPair(tree, inputs, graph) == Link::kKey ? 0U : 1U;
    if (keyless < written) tree.replaceRoot(*inputs[0]);
}

}  // namespace

void orderJoins(Graph& graph)
{
    JoinTree::forEach(graph, [&graph](JoinTree& tree) { avoidCrossProducts(tree, graph); });
}

}  // namespace foreshard::sql::planner
