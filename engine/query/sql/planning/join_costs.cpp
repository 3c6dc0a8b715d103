// Orders inner joins by the rows that they store. See docs/internals/planning.md.
#include "engine/query/sql/planning/join_tree.h"
#include "engine/query/sql/planning/row_estimates.h"

#include <algorithm>
#include <bit>
#include <cmath>

namespace foreshard::sql::planner {
namespace {

constexpr std::size_t kCostedInputsMax = 10;
// Estimates are rough, so a small gain keeps the written order.
constexpr double kCostShareMax = 0.8;

using InputSet = std::uint32_t;  // one bit for each input of a tree

// The order of other joins can decide which rows meet, or which are late.
bool isOrderFree(const JoinTree& tree)
{
    return std::ranges::none_of(tree.conjuncts(), comparesTimes)
           && std::ranges::all_of(tree.writtenJoins(), [](const Node* node) {
                  return node->ttlMs == 0 && innerJoinOf(*node)->join.ttlMs == 0;
              });
}

class JoinCosts {
public:
    JoinCosts(JoinTree& tree, RowEstimates& estimates) : tree_(tree)
    {
        for (const Node* const input : tree.inputs())
            inputs_.push_back(estimates.of(*input));
        for (const Scalar& conjunct : tree.conjuncts())
            addCondition(conjunct);
        for (InputSet set = 0; set < InputSet{1} << inputs_.size(); ++set)
            best_.push_back(bestOrderOf(set));
    }

    void reorder(Graph& graph)
    {
        const auto all = static_cast<InputSet>(best_.size() - 1);
        double written = 0;
        for (const Node* const node : tree_.writtenJoins())
            if (const InputSet set = inputsWith(node->columns); set != all)
                written += best_[set].rows;
        if (best_[all].cost < kCostShareMax * written) tree_.replaceRoot(*build(all, graph));
    }

private:
    struct Order {
        double rows = 1;
        double cost = INFINITY;  // the rows of all joins below this one
        InputSet left = 0;
    };
    struct Equality {
        InputSet inputs = 0;
        ColumnSet columns;
        ColumnSet equated = {};  // with those of other equalities
    };

    InputSet inputsWith(const ColumnSet& columns) const
    {
        InputSet set = 0;
        for (std::size_t i = 0; i < inputs_.size(); ++i)
            for (const ColumnId id : columns)
                set |= tree_.inputs()[i]->columns.contains(id) ? InputSet{1} << i : 0;
        return set;
    }

    void addCondition(const Scalar& conjunct)
    {
        const Scalar test = asEquality(conjunct);
        const auto inputsOf = [&](std::size_t i) {
            return inputsWith(columnsOf({test.arguments[i]}));
        };
        if (!isCall(test, "=") || !std::has_single_bit(inputsOf(0))
            || !std::has_single_bit(inputsOf(1)) || inputsOf(0) == inputsOf(1)) {
            others_.emplace_back(inputsWith(columnsOf({test})), selectivityOf(test));
            return;
        }
        Equality added{inputsOf(0) | inputsOf(1), columnsOf({test}), columnsOf({test})};
        for (const Equality& other : equalities_)
            if (usesAny(test, other.equated))
                added.equated.insert(other.equated.begin(), other.equated.end());
        for (Equality& other : equalities_)
            if (isSubset(other.equated, added.equated)) other.equated = added.equated;
        equalities_.push_back(std::move(added));
    }

    // Equated columns are assumed to hold the keys of the smallest table among them.
    double distinctValuesOf(const Equality& equality) const
    {
        double least = INFINITY;
        for (InputSet set = inputsWith(equality.equated); set != 0; set &= set - 1)
            least = std::min(least, firstOf(set).unfiltered);
        return std::max(1.0, least);
    }

    const RowEstimate& firstOf(InputSet set) const
    {
        return inputs_[static_cast<std::size_t>(std::countr_zero(set))];
    }

    double rowsOf(InputSet set) const
    {
        double rows = 1;
        for (InputSet rest = set; rest != 0; rest &= rest - 1)
            rows *= firstOf(rest).rows;
        // Several equalities between two inputs are one key.
        std::map<InputSet, double> divisors;
        for (const Equality& one : equalities_) {
            if ((one.inputs & ~set) != 0) continue;
            const double limit = std::min(firstOf(one.inputs).unfiltered,
                                          firstOf(one.inputs & (one.inputs - 1)).unfiltered);
            double& divisor = divisors.try_emplace(one.inputs, 1).first->second;
            divisor = std::min(divisor * distinctValuesOf(one), std::max(1.0, limit));
        }
        for (const auto& [inputs, divisor] : divisors)
            rows /= divisor;
        for (const auto& [inputs, share] : others_)
            rows *= (inputs & ~set) == 0 ? share : 1;
        return std::max(1.0, rows);
    }

