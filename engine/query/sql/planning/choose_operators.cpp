#include "engine/query/sql/functions/foreign_comparisons.h"
#include "engine/query/sql/planning/choose_join.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql::planner {
namespace {

// The traits of the defined columns alone.
Traits projectedTraits(const Traits& input, const Definitions& values)
{
    Traits traits{input.retracts};
    std::map<ColumnId, ColumnId> renamed;
    for (const auto& [id, value] : values) {
        if (const auto shift = shiftOf(value); shift && input.times.contains(shift->column))
            traits.times[id] = shifted(input.times.at(shift->column), shift->byMs);
        if (!isColumn(value)) continue;
        renamed.try_emplace(idOf(value), id);
        if (input.notNull.contains(idOf(value))) traits.notNull.insert(id);
    }
    for (const ColumnSet& key : input.keys) {
        ColumnSet columns;
        for (const ColumnId id : key)
            if (renamed.contains(id)) columns.insert(renamed[id]);
        if (columns.size() == key.size()) traits.keys.push_back(std::move(columns));
    }
    return traits;
}

Scalars valuesOf(const Definitions& definitions)
{
    Scalars values;
    for (const auto& definition : definitions)
        values.push_back(definition.second);
    return values;
}

std::optional<ColumnId> windowBoundAmong(const Scalars& values, const Times& times)
{
    for (const ColumnId id : plainColumns(values))
        if (times.contains(id) && times.at(id).isWindowBound) return id;
    return std::nullopt;
}

// The keys that are bounds of the window. Empty if the group uses a bound in any other way.
Definitions windowKeysOf(const GroupNode& group, const WindowNode& window)
{
    const ColumnSet bounds(window.bounds.begin(), window.bounds.end());
    for (const BoundCall& call : group.calls)
        for (const Scalar& value : call.expressions())
            if (usesAny(value, bounds)) return {};
    Definitions keys;
    for (const auto& [id, value] : group.keys) {
        if (!usesAny(value, bounds)) continue;
        if (!isColumn(value)) return {};
        keys[id] = value;
    }
    // Cumulative windows share their start.
    if (window.spec.cumulates && isSubset(plainColumns(valuesOf(keys)), {window.bounds[0]}))
        return {};
    return keys;
}

// See JoinNode::nullTested.
bool findsNoNull(const Node& node)
{
    const auto* const join = std::get_if<JoinNode>(&node.operation);
    if (join == nullptr || join->nullTested[0].empty()) return false;
    for (const std::size_t side : {0U, 1U})
        for (const Scalar& operand : join->nullTested[side])
            if (!node.inputs[side]->traits.isNeverNull(operand)) return false;
    return true;
}

// State that only a time to live would free.
bool keepsStateOfKeys(const Node& node)
{
    if (const auto* const group = std::get_if<GroupNode>(&node.operation))
        return !group->window && !group->keys.empty();
    if (const auto* const top = std::get_if<TopNode>(&node.operation)) return !top->top.perWindow;
    if (const auto* const join = std::get_if<JoinNode>(&node.operation))
        return !join->versions && !join->keys[0].empty()
               && !(join->join.lowerMs && join->join.upperMs);
    return std::holds_alternative<OverNode>(node.operation);
}

// Visits one node, whose traits begin as those of its first input.
class Choice {
public:
    Choice(Node& node, Graph& graph, Timeline& timeline)
        : node_(node), traits_(node.traits), graph_(graph), timeline_(timeline)
    {
    }

