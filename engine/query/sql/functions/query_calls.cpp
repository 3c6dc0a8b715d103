#include "engine/query/sql/functions/query_calls.h"

#include "engine/query/pipeline/operators/aggregation/aggregate_calls.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/query/sql/binding/decorrelate.h"
#include "engine/query/sql/functions/collecting_calls.h"
#include "engine/query/sql/functions/derived_aggregates.h"
#include "engine/query/sql/functions/foreign_calls.h"
#include "engine/query/sql/functions/postgres_rules.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql::planner {
namespace {

bool ignoresFrame(const std::string& function) { return reductionOf(function) >= Reduction::kLag; }

// A value that the filter excludes must not be computed, since that could fail.
Status guardByFilter(BoundCall& call)
{
    const auto guard = [&call](Scalar& value) -> Status {
        if (value.kind != Scalar::Kind::kCall) return {};
        FS_TRY(Scalar guarded, located(call.at, onlyIf(*call.filter, value)));
        guarded.type = value.type;
        value = std::move(guarded);
        return {};
    };
    for (Scalar& argument : call.arguments)
        FS_TRY_STATUS(guard(argument));
    for (BoundOrder& key : call.order)
        FS_TRY_STATUS(guard(key.value));
    return {};
}

}  // namespace

ExpressionBinder QueryCalls::binder(bool allowsOver)
{
    return {catalog_, rows_, &subqueries_,
            [this, allowsOver](const Syntax& node) { return addCall(node, allowsOver); }};
}

Result<ColumnSet> QueryCalls::addWindow(const Syntax& call)
{
    if (window_) return invalidAt(call.at, "GROUP BY has two windows: remove one");
    FS_TRY(window_, GroupWindow::bind(call, rows_, catalog_));
    ColumnSet keys;
    for (const ColumnId id : window_->bounds) {
        const Scalar bound = catalog_.graph.column(id);
        FS_TRY(const ColumnId key, addKey(bound, catalog_.graph.describe(bound), call.at));
        keys.insert(key);
    }
    return keys;
}

Result<ColumnId> QueryCalls::addKey(const Scalar& value, const std::string& name, TextPosition at)
{
    if (isColumn(value) && group_.keys.contains(idOf(value))) return idOf(value);
    // The subqueries that the key needs are computed before the grouping.
    ColumnSet used = columnsOf({value});
    rowCalls_.moveBeforeGroups(used);
    Subqueries needed;
    for (auto subquery = subqueries_.end(); subquery != subqueries_.begin();) {
        if (!used.contains((--subquery)->result)) continue;
        used.merge(columnsOf(subquery->operands));
        needed.insert(needed.begin(), std::move(*subquery));
        subquery = subqueries_.erase(subquery);
    }
    if (std::ranges::any_of(used, [this](ColumnId id) { return results_.contains(id); }))
        return invalidAt(
            at, "GROUP BY names an aggregate or window function: compute it in a subquery");
    FS_TRY_STATUS(rowCalls_.checkUnusedBy(needed));
    FS_TRY(rows_.node, joinSubqueries(rows_.node, needed, catalog_));
    for (const auto& key : group_.keys)
        if (key.second == value) return key.first;
    const ColumnId id = catalog_.graph.addColumn({name, value.type});
    group_.keys[id] = value;
    return id;
}

Result<Scalar> QueryCalls::addGrouping(const Syntax& node)
{
    constexpr std::size_t kArgumentsMax = 31;
    FS_TRY(Scalars arguments, ExpressionBinder(catalog_, rows_).bindAll(node["args"]));
    if (arguments.size() > kArgumentsMax)
        return tooLargeAt(node.at, "GROUPING()", kArgumentsMax, "arguments");
    const ColumnId id = catalog_.graph.addColumn({"grouping", {TypeKind::kBigint}});
    groupings_[id] = {std::move(arguments), node.at};
    results_.insert(id);
    return catalog_.graph.column(id);
}

