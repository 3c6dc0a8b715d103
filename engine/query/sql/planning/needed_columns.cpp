#include "engine/query/sql/graph.h"

namespace foreshard::sql::planner {
namespace {

// Collects the columns that a node reads, and drops its unused results.
struct ColumnUse {
    Node& node;
    bool timed = false;
    ColumnSet used;

    void use(const Scalars& values) { used.merge(columnsOf(values)); }

    void use(const std::vector<BoundCall>& calls)
    {
        for (const BoundCall& call : calls)
            use(call.expressions());
    }

    void use(const Frame& frame)
    {
        use(frame.partition);
        for (const BoundOrder& key : frame.order)
            addColumns(key.value, used);
    }

    void operator()(const UnitNode& /*unit*/) {}
    void operator()(const UnionNode& /*all*/) {}
    void operator()(const ArrivalNode& /*arrival*/) {}
    void operator()(const FilterNode& filter) { use(filter.conjuncts); }
    void operator()(const UnnestNode& unnest) { addColumns(unnest.array, used); }
    void operator()(const WindowNode& window) { used.insert(window.time); }
    void operator()(const TopNode& top) { use(top.frame); }
    void operator()(const WatermarkNode& watermark) { used.insert(watermark.time); }

    void operator()(const ClockNode& clock)
    {
        use(clock.begins);
        use(clock.lasts);
        for (const auto& test : clock.tests)
            addColumns(test.second, used);
    }

    void operator()(const UpsertNode& upsert)
    {
        use(upsert.key);
        if (!upsert.ofView && scanBelow(&node)->isVersioned) used.insert(*scanBelow(&node)->time);
    }

    void operator()(ScanNode& scan)
    {
        scan.isTimed =
            timed && scan.time && (!scan.retracts() || scan.isVersioned || !scan.computedTime);
        if (scan.isTimed) node.needed.insert(*scan.time);
        if (scan.computedTime && node.needed.contains(*scan.time))
            addColumns(*scan.computedTime, node.needed);
        // The job would otherwise store every NOT NULL column of a Debezium table.
        if (scan.table.envelope == Envelope::kDebezium)
            std::erase_if(scan.table.required,
                          [&](std::size_t i) { return !node.needed.contains(scan.columns[i]); });
        for (const std::size_t i : scan.table.required)
            node.needed.insert(scan.columns[i]);
    }

    void operator()(ProjectNode& project)
    {
        std::erase_if(project.values,
                      [&](const auto& value) { return !node.needed.contains(value.first); });
        for (const auto& value : project.values)
            addColumns(value.second, used);
    }

    void operator()(const LookupNode& lookup)
    {
        use(lookup.conjuncts);
        use(lookup.step.keys);
    }

    void operator()(const JoinNode& join)
    {
        use(join.conjuncts);
        for (const std::size_t side : {0U, 1U}) {
            use(join.keys[side]);
            if (join.times[side]) used.insert(*join.times[side]);
        }
        if (join.versions && join.versions->deletedAt) used.insert(*join.versions->deletedAt);
    }

    void operator()(GroupNode& group)
    {
        std::erase_if(group.calls,
                      [&](const BoundCall& call) { return !node.needed.contains(call.result); });
        use(group.calls);
        for (const auto& key : group.keys)
            addColumns(key.second, used);
        if (group.window) used.insert(group.window->time);
    }

    void operator()(const OverNode& over)
    {
        use(over.frame);
        use(over.calls);
    }
};

}  // namespace

void markNeededColumns(Graph& graph, bool timed)
{
    for (const Root& root : graph.roots)
        root.node->needed.insert(root.columns.begin(), root.columns.end());
    for (std::vector<Node*> order = graph.sorted(); !order.empty(); order.pop_back()) {
        Node& node = *order.back();
        ColumnUse use{node, timed, node.needed};
        std::visit(use, node.operation);
        for (Node* const input : node.inputs)
            for (const ColumnId id : use.used)
                if (input->columns.contains(id)) input->needed.insert(id);
    }
}

}  // namespace foreshard::sql::planner
