#include "engine/query/sql/planning/follow_clock.h"

#include "engine/query/sql/planning/clock_filter.h"
#include "engine/query/sql/problem.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql::planner {
namespace {

// No row can hold a value such as now() - ts. A column that depends on the clock is therefore
// postponed: the nodes that use it get its expression instead.
struct ClockedRows {
    Node* node = nullptr;
    Definitions postponed = {};
};

Error unfollowableClock(TextPosition at)
{
    return refusedAt(at, "a value of now() that keeps changing",
                     "compare a column with now() plus or minus an interval, or use proctime() for "
                     "a row's time of arrival");
}

// Whether the node has rows for which an expression on this input would give a wrong value.
bool mixesInput(const Node& node, std::size_t side)
{
    const auto* const join = std::get_if<JoinNode>(&node.operation);
    if (join == nullptr) return std::holds_alternative<UnionNode>(node.operation);
    const JoinKind kind = join->join.kind;
    return kind == JoinKind::kFull || kind == (side == 0 ? JoinKind::kRight : JoinKind::kLeft);
}

// The conditions that may as well be applied after the node.
Scalars* filterOfNode(Node& node)
{
    if (auto* const filter = std::get_if<FilterNode>(&node.operation)) return &filter->conjuncts;
    if (auto* const lookup = std::get_if<LookupNode>(&node.operation))
        return lookup->step.outer ? nullptr : &lookup->conjuncts;
    auto* const join = std::get_if<JoinNode>(&node.operation);
    return join != nullptr && join->join.kind == JoinKind::kInner ? &join->conjuncts : nullptr;
}

bool isVersionedSide(const Node& node, std::size_t side)
{
    const auto* const join = std::get_if<JoinNode>(&node.operation);
    return side == 1 && join != nullptr && join->versions;
}

class ClockPlanner {
public:
    explicit ClockPlanner(Graph& graph)
        : graph_(graph), clock_(graph.addColumn({"now()", currentTime().type}))
    {
    }

    // REQUIRES: the node's inputs have been planned.
    Status plan(Node& node)
    {
        FS_TRY_STATUS(inlinePostponed(node));
        ClockedRows& rows = planned_[&node] = {&node};
        for (std::size_t side = 0; side < node.inputs.size(); ++side) {
            ClockedRows input = planned_.at(node.inputs[side]);
            if (mixesInput(node, side)) settle(input, !isVersionedSide(node, side));
            node.inputs[side] = input.node;
            rows.postponed.merge(input.postponed);
        }
        if (auto* const project = std::get_if<ProjectNode>(&node.operation))
            postpone(*project, rows.postponed);
        std::erase_if(rows.postponed,
                      [&](const auto& one) { return node.columns.erase(one.first) == 0; });
        for (const auto& [id, value] : rows.postponed)
            addColumns(value, node.columns);
        node.columns.erase(clock_);
        if (Scalars* const conjuncts = filterOfNode(node)) return filterAfter(rows, *conjuncts);
        return testBefore(node);
    }

    Status plan(Root& root)
    {
        ClockedRows rows = planned_.at(root.node);
        settle(rows, true);
        root.node = rows.node;
        return rows.postponed.empty() ? Status{} : unfollowableClock(root.at);
    }

private:
    bool usesClock(const Scalar& value) const { return usesAny(value, {clock_}); }

    // Takes the terms that it adds from `budget`, and stops below zero.
    void expand(Scalar& value, const Definitions& postponed, std::int64_t& budget) const
    {
        for (Scalar& argument : value.arguments)
            expand(argument, postponed, budget);
        if (value == currentTime()) value = graph_.column(clock_);
        if (budget < 0 || !isColumn(value) || !postponed.contains(idOf(value))) return;
        value = postponed.at(idOf(value));
        budget -= static_cast<std::int64_t>(termCount(value));
    }

    Status inlinePostponed(Node& node) const
    {
        constexpr std::int64_t kPostponedTermsMax = 1500;  // within the depth of a stored plan
        Definitions postponed;
        for (const Node* const input : node.inputs)
            postponed.merge(Definitions(planned_.at(input).postponed));
        std::int64_t budget = kPostponedTermsMax;
        forEachExpression(node.operation, [&](Scalar& value) { expand(value, postponed, budget); });
        Scalar time = timeColumnOf(node);
        expand(time, postponed, budget);
        if (budget < 0) return tooLargeAt(node.at, "the use of now()", kPostponedTermsMax, "terms");
        return usesClock(time) ? unfollowableClock(node.at) : Status{};
    }