    // Without sizes, only a join on a primary key is known not to multiply rows.
    bool mayJoin(InputSet left, InputSet right) const
    {
        ColumnSet columns;
        for (const Equality& one : equalities_)
            if ((one.inputs & left) != 0 && (one.inputs & right) != 0)
                columns.insert(one.columns.begin(), one.columns.end());
        const auto isKeyOf = [&](InputSet side) {
            return std::has_single_bit(side)
                   && std::ranges::any_of(firstOf(side).keys, [&](const ColumnSet& key) {
                          return isSubset(key, columns);
                      });
        };
        return !columns.empty()
               && (std::ranges::all_of(inputs_, &RowEstimate::isMeasured) || isKeyOf(left)
                   || isKeyOf(right));
    }

    Order bestOrderOf(InputSet set) const
    {
        Order best{rowsOf(set), std::has_single_bit(set) ? 0 : INFINITY};
        const auto costOf = [this](InputSet part) {
            return std::has_single_bit(part) ? 0 : best_[part].cost + best_[part].rows;
        };
        // The left side has the input that is written first.
        for (InputSet left = (set - 1) & set; left != 0; left = (left - 1) & set) {
            const InputSet right = set ^ left;
            const double cost = costOf(left) + costOf(right);
            if (std::countr_zero(left) < std::countr_zero(right) && cost < best.cost
                && mayJoin(left, right))
                best = {best.rows, cost, left};
        }
        return best;
    }

    Node* build(InputSet set, Graph& graph)
    {
        if (std::has_single_bit(set))
            return tree_.inputs()[static_cast<std::size_t>(std::countr_zero(set))];
        Node* const left = build(best_[set].left, graph);
        Node* const node = tree_.join(left, build(set ^ best_[set].left, graph), graph);
        node->ttlMs = 0;
        constexpr double kShownRowsMax = 1e18;
        const auto rows = std::llround(std::min(best_[set].rows, kShownRowsMax));
        node->reason =
            std::ranges::all_of(inputs_, &RowEstimate::isMeasured)
                ? "ordered by table sizes and filters; estimated rows: " + std::to_string(rows)
                : "ordered by primary keys and filters";
        return node;
    }

    JoinTree& tree_;
    std::vector<RowEstimate> inputs_;
    std::vector<Equality> equalities_;
    std::vector<std::pair<InputSet, double>> others_;  // with their selectivity
    std::vector<Order> best_;                          // by InputSet
};

// IN and EXISTS filter the one input that they test, so that the joins store fewer rows.
void lowerSemiJoin(Node& node, Graph& graph)
{
    const auto* const semi = std::get_if<JoinNode>(&node.operation);
    if (semi == nullptr || semi->join.kind != JoinKind::kSemi || semi->join.ttlMs != 0
        || node.ttlMs != 0 || std::ranges::any_of(semi->conjuncts, comparesTimes))
        return;
    Node& root = *node.inputs[0];
    if (innerJoinOf(root) == nullptr || root.consumers > 1) return;
    const JoinTree tree(root);
    if (!isOrderFree(tree)) return;
    ColumnSet tested = columnsOf(semi->conjuncts);
    std::erase_if(tested, [&root](ColumnId id) { return !root.columns.contains(id); });
    RowEstimates estimates;
    for (Node* const join : tree.writtenJoins()) {
        for (Node*& input : join->inputs) {
            if (tested.empty() || std::ranges::count(tree.inputs(), input) == 0
                || !isSubset(tested, input->columns) || !estimates.of(root).isMeasured)
                continue;
            input = graph.add(*semi, {input, node.inputs[1]}, node.at);
            input->ttlMs = 0;
            input->reason = "filters its table before the joins";
            node.operation = ProjectNode{};
            return node.inputs.pop_back();
        }
    }
}

}  // namespace

void orderJoinsByCost(Graph& graph)
{
    for (Node* const node : graph.sorted())
        lowerSemiJoin(*node, graph);
    RowEstimates estimates;
    JoinTree::forEach(graph, [&](JoinTree& tree) {
        const std::size_t inputs = tree.inputs().size();
        if (inputs > 2 && inputs <= kCostedInputsMax && isOrderFree(tree))
            JoinCosts(tree, estimates).reorder(graph);
    });
}

}  // namespace foreshard::sql::planner
