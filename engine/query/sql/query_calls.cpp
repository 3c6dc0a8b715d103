#include "engine/query/sql/query_calls.h"

#include "engine/common/model/cell.h"
#include "engine/query/pipeline/operators/aggregate_calls.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/query/sql/collecting_calls.h"
#include "engine/query/sql/decorrelate.h"
#include "engine/query/sql/dialect_warnings.h"
#include "engine/query/sql/foreign_calls.h"
#include "engine/query/sql/postgres_rules.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql::planner {
namespace {

// FRAMEOPTION_* of PostgreSQL's parsenodes.h
constexpr int kFrameSpelling = 0x11;
constexpr int kFrameRange = 0x2;
constexpr int kFrameRows = 0x4;
constexpr int kFromUnbounded = 0x20;
constexpr int kFromCurrent = 0x200;
constexpr int kToCurrent = 0x400;
constexpr int kFromPreceding = 0x800;

bool ignoresFrame(const std::string& function) { return reductionOf(function) >= Reduction::kLag; }

// In cells of the sort key.
Result<std::uint64_t> bindRange(const Syntax& window, Frame& frame, ExpressionBinder& binder)
{
    const Syntax& offset = window["startOffset"];
    if (frame.order.size() != 1)
        return invalidAt(window.at, "RANGE with an offset needs one sort key: correct ORDER BY");
    Scalar& key = frame.order[0].value;
    if (key.type.kind == TypeKind::kNumeric && key.type.scale <= ExactNumber::kScaleMax) {
        FS_TRY(key, makeCast(key, {TypeKind::kDecimal, key.type.scale}));
    }
    if (hasMonths(key.type)) {
        FS_TRY(key, makeCast(key, preciseType(TypeKind::kInterval)));
    }
    const DataType type = key.type;
    std::int64_t cell = -1;
    if (type.isTemporal()) {
        FS_TRY(cell, binder.bindSpan(offset));
        if (type.scale > 0) cell *= 1000;
    } else if (type.kind == TypeKind::kBigint || type.kind == TypeKind::kDecimal) {
        FS_TRY(const Scalar given, binder.bind(offset));
        const bool fits = given.type.isExact() && given.type.scale <= type.scale
                          && (type.kind == TypeKind::kDecimal || given.type.kind == type.kind);
        FS_TRY(const Scalar cast, fits ? makeCast(given, type) : Scalar{});
        if (isLiteral(cast)) cell = cast.cell;
    } else {
        return refusedAt(offset.at, std::string("RANGE with an offset on ") + nameOf(type.kind),
                         "order by a time, an integer or a DECIMAL");
    }
    if (cell >= 0) return static_cast<std::uint64_t>(cell);
    return invalidAt(offset.at,
                     "this is not an offset for RANGE: write a constant of the sort "
                     "key's type that is not negative");
}

}  // namespace

BoundOrder orderOf(Scalar value, const Syntax& sortBy)
{
    const bool descending = sortBy["sortby_dir"].text == "SORTBY_DESC";
    const std::string& nulls = sortBy["sortby_nulls"].text;
    return {std::move(value), descending,
            nulls == "SORTBY_NULLS_DEFAULT" ? descending : nulls == "SORTBY_NULLS_FIRST"};
}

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
    if (!over && call.function == "lead")
        return invalidAt(node.at, "lead is a window function: add OVER (...)");
    if (catalog_.isPostgres())
        FS_TRY_STATUS(located(node.at, convertAggregateInput(call, catalog_.timeZone)));
    FS_TRY_STATUS(adaptCollectingCall(call, node.has("agg_within_group")));
    if (!over) return recordInDialect(std::move(call), std::nullopt);
    FS_TRY(Frame frame, bindFrame(node["over"]));
    const bool shifts = (call.function == "lag" || call.function == "lead") && !call.distinct;
    return shifts ? addShift(node, std::move(call), std::move(frame))
                  : recordInDialect(std::move(call), frame);
}

Result<Scalar> QueryCalls::recordInDialect(BoundCall call, const std::optional<Frame>& frame)
{
    const auto add = [&](BoundCall part) { return record(std::move(part), frame); };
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
        for (BoundOrder& key : frame.order)
            key = {key.value, !key.descending, !key.nullsFirst};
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
    FS_TRY(DataType type,
           located(call.at, aggregateType(call.function, types, call.distinct, frame.has_value())));
    type.differsInPostgres = resultDiffersInPostgres(call.function, call.arguments);
    std::vector<BoundCall>& calls =
        frame ? callsOver(std::move(*frame), call.function) : group_.calls;
    for (const BoundCall& other : calls)
        if (other.function == call.function && other.arguments == call.arguments
            && other.filter == call.filter && other.distinct == call.distinct
            && other.collects == call.collects && other.order == call.order)
            return catalog_.graph.column(other.result);
    call.result = catalog_.graph.addColumn({standardAggregate(call.function), type});
    results_.insert(call.result);
    return catalog_.graph.column(calls.emplace_back(std::move(call)).result);
}

Result<Frame> QueryCalls::bindFrame(const Syntax& over)
{
    const Syntax* window = over.has("name") ? nullptr : &over;
    for (const Syntax& declared : windows_.items)
        if (sameName(declared["name"].text, over["name"].text)) window = &declared;
    if (window == nullptr)
        return invalidAt(
            over.at, "unknown window '" + over["name"].text + "': define it in a WINDOW clause");
    Frame frame;
    ExpressionBinder inner = binder(false);
    FS_TRY(frame.partition, inner.bindAll((*window)["partitionClause"]));
    for (const Syntax& key : (*window)["orderClause"].items) {
        FS_TRY(Scalar value, inner.bind(key["node"]));
        FS_TRY(value, catalog_.isPostgres() ? postgresSortKey(value) : value);
        frame.order.push_back(orderOf(std::move(value), key));
    }
    const int start = (std::stoi((*window)["frameOptions"].text) & ~kFrameSpelling) ^ kToCurrent;
    if ((start & kToCurrent) != 0)
        return refusedAt(window->at, "a frame that ends at PRECEDING or FOLLOWING",
                         "end it at CURRENT ROW");
    if (start == (kFrameRows | kFromPreceding)) {
        FS_TRY(const std::int64_t count, inner.bindCount((*window)["startOffset"]));
        frame.preceding = static_cast<std::uint64_t>(count);
    } else if (start == (kFrameRows | kFromCurrent)) {
        frame.preceding = 0;
    } else if (start == (kFrameRange | kFromUnbounded)) {
        frame.withPeers = true;
    } else if (start == (kFrameRange | kFromPreceding)) {
        frame.withPeers = true;
        FS_TRY(frame.range, bindRange(*window, frame, inner));
    } else if (start != (kFrameRows | kFromUnbounded)) {
        return refusedAt(window->at, "a frame with GROUPS, EXCLUDE or only the current RANGE",
                         "use ROWS or RANGE BETWEEN n PRECEDING AND CURRENT ROW");
    }
    return frame;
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
    ColumnSet later;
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
    FS_TRY(node, joinSubqueries(node, afterWindows, catalog_));
    FS_TRY_STATUS(rowCalls_.regroup(std::bind_front(&QueryCalls::regroup, this)));
    return rowCalls_.expand(graph, node, false);
}

}  // namespace foreshard::sql::planner