    Status choose()
    {
        if (!node_.inputs.empty()) traits_ = node_.inputs[0]->traits;
        const auto* const group = std::get_if<GroupNode>(&node_.operation);
        // The rows are distinct already.
        if (group != nullptr && group->calls.empty() && !group->keepsEmpty
            && traits_.hasKeyWithin(plainColumns(valuesOf(group->keys))))
            node_.operation = ProjectNode{group->keys, true};
        if (findsNoNull(node_)) {
            node_.operation = ProjectNode{};
            node_.inputs.pop_back();
        }
        FS_TRY_STATUS(std::visit(*this, node_.operation));
        if (traits_.retracts) traits_.times.clear();
        // Rows that may still be retracted are kept upstream anyway, so expiry would only lose
        // them.
        const auto keepsRows = [](const Node* input) {
            return input->traits.retracts && !input->traits.forgets;
        };
        if (!keepsStateOfKeys(node_) || std::ranges::any_of(node_.inputs, keepsRows))
            node_.ttlMs = 0;
        traits_.forgets =
            node_.ttlMs > 0 || std::ranges::any_of(node_.inputs, [](const Node* input) {
                return input->traits.forgets;
            });
        traits_.notNull.merge(node_.filteredNotNull);
        return {};
    }

    Status operator()(JoinNode& join) { return chooseJoin(node_, join, graph_, timeline_); }
    Status operator()(LookupNode& lookup) { return chooseLookup(node_, lookup, graph_); }

    Status operator()(const ScanNode& scan)
    {
        traits_.retracts = scan.retracts();
        for (const std::size_t i : scan.table.required)
            traits_.notNull.insert(scan.columns[i]);
        if (scan.time) traits_.times[*scan.time] = timeline_.start(Clock::kEvent, scan.delayMs);
        return {};
    }

    Status operator()(const UnitNode& /*unit*/)
    {
        traits_.keys.emplace_back();
        return {};
    }

    Status operator()(const FilterNode& filter)
    {
        traits_.notNull.merge(nonNullColumns(filter.conjuncts));
        return {};
    }

    Status operator()(const ProjectNode& project)
    {
        Traits defined = projectedTraits(traits_, project.values);
        if (project.hidesInput)
            traits_ = std::move(defined);
        else
            traits_.times.merge(defined.times);
        return {};
    }

    Status operator()(const UnionNode& /*all*/)
    {
        traits_.keys.clear();
        traits_.times = timeline_.merge(node_.inputs);
        for (const Node* const input : node_.inputs) {
            traits_.retracts = traits_.retracts || input->traits.retracts;
            std::erase_if(traits_.notNull,
                          [&](ColumnId id) { return !input->traits.notNull.contains(id); });
        }
        return {};
    }

    Status operator()(const UnnestNode& /*unnest*/)
    {
        traits_.keys.clear();
        return {};
    }

    Status operator()(const WindowNode& window)
    {
        traits_.keys.clear();
        if (traits_.times.contains(window.time))
            traits_.times.merge(timeline_.windowsOf(traits_.times.at(window.time), window));
        else if (window.spec.everyMs == 0)
            return refusedAt(node_.at, "session() on a column without a watermark",
                             "declare WATERMARK FOR the column, and use rows that are not updated, "
                             "nor joined without time bounds");
        return {};
    }

    Status operator()(const ArrivalNode& arrival)
    {
        traits_.times[arrival.column] = timeline_.start(Clock::kArrival, 0);
        return {};
    }

    // Rows of one key are in different shards, so a key would not keep the order of its changes.
    Status operator()(const ClockNode& clock)
    {
        traits_.retracts = traits_.retracts || !clock.lasts.empty() || !clock.tests.empty();
        traits_.times.clear();
        traits_.keys.clear();
        return {};
    }

    Status operator()(const WatermarkNode& watermark)
    {
        const auto time = traits_.times.find(watermark.time);
        if (time == traits_.times.end() || !time->second.isEventTime)
            return invalidAt(
                node_.at, "current_watermark() has no watermark: pass the column of WATERMARK FOR");
        closeBy(traits_.times, watermark.time);
        return {};
    }

    Status operator()(const UpsertNode& upsert)
    {
        traits_.keys = {plainColumns(upsert.key)};
        return {};
    }

