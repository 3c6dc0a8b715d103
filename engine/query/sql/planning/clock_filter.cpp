#include "engine/query/sql/planning/clock_filter.h"

#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/sql/problem.h"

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
    if (!isLiteral(value) || !value.type.isNumber()) return false;
    const Result<Scalar> test = makeCall(">", {value, literalOf(TypeKind::kBigint, 0)});
    return test.ok() && isLiteral(*test) && test->cell == 1;
}

// How a call follows its argument `i`: kRises keeps the argument's direction, kFalls reverses it.
Trend effectOf(const Scalar& call, std::size_t i)
{
    const auto is = [&call](std::initializer_list<std::string_view> names) {
        return std::ranges::count(names, std::string_view(call.text)) > 0;
    };
    if (is({"cast"}) && hasMonths(call.type)) return kRises;
    if (call.type.kind == TypeKind::kTime || call.type.isString()) return kVaries;
    if (is({"cast"})) return call.type.kind == TypeKind::kBoolean ? kVaries : kRises;
    if (is({"+", "and", "or", "least", "greatest", "date", "date_trunc", "timezone", "add_months",
            "timestampadd", "epoch", "epoch_ms", "unix_timestamp", "floor", "ceil"}))
        return kRises;
    if (is({"coalesce"}) && call.type.kind != TypeKind::kBoolean) return kRises;
    // A result of CASE, which each row chooses once unless a condition uses the clock too.
    if (is({"case"}) && call.type.isTemporal() && call.arguments[i].type.isTemporal())
        return kRises;
    if (is({"not", "negate"})) return kFalls;
    if (is({"-", ">", ">="})) return i == 0 ? kRises : kFalls;
    if (is({"<", "<="})) return i == 0 ? kFalls : kRises;
    if (is({"timestampdiff"})) return i == 1 ? kFalls : kRises;
    if (is({"$pg_fit", "$pg_widen", "$pg_round", "$pg_micros", "$pg_shift"}) && i == 0)
        return kRises;
    if (is({"date_bin", "$pg_shift"}) && i == 1) return kRises;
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

bool isMonotonic(const Scalar& value, const Node& rows, ColumnId clock)
{
    const unsigned trend = trendOf(value, clock);
    if (trend == kSteady || trend == kVaries) return false;
    ColumnSet used = columnsOf({value});
    used.erase(clock);
    return isSubset(used, rows.columns);
}

Scalar booleanCall(const char* name, Scalars arguments)
{
    return {Scalar::Kind::kCall, {TypeKind::kBoolean}, kNullCell, name, std::move(arguments)};
}

// An equality with the clock changes twice, but each of its two bounds changes only once.
Scalar equalityAsBounds(const Scalar& test, ColumnId clock)
{
    if (!isCall(test, "=") && !isCall(test, "<>") && !isCall(test, "in")) return test;
    unsigned trends = kSteady;
    for (const Scalar& argument : test.arguments)
        trends |= trendOf(argument, clock);
    if (trends == kSteady || trends == kVaries
        || termCount(test.arguments[0]) * test.arguments.size() > kExpressionTermsMax)
        return test;
    Scalars choices;
    for (std::size_t i = 1; i < test.arguments.size(); ++i) {
        const Scalars pair{test.arguments[0], test.arguments[i]};
        choices.push_back(booleanCall("and", {booleanCall("<=", pair), booleanCall(">=", pair)}));
    }
    const Scalar equals = choices.size() == 1 ? choices[0] : booleanCall("or", choices);
    return isCall(test, "<>") ? booleanCall("not", {equals}) : equals;
}

}  // namespace

Node* filterByClock(Graph& graph, Node* rows, ColumnId clock, Scalars& conjuncts)
{
    Scalars parts;
    for (const Scalar& conjunct : std::exchange(conjuncts, {}))
        addConjuncts(equalityAsBounds(conjunct, clock), parts);
    ClockNode node{clock};
    for (Scalar& part : parts) {
        Scalars& timed = trendOf(part, clock) == kRises ? node.begins : node.lasts;
        (isMonotonic(part, *rows, clock) ? timed : conjuncts).push_back(std::move(part));
    }
    if (node.begins.empty() && node.lasts.empty()) return rows;
    return graph.add(std::move(node), {rows}, rows->at);
}

void ClockTests::extractFrom(Scalar& value)
{
    if (!usesAny(value, {node_.clock})) return;
    value = equalityAsBounds(value, node_.clock);
    for (Scalar& argument : value.arguments)
        extractFrom(argument);
    if (value.type.kind != TypeKind::kBoolean || !isMonotonic(value, *rows_, node_.clock)) return;
    const auto known = std::ranges::find(node_.tests, value, &Definitions::value_type::second);
    value = graph_.column(known != node_.tests.end()
                              ? known->first
                              : graph_.columnFor(value, graph_.describe(value), node_.tests));
}

Node* ClockTests::build()
{
    return node_.tests.empty() ? rows_ : graph_.add(node_, {rows_}, rows_->at);
}

}  // namespace foreshard::sql::planner
