#include "engine/query/sql/optimize.h"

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
    const auto isJoin = [](const Node* node) {
        return std::holds_alternative<JoinNode>(node->operation);
    };
    // Sharing comes first, because each query's filters could lead to another order.
    Graph shared = graph.copy();
    shareSubplans(shared);
    keepIfOutputsStay(graph, std::move(shared));
    if (std::ranges::count_if(graph.sorted(), isJoin) < 2) return;
    // A stored plan with reasons has the sizes, so that an edit makes the same choices.
    if (countReasons(graph) > 0) measureTables(graph, options);
    Graph ordered = graph.copy();
    if (countReasons(graph) == 0) measureTables(ordered, options);
    orderJoinsByCost(ordered);
    if (countReasons(ordered) > countReasons(graph)) keepIfOutputsStay(graph, std::move(ordered));
}

}  // namespace foreshard::sql::planner