Result<Scalar> QueryCalls::windowBoundOf(const Syntax& node)
{
    const std::string name = calledName(node);
    FS_TRY(const Scalars arguments, GroupWindow::argumentsOf(node, rows_, catalog_));
    if (const auto bound = window_ ? window_->boundOf(name, arguments) : std::nullopt)
        return catalog_.graph.column(*bound);
    return invalidAt(node.at, name + "() has no window: add " + name.substr(0, name.find('_'))
                                  + "() with the same arguments to GROUP BY");
}

Status QueryCalls::bindArguments(const Syntax& node, BoundCall& call)
{
    const bool over = node.has("over");
    Subqueries subqueries;
    ExpressionBinder inner = over ? binder(false) : ExpressionBinder(catalog_, rows_, &subqueries);
    FS_TRY(call.arguments, inner.bindAll(node["args"]));
    for (const Syntax& key : node["agg_order"].items) {
        if (over) return refusedAt(key.at, "ORDER BY in a call with OVER", "order the window");
        FS_TRY(Scalar value, inner.bind(key["node"]));
        call.order.push_back(orderOf(std::move(value), key));
    }
    if (node.has("agg_filter")) {
        if (ignoresFrame(call.function) || call.function == "lead")
            return refusedAt(node.at, "FILTER on " + call.function + "()", "use WHERE");
        FS_TRY(call.filter, inner.bindCondition(node["agg_filter"]));
        if (catalog_.isOfClient() || catalog_.onError != OnError::kSkip)
            FS_TRY_STATUS(guardByFilter(call));
    }
    const ColumnSet used = columnsOf(call.expressions());
    FS_TRY(rows_.node, joinSubqueries(rows_.node, subqueries, catalog_));
    const auto isOwn = [this](ColumnId id) { return rows_.node->columns.contains(id); };
    // In PostgreSQL, such an aggregate belongs to the outer query.
    if (!over && !used.empty() && std::ranges::none_of(used, isOwn))
        return refusedAt(node.at, "an aggregate of only the outer query's columns",
                         "compute it in the outer query");
    return {};
}

Result<Scalar> QueryCalls::addCall(const Syntax& node, bool allowsOver)
{
    if (node.type == "GroupingFunc") return addGrouping(node);
    if (isWindowBoundCall(calledName(node))) return windowBoundOf(node);
    if (isRowFunction(calledName(node))) {
        ExpressionBinder inner = binder(true);
        return allowsOver ? rowCalls_.add(node, inner, catalog_) : misplacedRowCall(node);
    }
    const bool over = node.has("over");
    BoundCall call{
        .function = calledName(node), .distinct = node.has("agg_distinct"), .at = node.at};
    if (over && !allowsOver)
        return invalidAt(node.at, "OVER is not allowed here: compute it in a subquery");
    FS_TRY_STATUS(bindArguments(node, call));
    const bool isWithinGroup = node.has("agg_within_group");
    const bool needsWindow =
        call.function == "lead" || call.function == "nth_value" || isRelativeRank(call.function);
    if (!over && needsWindow && !isWithinGroup)
        return invalidAt(node.at, call.function + " is a window function: add OVER (...)");
    if (over && call.distinct)
        return invalidAt(node.at,
                         call.function + "(DISTINCT ...) with OVER is not supported: use GROUP BY");
    std::optional<BoundWindow> window;
    if (over) {
        ExpressionBinder inner = binder(false);
        FS_TRY(window, bindWindow(node["over"], windows_, inner, catalog_));
    }
    if (over && (call.function == "lag" || call.function == "lead"))
        return addShift(node, std::move(call), window->directFrame().value_or(window->upToRow()));
    return deriveAggregate(catalog_, std::move(call), isWithinGroup,
                           [&](BoundCall part, bool isOrderedSet) {
                               return recordInDialect(std::move(part), isOrderedSet, window);
                           });
}

Result<Scalar> QueryCalls::recordInDialect(BoundCall call, bool isWithinGroup,
                                           const std::optional<BoundWindow>& window)
{
    const TextPosition at = call.at;
    if (catalog_.isPostgres())
        FS_TRY_STATUS(located(at, convertAggregateInput(call, catalog_.timeZone)));
    FS_TRY_STATUS(adaptCollectingCall(call, isWithinGroup));
    const auto add = [&](BoundCall part) -> Result<Scalar> {
        if (!window) return record(std::move(part), std::nullopt);
        const WindowCalls calls(catalog_.graph, frameJoins_, *window,
                                std::bind_front(&QueryCalls::record, this), at);
        FS_TRY(Scalar value, calls.add(std::move(part)));
        results_.merge(frameJoins_.results());
        return value;
    };
    if (aggregatesMonths(call)) return aggregateWithMonths(std::move(call), add);
    return catalog_.isPostgres() ? postgresAggregate(std::move(call), add) : add(std::move(call));
}

