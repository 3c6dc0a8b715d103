#include "engine/query/sql/query_calls.h"

#include "engine/query/pipeline/operators/aggregate_calls.h"

#include <algorithm>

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
    return {catalog_, rows_, outer_,
            [this, allowsOver](const Syntax& node) { return addCall(node, allowsOver); }};
}

Status QueryCalls::checkOwn(const Scalar& value, TextPosition at) const
{
    if (outer_ == nullptr || !usesAny(value, outer_->node->columns)) return {};
    return refusedAt(at, "a column of the outer query in this place",
                     "use it only in the subquery's WHERE");
}

Status QueryCalls::addKey(const Scalar& value, const std::string& name, TextPosition at)
{
    FS_TRY_STATUS(checkOwn(value, at));
    if (usesAny(value, results_))
        return invalidAt(
            at, "GROUP BY names an aggregate or window function: compute it in a subquery");
    for (const auto& key : group_.keys)
        if (key.second == value) return {};
    group_.keys[catalog_.graph.addColumn({name, value.type})] = value;
    return {};
}

Result<Scalar> QueryCalls::addCall(const Syntax& node, bool allowsOver)
{
    const bool over = node.has("over");
    BoundCall call{
        .function = calledName(node), .distinct = node.has("agg_distinct"), .at = node.at};
    if (over && !allowsOver)
        return invalidAt(node.at, "OVER is not allowed here: compute it in a subquery");
    ExpressionBinder inner = over ? binder(false) : ExpressionBinder(catalog_, rows_);
    FS_TRY(call.arguments, inner.bindAll(node["args"]));
    if (call.function == "lag" && call.arguments.size() == 2
        && call.arguments[1] == literalOf(TypeKind::kBigint, 1))
        call.arguments.pop_back();
    if (node.has("agg_filter")) {
        if (ignoresFrame(call.function))
            return refusedAt(node.at, "FILTER on " + call.function + "()", "use WHERE");
        FS_TRY(call.filter, inner.bindCondition(node["agg_filter"]));
    }
    std::vector<DataType> types;
    for (const Scalar& argument : call.arguments)
        types.push_back(argument.type);
    FS_TRY(const DataType type,
           located(node.at, aggregateType(call.function, types, call.distinct, {over})));
    FS_TRY(Frame frame, over ? bindFrame(node["over"]) : Frame{});
    std::vector<BoundCall>& calls =
        over ? callsOver(std::move(frame), call.function) : group_.calls;
    for (const BoundCall& other : calls)
        if (other.function == call.function && other.arguments == call.arguments
            && other.filter == call.filter && other.distinct == call.distinct)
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
    } else if (start != (kFrameRows | kFromUnbounded)) {
        return refusedAt(window->at, "a frame with GROUPS, EXCLUDE or a bounded RANGE",
                         "use ROWS BETWEEN n PRECEDING AND CURRENT ROW, or hop()");
    }
    return frame;
}

// Calls share a stage where their frames allow it.
std::vector<BoundCall>& QueryCalls::callsOver(Frame frame, const std::string& function)
{
    const bool anyFrame = ignoresFrame(function);
    if (anyFrame) {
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
    FS_TRY_STATUS(checkOwn(value, at));
    if (!isGrouped() || isLiteral(value)) return {};
    for (const auto& [id, key] : group_.keys) {
        if (key != value) continue;
        value = catalog_.graph.column(id);
        return {};
    }
    if (isColumn(value) && !results_.contains(idOf(value)))
        return invalidAt(
            at, "column '" + catalog_.graph.describe(value)
                    + "' is not grouped: add it to GROUP BY, or use an aggregate such as max()");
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

Result<Node*> QueryCalls::build(Scalars having, TextPosition at)
{
    Graph& graph = catalog_.graph;
    Node* node = isGrouped() ? graph.add(group_, {rows_.node}, at) : rows_.node;
    node = graph.filter(node, std::move(having));
    for (OverNode& over : overs_) {
        FS_TRY_STATUS(regroupOver(over));
        node = graph.add(over, {node}, over.calls[0].at);
    }
    return node;
}

}  // namespace foreshard::sql::planner