    Status operator()(GroupNode& group)
    {
        for (BoundCall& call : group.calls)
            if (traits_.retracts
                && (call.function == "first_value" || call.function == "last_value"))
                call.collects = literalOf(TypeKind::kBoolean, 1);
        FS_TRY_STATUS(absorbWindow(group));
        const Traits& input = node_.inputs[0]->traits;
        traits_ = projectedTraits(input, group.keys);
        const ColumnSet key = shownKeyOf(group);
        traits_.keys = {key};
        if (group.window) {
            const ColumnList& bounds = group.window->bounds;
            // A row at the end of a session still extends it.
            const std::int64_t heldMs = group.window->spec.everyMs == 0 ? 1 : 0;
            closeBy(timeline_.windowsOf(input.times.at(group.window->time), *group.window),
                    bounds[2], heldMs);
            traits_.keys.assign(bounds.size(), key);
            for (std::size_t i = 0; i < bounds.size(); ++i)
                traits_.keys[i].insert(bounds[i]);
            if (group.window->spec.cumulates) traits_.keys.erase(traits_.keys.begin());
        } else if (const auto bound = windowBoundAmong(valuesOf(group.keys), input.times)) {
            // All rows of a key have one time, so a window of one millisecond holds them.
            group.window = WindowNode{*bound, {1, 1}};
            closeBy(input.times, *bound);
            traits_.times = projectedTraits(traits_, group.keys).times;
        } else {
            traits_.retracts = input.retracts || !group.calls.empty();
            traits_.times.clear();
        }
        return {};
    }

    Status operator()(OverNode& over)
    {
        Frame& frame = over.frame;
        keepKeysWithin(frame);
        // Without ORDER BY, all rows of a partition are peers.
        if (frame.order.empty() && (frame.withPeers || traits_.retracts))
            frame.order.push_back({literalOf(TypeKind::kBigint, 0)});
        const bool ranks =
            std::any_of(over.calls.begin(), over.calls.end(),
                        [](const BoundCall& call) { return call.function.ends_with("rank"); });
        const TimeTrait* const time = firstSortTime(frame);
        if (time == nullptr || frame.order[0].descending) {
            traits_.retracts = !frame.order.empty();
        } else if (time->clock == Clock::kArrival && !time->isWindowBound && frame.order.size() == 1
                   && !frame.withPeers && !ranks) {
            frame.order.clear();
        } else {
            over.time = idOf(frame.order[0].value);
            closeBy(traits_.times, *over.time);
        }
        dropArrivalTimes();
        return {};
    }

    Status operator()(TopNode& top)
    {
        Frame& frame = top.frame;
        keepKeysWithin(frame);
        const bool numbers = top.top.kind == RankKind::kRowNumber;
        if (numbers) {
            ColumnSet key = columnsOf(frame.partition);
            if (top.top.limit > 1) key.insert(top.rank);
            traits_.keys.insert(traits_.keys.begin(), std::move(key));
        }
        const TimeTrait* const time = firstSortTime(frame);
        if (numbers && time != nullptr && !time->isWindowBound && frame.order.size() == 1) {
            top.top.newestFirst = frame.order[0].descending;
            if (time->clock == Clock::kArrival) frame.order.clear();
        }
        top.time = windowBoundAmong(frame.partition, traits_.times);
        top.top.perWindow = top.time.has_value();
        if (top.time)
            closeBy(traits_.times, *top.time);
        else if (!frame.order.empty() || top.top.newestFirst)
            traits_.retracts = true;
        dropArrivalTimes();
        return {};
    }

private:
    // A group directly above a window assigns the windows itself, instead of getting a copy of
    // each row for each window.
    Status absorbWindow(GroupNode& group)
    {
        const Node& input = *node_.inputs[0];
        const auto* const window = std::get_if<WindowNode>(&input.operation);
        if (window == nullptr || !input.traits.times.contains(window->time)) return {};
        const Definitions keys = windowKeysOf(group, *window);
        if (keys.empty()) return {};
        group.window = *window;
        for (const auto& [id, bound] : keys) {
            std::replace(group.window->bounds.begin(), group.window->bounds.end(), idOf(bound), id);
            group.keys.erase(id);
        }
        node_.inputs = input.inputs;
        const ColumnSet grouped = plainColumns(valuesOf(group.keys));
        if (!window->partition
            || (plainColumns(*window->partition) == grouped && grouped.size() == group.keys.size()))
            return {};
        return refusedAt(input.at, "a session whose PARTITION BY differs from GROUP BY",
                         "list the same columns in both");
    }