// lead() is lag() in the opposite order. A longer lag is the first value of a full frame.
Result<Scalar> QueryCalls::addShift(const Syntax& node, BoundCall call, Frame frame)
{
    const Scalars arguments = call.arguments;
    if (arguments.empty() || arguments.size() > 3)
        return invalidAt(node.at, call.function + "() has the wrong arguments: write "
                                      + call.function + "(value [, offset [, default]])");
    if (call.function == "lead") {
        if (frame.order.empty() || usesAny(frame.order[0].value, catalog_.arrivals))
            return refusedAt(node.at, "lead() in order of arrival",
                             "order by a column, or use lag()");
        frame.order = reversedOrder(std::move(frame.order));
    }
    FS_TRY(const std::int64_t offset,
           arguments.size() > 1 ? binder(false).bindCount(node["args"].items[1]) : 1);
    call.arguments.resize(1);
    call.function = offset == 1 && arguments.size() < 3 ? "lag" : "first_value";
    if (call.function == "lag") return record(std::move(call), std::move(frame));
    frame = {frame.partition, frame.order, static_cast<std::uint64_t>(offset)};
    FS_TRY(const Scalar first, record(std::move(call), frame));
    FS_TRY(const Scalar count, record({.function = "count", .at = node.at}, frame));
    FS_TRY(const Scalar isFull,
           callAt(node.at, ">", {count, literalOf(TypeKind::kBigint, offset)}));
    return callAt(node.at, "case", {isFull, first, arguments.size() > 2 ? arguments[2] : Scalar{}});
}

Result<Scalar> QueryCalls::record(BoundCall call, std::optional<Frame> frame)
{
    std::vector<DataType> types;
    for (const Scalar& argument : call.arguments)
        types.push_back(argument.type);
    FS_TRY(const DataType type,
           located(call.at, aggregateType(call.function, types, call.distinct, frame.has_value())));
    std::vector<BoundCall>& calls =
        frame ? callsOver(std::move(*frame), call.function) : group_.calls;
    for (const BoundCall& other : calls)
        if (other.isLike(call)) return catalog_.graph.column(other.result);
    call.result = catalog_.graph.addColumn({standardAggregate(call.function), type});
    results_.insert(call.result);
    return catalog_.graph.column(calls.emplace_back(std::move(call)).result);
}

// Calls share a stage where their frames allow it.
std::vector<BoundCall>& QueryCalls::callsOver(Frame frame, const std::string& function)
{
    const bool anyFrame = ignoresFrame(function);
    if (anyFrame) {
        frame.range.reset();
        frame.withPeers = frame.order.empty() && function.ends_with("rank");
        frame.preceding = function == "lag" ? std::optional<std::uint64_t>(1) : std::nullopt;
    }
    for (OverNode& over : overs_) {
        if (over.frame == frame) return over.calls;
        if (frame.order.empty() || over.frame.order != frame.order
            || over.frame.partition != frame.partition)
            continue;
        if (anyFrame) return over.calls;
        if (std::all_of(over.calls.begin(), over.calls.end(),
                        [](const BoundCall& call) { return ignoresFrame(call.function); })) {
            over.frame = frame;
            return over.calls;
        }
    }
    return overs_.emplace_back(OverNode{std::move(frame), {}}).calls;
}

Status QueryCalls::regroup(Scalar& value, TextPosition at) const
{
    if (!isGrouped() || isLiteral(value)) return {};
    for (const auto& [id, key] : group_.keys) {
        if (key != value) continue;
        value = catalog_.graph.column(id);
        return {};
    }
    if (isColumn(value) && rows_.arrival == idOf(value))
        return refusedAt(at, "now() or proctime() beside groups",
                         "use it in an outer query on the groups");
    if (isColumn(value)
        && (rows_.node->columns.contains(idOf(value)) || rowCalls_.isBeforeGroups(idOf(value))))
        return withState(
            SqlState::kGroupingError,
            invalidAt(
                at,
                "column '" + catalog_.graph.describe(value)
                    + "' is not grouped: add it to GROUP BY, or use an aggregate such as max()"));
    for (Scalar& argument : value.arguments)
        FS_TRY_STATUS(regroup(argument, at));
    return {};
}

