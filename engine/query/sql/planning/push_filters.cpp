#include "engine/query/sql/graph.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql::planner {
namespace {

// A condition that moves below a projection repeats its expressions, up to this size.
constexpr std::size_t kInlinedTermsMax = 32;

void moveIf(Scalars& from, Scalars& to, const std::function<bool(const Scalar&)>& moves)
{
    for (Scalar& conjunct : std::exchange(from, {}))
        (moves(conjunct) ? to : from).push_back(std::move(conjunct));
}

void moveWithin(Scalars& from, Scalars& to, const ColumnSet& columns)
{
    moveIf(from, to, [&](const Scalar& conjunct) { return usesOnly(conjunct, columns); });
}

void moveInlined(Scalars& from, Scalars& to, const Definitions& values, const ColumnSet& columns)
{
    ColumnSet large;
    for (const auto& [id, value] : values)
        if (termCount(value) > kInlinedTermsMax) large.insert(id);
    for (Scalar& conjunct : std::exchange(from, {})) {
        const Scalar inlined = usesAny(conjunct, large) ? conjunct : substituted(conjunct, values);
        if (usesOnly(inlined, columns)
            && termCount(inlined) <= std::max(kInlinedTermsMax, termCount(conjunct)))
            addConjuncts(inlined, to);
        else
            from.push_back(std::move(conjunct));
    }
}

// Removes the conjuncts that the returned limit implies.
std::optional<std::uint64_t> takeRankLimit(Scalars& conjuncts, ColumnId rank)
{
    std::optional<std::uint64_t> limit;
    Scalars implied;
    moveIf(conjuncts, implied, [&](const Scalar& conjunct) {
        const auto test = comparisonOf(conjunct, {rank});
        if (!test || test->name[0] == '>' || !isColumn(test->left)
            || !isConstantOf(test->right, TypeKind::kBigint))
            return false;
        const std::int64_t last = test->right.cell - (test->name == "<" ? 1 : 0);
        limit = std::min(limit.value_or(UINT64_MAX),
                         static_cast<std::uint64_t>(std::max<std::int64_t>(last, 1)));
        return test->name == "=" ? last == 1 : last >= 1;
    });
    return limit;
}

void findTopN(Node& node, Scalars& conjuncts)
{
    const auto* const over = std::get_if<OverNode>(&node.operation);
    if (over == nullptr || over->calls.size() != 1 || over->calls[0].filter) return;
    const BoundCall& call = over->calls[0];
    TopNode top{over->frame, {}, call.result};
    if (call.function == "rank")
        top.top.kind = RankKind::kRank;
    else if (call.function == "dense_rank")
        top.top.kind = RankKind::kDenseRank;
    else if (call.function != "row_number")
        return;
    const auto limit = takeRankLimit(conjuncts, call.result);
    if (!limit) return;
    top.top.limit = *limit;
    node.operation = std::move(top);
}

// Divides the conjuncts above a node among the node and its inputs.
struct Division {
    const Node& node;
    Scalars& above;
    std::vector<Scalars>& below;

    const ColumnSet& input(std::size_t side = 0) const { return node.inputs[side]->columns; }

    void operator()(const ScanNode& /*scan*/) const {}
    void operator()(const UnitNode& /*unit*/) const {}
    void operator()(const UnionNode& /*all*/) const
    {
        below.assign(below.size(), std::exchange(above, {}));
    }
    void operator()(const UnnestNode& /*unnest*/) const { moveWithin(above, below[0], input()); }
    void operator()(const WindowNode& /*window*/) const { moveWithin(above, below[0], input()); }
    void operator()(const ArrivalNode& /*arrival*/) const { moveWithin(above, below[0], input()); }
    void operator()(const ClockNode& /*clock*/) const { moveWithin(above, below[0], input()); }
    void operator()(const WatermarkNode& /*watermark*/) const
    {
        moveWithin(above, below[0], input());
    }
    void operator()(const UpsertNode& upsert) const
    {
        moveWithin(above, below[0], plainColumns(upsert.key));
    }
    void operator()(const OverNode& over) const
    {
        moveWithin(above, below[0], plainColumns(over.frame.partition));
    }
    void operator()(const TopNode& top) const
    {
        moveWithin(above, below[0], plainColumns(top.frame.partition));
    }
    void operator()(const ProjectNode& project) const
    {
        moveInlined(above, below[0], project.values, input());
    }

