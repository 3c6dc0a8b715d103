#include "engine/query/pipeline/scalar/numeric_functions.h"

#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/sql_state.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

template <class Compute>
Kernel numericOperator(Compute compute, bool divides = false)
{
    return [compute, divides](KernelCall& c) {
        c.forEachRow([&] {
            const Numeric right = numericAt(c.in[1], c.row);
            if (divides && right.digits.sign() == 0)
                return c.failText("division by zero", kNullText, SqlState::kDivisionByZero);
            return numericResult(c, compute(numericAt(c.in[0], c.row), right));
        });
    };
}

template <Rounding How>
BytesView roundNumeric(KernelCall& c)
{
    const std::int64_t places =
        c.has(1) ? std::clamp(c.cell(1), -Numeric::kDigitsMax, Numeric::kDigitsMax) : 0;
    return numericResult(c, numericAt(c.in[0], c.row).rescaled(places, How));
}

}  // namespace

Kernel numericOperatorKernel(const Scalar& call)
{
    const auto isExact = [](const Scalar& argument) { return argument.type.isExact(); };
    if (call.type.kind != TypeKind::kNumeric || call.arguments.size() != 2
        || !std::ranges::all_of(call.arguments, isExact))
        return {};
    using Number = const Numeric&;
    const std::string& name = call.text;
    if (name == "+") return numericOperator([](Number a, Number b) { return a + b; });
    if (name == "-") return numericOperator([](Number a, Number b) { return a + -b; });
    if (name == "*") return numericOperator([](Number a, Number b) { return a * b; });
    if (name == "/") return numericOperator([](Number a, Number b) { return a / b; }, true);
    if (name == "div")
        return numericOperator([](Number a, Number b) { return a.wholeQuotient(b); }, true);
    if (name != "%" && name != "mod") return {};
    return numericOperator([](Number a, Number b) { return a + -(a.wholeQuotient(b) * b); }, true);
}

void addNumericFunctions(FunctionTable& table)
{
    table.add("negate(NUMERIC) ANY",
              [](KernelCall& c) { return numericResult(c, -numericAt(c.in[0], c.row)); });
    table.add("abs(NUMERIC) ANY", [](KernelCall& c) {
        const Numeric value = numericAt(c.in[0], c.row);
        return value.digits.sign() < 0 ? numericResult(c, -value) : c.text(0);
    });
    table.add("round(NUMERIC, BIGINT?) NUMERIC", roundNumeric<Rounding::kNearest>);
    table.add("trunc truncate(NUMERIC, BIGINT?) NUMERIC", roundNumeric<Rounding::kTowardsZero>);
    table.add("floor(NUMERIC) NUMERIC", roundNumeric<Rounding::kDown>);
    table.add("ceil ceiling(NUMERIC) NUMERIC", roundNumeric<Rounding::kUp>);
}

}  // namespace foreshard::sql