Status QueryCalls::regroupOver(OverNode& over) const
{
    for (Scalar& value : over.frame.partition)
        FS_TRY_STATUS(regroup(value, over.calls[0].at));
    for (BoundOrder& key : over.frame.order)
        FS_TRY_STATUS(regroup(key.value, over.calls[0].at));
    for (BoundCall& call : over.calls) {
        if (call.filter) FS_TRY_STATUS(regroup(*call.filter, call.at));
        for (Scalar& argument : call.arguments)
            FS_TRY_STATUS(regroup(argument, call.at));
    }
    return {};
}

Result<Node*> QueryCalls::buildGroups(TextPosition at)
{
    Graph& graph = catalog_.graph;
    GroupingCalls groupings;
    for (auto& [id, call] : groupings_) {
        for (Scalar& argument : call.first) {
            if (!regroup(argument, at).ok() || !isColumn(argument)
                || !group_.keys.contains(idOf(argument)))
                return invalidAt(call.second,
                                 "GROUPING() has an argument that is not grouped: "
                                 "use expressions of GROUP BY");
            groupings[id].push_back(idOf(argument));
        }
    }
    // A subquery finds a key under the column that it has before the grouping.
    Definitions aliases;
    for (Subquery& subquery : subqueries_) {
        for (Scalar& operand : subquery.operands)
            FS_TRY_STATUS(regroup(operand, subquery.at));
        for (const ColumnId id : outerColumnsOf(subquery.rows.node, rows_.node->columns))
            FS_TRY_STATUS(regroup(aliases[id] = graph.column(id), subquery.at));
    }
    FS_TRY(Node* const rows, rowCalls_.expand(graph, rows_.node, true));
    FS_TRY(Node* const groups,
           addGroups(graph, rows, group_, sets_.value_or(KeySets(1)), groupings, at));
    return graph.extend(groups, std::move(aliases));
}

Subqueries QueryCalls::takeSubqueriesOnWindows()
{
    ColumnSet later = frameJoins_.results();
    for (const OverNode& over : overs_)
        for (const BoundCall& call : over.calls)
            later.insert(call.result);
    Subqueries taken;
    for (Subquery& subquery : std::exchange(subqueries_, {})) {
        const bool waits = std::ranges::any_of(
            subquery.operands, [&later](const Scalar& one) { return usesAny(one, later); });
        if (waits) later.insert(subquery.result);
        (waits ? taken : subqueries_).push_back(std::move(subquery));
    }
    return taken;
}

Result<Node*> QueryCalls::build(Scalars having, TextPosition at)
{
    Graph& graph = catalog_.graph;
    FS_TRY(Node * node, isGrouped() ? buildGroups(at) : rows_.node);
    FS_TRY_STATUS(rowCalls_.checkUnusedBy(subqueries_));
    const Subqueries afterWindows = takeSubqueriesOnWindows();
    Scalars last = takeConjunctsOn(subqueries_, having);
    FS_TRY(node, joinSubqueries(graph.filter(node, std::move(having)), subqueries_, catalog_));
    node = graph.filter(node, std::move(last));
    for (OverNode& over : overs_) {
        FS_TRY_STATUS(regroupOver(over));
        node = graph.add(over, {node}, over.calls[0].at);
    }
    FS_TRY_STATUS(frameJoins_.regroup([&](Scalar& value) { return regroup(value, at); }));
    FS_TRY(node, frameJoins_.build(graph, node, at));
    FS_TRY(node, joinSubqueries(node, afterWindows, catalog_));
    FS_TRY_STATUS(rowCalls_.regroup(std::bind_front(&QueryCalls::regroup, this)));
    return rowCalls_.expand(graph, node, false);
}

}  // namespace foreshard::sql::planner
