#include "engine/query/sql/planning/optimize.h"

#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/sql/planning/join_small_tables.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

using OutputForms = std::vector<std::pair<ColumnList, bool>>;

// The primary key of each output, and whether it retracts. Nothing if the job is refused.
std::optional<OutputForms> outputFormsOf(const Graph& graph)
{
    Graph chosen = graph.copy();
    if (!chooseOperators(chosen).ok()) return std::nullopt;
    OutputForms forms;
    for (const Root& root : chosen.roots)
        forms.emplace_back(root.output.primaryKey, root.output.retracts);
    return forms;
}

std::size_t countReasons(Graph& graph)
{
    return static_cast<std::size_t>(std::ranges::count_if(
        graph.sorted(), [](const Node* node) { return !node->reason.empty(); }));
}

// A sink depends on the form of its output, so a rewrite that changes one is dropped.
void keepIfOutputsStay(Graph& graph, Graph rewritten)
{
    if (countReasons(rewritten) == 0) return;
    const std::optional<OutputForms> forms = outputFormsOf(graph);
    if (forms && forms == outputFormsOf(rewritten)) graph = std::move(rewritten);
}

void measureTables(Graph& graph, const CompileOptions& options)
{
    for (Node* const node : graph.sorted())
        if (auto* const scan = std::get_if<ScanNode>(&node->operation))
            scan->table.bytes = options.measureTable ? options.measureTable(scan->table) : 0;
}

}  // namespace

void optimize(Graph& graph, const CompileOptions& options)
{
    const auto isUntimedJoin = [](const Node* node) {
        const auto* const join = std::get_if<JoinNode>(&node->operation);
        return join != nullptr && !join->join.isTemporal;
    };
    // Sharing comes first, because each query's filters could lead to another order.
    Graph shared = graph.copy();
    shareSubplans(shared);
    keepIfOutputsStay(graph, std::move(shared));
    const auto joins = std::ranges::count_if(graph.sorted(), isUntimedJoin);
    if (joins > 0) measureTables(graph, options);
    if (joins < 2) return;
    Graph ordered = graph.copy();
    orderJoinsByCost(ordered);
    if (countReasons(ordered) > countReasons(graph)) keepIfOutputsStay(graph, std::move(ordered));
}

void optimize(Plan& plan)
{
    joinSmallTables(plan);
    // A plan with reasons stores the sizes, so that an edit makes the same choices.
    if (isOptimized(plan)) return;
    for (SourceTable& table : plan.sources)
        table.bytes = 0;
}

}  // namespace foreshard::sql::planner
