#include "engine/connectors/expression/kernels.h"

#include <algorithm>
#include <functional>

namespace foreshard::kernels {
namespace {

template <class Relation>
SqlValue compare(SqlValue a, SqlValue b)
{
    constexpr bool kIsEquality = Relation()(-1, 0) == Relation()(1, 0);
    if (a.isInteger() && b.isInteger()) [[likely]]
        return SqlValue::ofBool(Relation()(a.integer(), b.integer()));
    if (a.isNull() || b.isNull()) return {};
    if (kIsEquality && a.isText() && b.isText())
        return SqlValue::ofBool(Relation()(a.text(), b.text()));
    return SqlValue::ofBool(Relation()(compareValues(a, b), 0));
}

SqlValue is(SqlValue a, SqlValue b)
{
    if (a.isNull() || b.isNull()) return SqlValue::ofBool(a.isNull() && b.isNull());
    return compare<std::equal_to<>>(a, b);
}

[[gnu::flatten]] void inList(const KernelCall& call)
{
    fillRows(call, [values = call.in[0], list = call.list](std::size_t row) {
        if (values[row].isNull()) return SqlValue();
        const auto less = [](SqlValue a, SqlValue b) { return compareValues(a, b) < 0; };
        return SqlValue::ofBool(std::binary_search(list.begin(), list.end(), values[row], less));
    });
}

// Three-valued logic. One input of kDecisive decides: 0 for AND, 1 for OR.
template <std::int64_t kDecisive>
SqlValue connect(SqlValue a, SqlValue b)
{
    a = truthOf(a);
    b = truthOf(b);
    if (a.isInteger() && b.isInteger()) [[likely]]
        return SqlValue::ofInteger(kDecisive == 0 ? a.integer() & b.integer()
                                                  : a.integer() | b.integer());
    if (a.isInteger()) return a.integer() == kDecisive ? a : b;
    if (b.isInteger()) return b.integer() == kDecisive ? b : a;
    return a.isUnknown() ? a : b;
}

SqlValue negate(SqlValue value)
{
    const SqlValue truth = truthOf(value);
    return truth.isInteger() ? SqlValue::ofBool(truth.integer() == 0) : truth;
}

void choose(const KernelCall& call)
{
    fillRows(call, [in = call.in](std::size_t row) {
        const SqlValue truth = truthOf(in[0][row]);
        if (truth.isUnknown()) return truth;
        const bool holds = truth.isInteger() && truth.integer() != 0;
        return in[holds ? 1 : 2][row];
    });
}

SqlValue coalesce(SqlValue a, SqlValue b) { return a.isNull() ? b : a; }

// Of equal values, such as 1 and 1.0, SQLite's min gives the last and its max the first.
template <bool kSmallest>
SqlValue extreme(SqlValue a, SqlValue b)
{
    if (a.isNull() || b.isNull()) return {};
    return (compareValues(a, b) >= 0) == kSmallest ? b : a;
}

SqlValue requireAlike(SqlValue a, SqlValue b)
{
    return !a.isNull() && !b.isNull() && a.isText() != b.isText() ? SqlValue::unknown() : a;
}

}  // namespace

const Kernel kEqual = mapRows<compare<std::equal_to<>>>;
const Kernel kNotEqual = mapRows<compare<std::not_equal_to<>>>;
const Kernel kLess = mapRows<compare<std::less<>>>;
const Kernel kLessOrEqual = mapRows<compare<std::less_equal<>>>;
const Kernel kIs = mapRows<is>;
const Kernel kInList = inList;
const Kernel kAnd = mapRows<connect<0>>;
const Kernel kOr = mapRows<connect<1>>;
const Kernel kNot = mapRows<negate>;
const Kernel kChoose = choose;
const Kernel kCoalesce = mapRows<coalesce>;
const Kernel kMin = mapRows<extreme<true>>;
const Kernel kMax = mapRows<extreme<false>>;
const Kernel kRequireAlike = mapRows<requireAlike>;

}  // namespace foreshard::kernels