    // The stage emits a row when its watermark has passed this column plus `heldMs`.
    void closeBy(const Times& times, ColumnId time, std::int64_t heldMs = 0)
    {
        traits_.times = timeline_.hold(times, time, heldMs, inputLagMs(times.at(time)));
    }

    // The edge's clock says nothing about rows that have been through a stage.
    void dropArrivalTimes()
    {
        std::erase_if(traits_.times,
                      [](const auto& time) { return time.second.clock == Clock::kArrival; });
    }

    // A row that changes its partition is retracted by one shard and inserted by another.
    void keepKeysWithin(const Frame& frame)
    {
        for (ColumnSet& key : traits_.keys)
            if (traits_.retracts) key.merge(columnsOf(frame.partition));
    }

    const TimeTrait* firstSortTime(const Frame& frame) const
    {
        if (frame.order.empty() || !isColumn(frame.order[0].value)) return nullptr;
        const auto found = traits_.times.find(idOf(frame.order[0].value));
        return found == traits_.times.end() ? nullptr : &found->second;
    }

    Node& node_;
    Traits& traits_;
    Graph& graph_;
    Timeline& timeline_;
};

// Where the query does not make a sink's key unique, the newest row of each key wins.
Status enforceKey(Root& root, Graph& graph, Timeline& timeline)
{
    TopNode newest;
    for (const std::size_t i : root.output.primaryKey)
        newest.frame.partition.push_back(graph.column(root.columns[i]));
    if (root.node->traits.hasKeyWithin(plainColumns(newest.frame.partition))) return {};
    newest.top.newestFirst = true;
    newest.rank = graph.addColumn({"row_number", {TypeKind::kBigint}});
    root.node = graph.add(std::move(newest), {root.node}, root.at);
    root.node->ttlMs = root.ttlMs;
    return Choice(*root.node, graph, timeline).choose();
}

void inferKey(Root& root)
{
    ColumnList& best = root.output.primaryKey;
    for (const ColumnSet& key : root.node->traits.keys) {
        ColumnList positions;
        for (std::size_t i = 0; i < root.columns.size(); ++i)
            if (key.contains(root.columns[i])) positions.push_back(i);
        if (positions.size() == key.size() && (best.empty() || key.size() < best.size()))
            best = positions;
    }
}

// A view replaces the row that a stage has forgotten.
void replaceByKey(Root& root, Graph& graph)
{
    const Traits traits = root.node->traits;
    if (!root.output.materialized || !traits.forgets || !traits.retracts
        || root.output.primaryKey.empty())
        return;
    UpsertNode upsert{.key = {}, .ofView = true};
    for (const std::size_t i : root.output.primaryKey)
        upsert.key.push_back(graph.column(root.columns[i]));
    root.node = graph.add(std::move(upsert), {root.node}, root.at);
    root.node->traits = traits;
}

}  // namespace

Result<ClockUse> chooseOperators(Graph& graph)
{
    Timeline timeline;
    graph.ttlMs = 0;
    for (Node* const node : graph.sorted())
        FS_TRY_STATUS(Choice(*node, graph, timeline).choose());
    for (Root& root : graph.roots) {
        if (root.output.primaryKey.empty())
            inferKey(root);
        else
            FS_TRY_STATUS(enforceKey(root, graph, timeline));
        replaceByKey(root, graph);
        root.output.retracts = root.node->traits.retracts;
    }
    return timeline.clocks();
}

}  // namespace foreshard::sql::planner