    void operator()(const FilterNode& filter) const
    {
        below[0] = filter.conjuncts;
        moveWithin(above, below[0], input());
    }

    void operator()(const GroupNode& group) const
    {
        if (group.keepsEmpty) return;
        // A condition on a window's bounds would separate the group from its window.
        const Node* source = node.inputs[0];
        while (std::holds_alternative<FilterNode>(source->operation))
            source = source->inputs[0];
        if (std::holds_alternative<WindowNode>(source->operation)) source = source->inputs[0];
        moveInlined(above, below[0], group.keys, source->columns);
    }

    void operator()(LookupNode& lookup) const
    {
        moveWithin(above, below[0], input());
        if (lookup.step.outer) return;
        moveWithin(above, lookup.conjuncts, node.columns);
        moveWithin(lookup.conjuncts, below[0], input());
    }

    void operator()(JoinNode& join) const
    {
        // Without a version that fails a condition, the one before it would match.
        if (join.versions) return moveWithin(above, below[0], input(0));
        JoinKind& kind = join.join.kind;
        // Rows that are padded with NULL would fail the conjuncts anyway.
        for (const ColumnId id : nonNullColumns(above)) {
            const bool left = input(0).contains(id);
            if (kind == JoinKind::kFull) kind = left ? JoinKind::kLeft : JoinKind::kRight;
            if (kind == (left ? JoinKind::kRight : JoinKind::kLeft)) kind = JoinKind::kInner;
        }
        if (kind == JoinKind::kFull) return;
        if (kind == JoinKind::kInner) moveWithin(above, join.conjuncts, node.columns);
        const std::size_t kept = kind == JoinKind::kRight ? 1 : 0;
        moveWithin(above, below[kept], input(kept));
        moveWithin(join.conjuncts, below[1 - kept], input(1 - kept));
        if (kind == JoinKind::kInner || kind == JoinKind::kSemi)
            moveWithin(join.conjuncts, below[0], input(0));
    }
};

class FilterPusher {
public:
    explicit FilterPusher(Graph& graph) : graph_(graph) {}

    // Returns a node with the rows of `node` that meet the conjuncts.
    Node* push(Node* node, Scalars conjuncts)
    {
        if (node->consumers == 1) return pushInto(node, std::move(conjuncts));
        Node*& shared = shared_[node];
        if (shared == nullptr) shared = pushInto(node, {});
        return graph_.filter(shared, std::move(conjuncts));
    }

private:
    Node* pushInto(Node* node, Scalars conjuncts)
    {
        ColumnSet notNull = nonNullColumns(conjuncts);
        findTopN(*node, conjuncts);
        std::vector<Scalars> below(node->inputs.size());
        std::visit(Division{*node, conjuncts, below}, node->operation);
        for (std::size_t i = 0; i < below.size(); ++i)
            node->inputs[i] = push(node->inputs[i], std::move(below[i]));
        if (std::holds_alternative<FilterNode>(node->operation)) node = node->inputs[0];
        node = graph_.filter(node, std::move(conjuncts));
        node->filteredNotNull.merge(notNull);
        return node;
    }

    Graph& graph_;
    std::map<const Node*, Node*> shared_;
};

}  // namespace

void pushFilters(Graph& graph)
{
    graph.sorted();
    FilterPusher pusher(graph);
    for (Root& root : graph.roots)
        root.node = pusher.push(root.node, {});
}

}  // namespace foreshard::sql::planner