    // NULL if the node has none.
    Scalar timeColumnOf(const Node& node) const
    {
        if (const auto* const scan = std::get_if<ScanNode>(&node.operation))
            return scan->computedTime.value_or(Scalar{});
        if (const auto* const window = std::get_if<WindowNode>(&node.operation))
            return graph_.column(window->time);
        const auto* const join = std::get_if<JoinNode>(&node.operation);
        return join != nullptr && join->times[0] ? graph_.column(*join->times[0]) : Scalar{};
    }

    void postpone(ProjectNode& project, Definitions& postponed)
    {
        Definitions carried{{clock_, graph_.column(clock_)}};
        for (auto& [id, value] : std::exchange(project.values, {})) {
            if (!usesClock(value)) {
                project.values[id] = std::move(value);
                continue;
            }
            for (const ColumnId used : columnsOf({value})) {
                if (!project.hidesInput || carried.contains(used)) continue;
                const ColumnId copy = graph_.addColumn(graph_.field(used));
                project.values[copy] = graph_.column(used);
                carried[used] = graph_.column(copy);
            }
            postponed[id] = substituted(std::move(value), carried);
        }
    }

    // Computes the postponed columns that only compare with the clock. The others become unusable.
    void settle(ClockedRows& rows, bool mayCompute)
    {
        ClockTests tests(graph_, rows.node, clock_);
        Definitions computed;
        for (auto& [id, value] : std::exchange(rows.postponed, {})) {
            if (mayCompute) tests.extractFrom(value);
            if (usesClock(value))
                rows.postponed[id] = {
                    Scalar::Kind::kCall, value.type, kNullCell, "unknown", {graph_.column(clock_)}};
            else
                computed[id] = std::move(value);
        }
        if (!computed.empty()) rows.node = graph_.extend(tests.build(), std::move(computed));
    }

    Status filterAfter(ClockedRows& rows, Scalars& conjuncts)
    {
        Scalars timed;
        for (Scalar& conjunct : std::exchange(conjuncts, {}))
            (usesClock(conjunct) ? timed : conjuncts).push_back(std::move(conjunct));
        for (const ColumnId id : columnsOf(timed))
            if (id != clock_) rows.node->columns.insert(id);
        ClockTests tests(graph_, filterByClock(graph_, rows.node, clock_, timed), clock_);
        for (Scalar& conjunct : timed) {
            tests.extractFrom(conjunct);
            if (usesClock(conjunct)) return unfollowableClock(rows.node->at);
        }
        rows.node = graph_.filter(tests.build(), std::move(timed));
        return {};
    }

    Status testBefore(Node& node)
    {
        auto* const join = std::get_if<JoinNode>(&node.operation);
        // Rows that appear only with a partner can be filtered, which frees their state.
        if (join != nullptr && !join->versions && join->join.kind != JoinKind::kFull) {
            Node*& partners = node.inputs[join->join.kind == JoinKind::kRight ? 0 : 1];
            partners = filterByClock(graph_, partners, clock_, join->conjuncts);
        }
        for (std::size_t side = 0; side < node.inputs.size() && !isVersionedSide(node, side);
             ++side) {
            ClockTests tests(graph_, node.inputs[side], clock_);
            forEachExpression(node.operation, [&](Scalar& value) { tests.extractFrom(value); });
            node.inputs[side] = tests.build();
        }
        bool remains = false;
        forEachExpression(node.operation,
                          [&](Scalar& value) { remains = remains || usesClock(value); });
        if (!remains) return {};
        if (join == nullptr && !std::holds_alternative<LookupNode>(node.operation))
            return unfollowableClock(node.at);
        return refusedAt(
            node.at, "this condition on now() in an outer join or a subquery",
            "compare now() with the columns of one streaming side, or use an inner join");
    }

    Graph& graph_;
    ColumnId clock_;
    std::map<const Node*, ClockedRows> planned_;
};

}  // namespace

Status followClock(Graph& graph)
{
    ClockPlanner planner(graph);
    for (Node* const node : graph.sorted())
        FS_TRY_STATUS(planner.plan(*node));
    for (Root& root : graph.roots)
        FS_TRY_STATUS(planner.plan(root));
    return {};
}

}  // namespace foreshard::sql::planner
