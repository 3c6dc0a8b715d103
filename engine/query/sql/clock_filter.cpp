#include "engine/query/sql/clock_filter.h"

#include "engine/query/sql/bind_expression.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql::planner {
namespace {

// The directions in which a value can move as the clock advances. TRUE is above FALSE.
enum Trend : std::uint8_t {
    kSteady = 0,
    kRises = 1,
    kFalls = 2,
    kVaries = kRises | kFalls
};

unsigned opposite(unsigned trend)
{
    if (trend == kRises) return kFalls;
    return trend == kFalls ? unsigned{kRises} : trend;
}

bool isPositiveConstant(const Scalar& value)
{
    return isLiteral(value) && value.type.isNumber() && !value.type.isText() && value.cell > 0;
}

// How a call follows its argument `i`: kRises keeps the argument's direction, kFalls reverses it.
Trend effectOf(const Scalar& call, std::size_t i)
{
    const auto is = [&call](std::initializer_list<std::string_view> names) {
        return std::ranges::count(names, std::string_view(call.text)) > 0;
    };
    if (call.type.kind == TypeKind::kTime || call.type.isString()) return kVaries;
    if (is({"cast"})) return call.type.kind == TypeKind::kBoolean ? kVaries : kRises;
    if (is({"+", "and", "or", "least", "greatest", "date", "date_trunc", "timezone", "add_months",
            "timestampadd", "epoch", "epoch_ms", "unix_timestamp", "floor", "ceil"}))
        return kRises;
    if (is({"not", "negate"})) return kFalls;
    if (is({"-", ">", ">="})) return i == 0 ? kRises : kFalls;
    if (is({"<", "<="})) return i == 0 ? kFalls : kRises;
    if (is({"timestampdiff"})) return i == 1 ? kFalls : kRises;
    if (is({"date_bin"}) && i == 1) return kRises;
    if (is({"*"}) || (is({"/"}) && i == 0))
        return isPositiveConstant(call.arguments[1 - i]) ? kRises : kVaries;
    return kVaries;
}

unsigned trendOf(const Scalar& value, ColumnId clock)
{
    if (isColumn(value)) return idOf(value) == clock ? kRises : kSteady;
    unsigned trend = kSteady;
    for (std::size_t i = 0; i < value.arguments.size(); ++i) {
        const unsigned own = trendOf(value.arguments[i], clock);
        if (own == kSteady) continue;
        const Trend effect = effectOf(value, i);
        trend |= effect == kRises ? own : effect == kFalls ? opposite(own) : unsigned{kVaries};
    }
    return trend;
}

}  // namespace

Result<Node*> filterByClock(Graph& graph, Node* rows, ColumnId clock, Scalars& conjuncts,
                            TextPosition at)
{
    Scalars timed;
    for (Scalar& conjunct : std::exchange(conjuncts, {})) {
        if (!usesAny(conjunct, {clock})) {
            conjuncts.push_back(std::move(conjunct));
        } else if (isCall(conjunct, "=")) {
            FS_TRY(timed.emplace_back(), callAt(at, "<=", conjunct.arguments));
            FS_TRY(timed.emplace_back(), callAt(at, ">=", conjunct.arguments));
        } else {
            timed.push_back(std::move(conjunct));
        }
    }
    if (timed.empty()) return rows;
    ColumnSet known = rows->columns;
    known.insert(clock);
    ClockNode node{clock};
    for (Scalar& conjunct : timed) {
        if (!usesOnly(conjunct, known))
            return refusedAt(at, "comparing now() with a subquery or an outer column",
                             "select that value in a subquery of FROM");
        const unsigned trend = trendOf(conjunct, clock);
        if (trend == kVaries)
            return refusedAt(at, "a condition on now() that can change back and forth",
                             "compare a column with now() plus or minus an interval, or use "
                             "proctime() for a row's time of arrival");
        (trend == kRises ? node.begins : node.lasts).push_back(std::move(conjunct));
    }
    return graph.add(std::move(node), {rows}, at);
}

}  // namespace foreshard::sql::planner
