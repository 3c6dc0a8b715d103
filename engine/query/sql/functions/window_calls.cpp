#include "engine/query/sql/functions/window_calls.h"

#include "engine/query/pipeline/operators/aggregation/aggregate_calls.h"
#include "engine/query/sql/job_zone.h"

namespace foreshard::sql::planner {
namespace {

using BoundKind = FrameBound::Kind;

Formula shiftedBy(const Formula& position, std::int64_t rows)
{
    return rows == 0 ? position : formula("+", {position, wholeNumber(rows)});
}

// The last of `count` arguments.
Result<std::int64_t> positiveConstantOf(const BoundCall& call, std::size_t count)
{
    const Scalar given = call.arguments.size() == count ? call.arguments.back() : Scalar{};
    if (isConstantOf(given, TypeKind::kBigint) && given.cell > 0 && given.cell <= INT32_MAX)
        return given.cell;
    return invalidAt(call.at, call.function + "() has the wrong arguments: write " + call.function
                                  + (count == 1 ? "(n)" : "(value, n)")
                                  + ", where n is a constant of at least 1");
}

}  // namespace

bool isRelativeRank(const std::string& function)
{
    return isListedIn(" ntile percent_rank cume_dist ", function);
}

Formula WindowCalls::counted(const char* function, Frame frame) const
{
    return record_({.function = function, .at = at_}, std::move(frame));
}

// The number of rows from the row's peers up to this distance in the sort key, or in groups.
Formula WindowCalls::rowsWithin(std::int64_t distance, bool looksAhead) const
{
    std::vector<BoundOrder> order = window_.order;
    if (window_.unit == BoundWindow::Unit::kGroups) {
        FS_TRY(const Scalar group, counted("dense_rank", window_.upToRow()));
        order = {{group}};
    }
    return counted("count", {window_.partition,
                             looksAhead ? reversedOrder(order) : order,
                             {},
                             true,
                             static_cast<std::uint64_t>(distance)});
}

Formula WindowCalls::positionOf(FrameBound bound, bool isEnd) const
{
    if (bound.kind == BoundKind::kUnbounded) return isEnd ? rowCount() : wholeNumber(1);
    const bool looksAhead = bound.kind == BoundKind::kFollowing;
    if (window_.unit == BoundWindow::Unit::kRows)
        return shiftedBy(position(), looksAhead ? bound.offset : -bound.offset);
    if (bound.offset == 0) return isEnd ? lastPeer() : firstPeer();
    const Formula from = looksAhead ? firstPeer() : lastPeer();
    const char* const sign = looksAhead ? "+" : "-";
    if (looksAhead == isEnd)
        return shiftedBy(formula(sign, {from, rowsWithin(bound.offset, looksAhead)}),
                         isEnd ? -1 : 1);
    // The frame lies beyond the rows that are nearer than the offset.
    Formula beyond = formula(sign, {from, rowsWithin(bound.offset - 1, looksAhead)});
    if (window_.unit == BoundWindow::Unit::kGroups) return beyond;
    return formula("case", {formula("is_null", {window_.order[0].value}), from, beyond});
}

Result<FramePositions> WindowCalls::positions(bool isExact) const
{
    using enum BoundWindow::Exclusion;
    // The number of rows changes with each row, so a short frame rather looks past the end.
    constexpr std::int64_t kRowsPastEndMax = 100;
    const bool countsRows = window_.unit == BoundWindow::Unit::kRows;
    FramePositions frame{window_.partition, {}, {}, {}};
    FS_TRY(frame.own, position());
    FS_TRY(frame.first, positionOf(window_.start, false));
    FS_TRY(frame.last, positionOf(window_.end, true));
    if (countsRows && window_.start.kind == BoundKind::kPreceding) {
        FS_TRY(frame.first, formula("greatest", {frame.first, wholeNumber(1)}));
    }
    if (countsRows && window_.end.kind == BoundKind::kFollowing
        && (isExact || window_.end.offset > kRowsPastEndMax)) {
        FS_TRY(frame.last, formula("least", {frame.last, rowCount()}));
    }
    if (window_.exclusion == kRow) frame.excluded = {frame.own, frame.own};
    if (window_.exclusion <= kRow) return frame;
    FS_TRY(frame.excluded.emplace_back(), firstPeer());
    FS_TRY(frame.excluded.emplace_back(), lastPeer());
    if (window_.exclusion == kTies) frame.excluded.push_back(frame.own);
    return frame;
}

Formula WindowCalls::valueAt(const Formula& place, const Formula& value) const
{
    FS_TRY(const Scalar own, position());
    if (!place.ok()) return place;
    if (!value.ok() || *place == own) return value;
    return joins_.addValue(graph_, {window_.partition, own, *place, *place}, *value);
}

Formula WindowCalls::relativeRank(const BoundCall& call) const
{
    const DataType fraction{TypeKind::kDouble};
    if (call.filter) return refusedAt(at_, "FILTER on " + call.function + "()", "use WHERE");
    if (call.function != "ntile" && !call.arguments.empty())
        return invalidAt(at_, call.function + "() takes no argument: remove it");
    if (call.function == "cume_dist")
        return formula("/", {formulaAs(lastPeer(), fraction), rowCount()});
    if (call.function == "percent_rank")
        return formula("/", {formulaAs(shiftedBy(firstPeer(), -1), fraction),
                             formula("greatest", {shiftedBy(rowCount(), -1), wholeNumber(1)})});
    // The first tiles have one row more than the others.
    FS_TRY(const std::int64_t tiles, positiveConstantOf(call, 1));
    const Formula before = shiftedBy(position(), -1);
    const Formula size = formula("/", {rowCount(), wholeNumber(tiles)});
    const Formula larger = formula("%", {rowCount(), wholeNumber(tiles)});
    const Formula inLarger = formula("/", {before, shiftedBy(size, 1)});
    return shiftedBy(formula("case", {formula("<", {inLarger, larger}), inLarger,
                                      formula("/", {formula("-", {before, larger}), size})}),
                     1);
}

// first_value(), last_value() and nth_value().
Formula WindowCalls::chosenValue(const BoundCall& call) const
{
    const bool isLast = call.function == "last_value";
    FS_TRY(const std::int64_t number,
           call.function == "nth_value" ? positiveConstantOf(call, 2) : 1);
    if (call.function != "nth_value" && call.arguments.size() != 1)
        return invalidAt(
            at_, call.function + " is supported with exactly one argument: correct the call");
    FS_TRY(const FramePositions frame, positions(isLast));
    if (frame.excluded.empty() && !call.filter) {
        const Formula place = isLast ? frame.last : shiftedBy(frame.first, number - 1);
        return onlyIf(formula("<=", {isLast ? frame.first : place, frame.last}),
                      valueAt(place, call.arguments[0]));
    }
    BoundCall places{isLast ? "max" : "min", {frame.own}, call.filter, false, 0, at_};
    if (number == 1) return valueAt(joins_.addAggregate(graph_, frame, places), call.arguments[0]);
    places.function = "array_agg";
    places.collects = textLiteral(",");
    places.order = {{frame.own}};
    FS_TRY(places.arguments[0], makeCall("json_array", {frame.own}));
    const Formula place =
        formula("element_at", {joins_.addAggregate(graph_, frame, places), wholeNumber(number)});
    return valueAt(formulaAs(place, {TypeKind::kBigint}), call.arguments[0]);
}

Formula WindowCalls::aggregate(BoundCall call) const
{
    const bool fromStart = window_.start.kind == BoundKind::kUnbounded;
    const bool toEnd = window_.end.kind == BoundKind::kUnbounded;
    const bool isRunning = !call.collects && window_.exclusion == BoundWindow::Exclusion::kNone
                           && (fromStart || toEnd);
    if (isRunning && fromStart && toEnd) return record_(std::move(call), window_.wholePartition());
    FS_TRY(const FramePositions frame, positions(isRunning));
    if (isRunning)
        return valueAt(fromStart ? frame.last : frame.first,
                       record_(std::move(call), {window_.partition, {{frame.own, toEnd}}}));
    if (call.collects && call.order.empty()) call.order = {{frame.own}};
    return joins_.addAggregate(graph_, frame, std::move(call));
}

Result<Scalar> WindowCalls::add(BoundCall call) const
{
    if (isRelativeRank(call.function)) return relativeRank(call);
    const std::optional<Reduction> reduction = reductionOf(call.function);
    const std::optional<Frame> direct = window_.directFrame();
    if (reduction >= Reduction::kLag || (reduction && direct && !call.collects))
        return record_(std::move(call), direct.value_or(window_.upToRow()));
    if (!reduction || reduction == Reduction::kFirst || reduction == Reduction::kLast)
        return chosenValue(call);
    const Formula result = aggregate(std::move(call));
    return reduction == Reduction::kCount ? formula("coalesce", {result, wholeNumber(0)}) : result;
}

}  // namespace foreshard::sql::planner
