#include "engine/query/sql/binding/terms.h"

#include "engine/common/model/job/event_time.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

bool isOrdering(const Scalar& value)
{
    return isCall(value, "=") || isCall(value, "<") || isCall(value, "<=") || isCall(value, ">")
           || isCall(value, ">=");
}

// The columns whose NULL makes `value` NULL.
void addStrictColumns(const Scalar& value, ColumnSet& columns)
{
    if (isColumn(value)) columns.insert(idOf(value));
    if (isOrdering(value) || isCall(value, "<>") || isCall(value, "+") || isCall(value, "-")
        || isCall(value, "*") || isCall(value, "$single") || isCall(value, "cast"))
        for (const Scalar& argument : value.arguments)
            addStrictColumns(argument, columns);
}

// With the lower column first. Other operands could fail in rows that the condition guards against.
Scalars equalitiesImpliedBy(const Scalar& condition)
{
    if (isCall(condition, "=")) {
        const auto columnOf = [](const Scalar& value) -> const Scalar& {
            return isCall(value, "cast") && !value.arguments[0].type.isString() ? value.arguments[0]
                                                                                : value;
        };
        const Scalar& left = columnOf(condition.arguments[0]);
        const Scalar& right = columnOf(condition.arguments[1]);
        if (!isColumn(left) || !isColumn(right)) return {};
        Scalar equality = condition;
        if (idOf(left) > idOf(right)) std::swap(equality.arguments[0], equality.arguments[1]);
        return {equality};
    }
    const bool isOr = isCall(condition, "or");
    Scalars implied;
    if (!isOr && !isCall(condition, "and")) return implied;
    for (const Scalar& part : condition.arguments) {
        const Scalars own = equalitiesImpliedBy(part);
        if (isOr && &part != condition.arguments.data())
            std::erase_if(implied,
                          [&own](const Scalar& one) { return std::ranges::count(own, one) == 0; });
        else
            implied.insert(implied.end(), own.begin(), own.end());
    }
    return implied;
}

}  // namespace

Scalar literalOf(TypeKind kind, std::int64_t cell)
{
    return {Scalar::Kind::kLiteral, {kind}, cell};
}

Scalar textLiteral(const std::string& text)
{
    return {Scalar::Kind::kLiteral, {TypeKind::kText}, 0, text};
}

bool callsLua(const Scalar& value)
{
    return value.kind == Scalar::Kind::kCall
           && (value.text.starts_with("$lua_") || std::ranges::any_of(value.arguments, callsLua));
}

void addColumns(const Scalar& value, ColumnSet& columns)
{
    if (isColumn(value)) columns.insert(idOf(value));
    for (const Scalar& argument : value.arguments)
        addColumns(argument, columns);
}

ColumnSet columnsOf(const Scalars& values)
{
    ColumnSet columns;
    for (const Scalar& value : values)
        addColumns(value, columns);
    return columns;
}

ColumnSet plainColumns(const Scalars& values)
{
    ColumnSet columns;
    for (const Scalar& value : values)
        if (isColumn(value)) columns.insert(idOf(value));
    return columns;
}

bool usesOnly(const Scalar& value, const ColumnSet& columns)
{
    for (const Scalar& argument : value.arguments)
        if (!usesOnly(argument, columns)) return false;
    return !isColumn(value) || columns.contains(idOf(value));
}

bool usesAny(const Scalar& value, const ColumnSet& columns)
{
    for (const Scalar& argument : value.arguments)
        if (usesAny(argument, columns)) return true;
    return isColumn(value) && columns.contains(idOf(value));
}

bool isSubset(const ColumnSet& part, const ColumnSet& whole)
{
    return std::includes(whole.begin(), whole.end(), part.begin(), part.end());
}

std::size_t termCount(const Scalar& value)
{
    // A long literal counts as several terms, so that copies of it are bounded too.
    std::size_t count = 1 + value.text.size() / 128;
    for (const Scalar& argument : value.arguments)
        count += termCount(argument);
    return count;
}

Scalar substituted(Scalar value, const Definitions& definitions)
{
    if (isColumn(value) && definitions.contains(idOf(value))) return definitions.at(idOf(value));
    for (Scalar& argument : value.arguments)
        argument = substituted(std::move(argument), definitions);
    return value;
}

std::size_t placeIn(Scalars& values, const Scalar& value)
{
    for (std::size_t i = 0; i < values.size(); ++i)
        if (values[i] == value) return i;
    values.push_back(value);
    return values.size() - 1;
}

void addConjuncts(const Scalar& condition, Scalars& conjuncts)
{
    if (isCall(condition, "and")) {
        for (const Scalar& argument : condition.arguments)
            addConjuncts(argument, conjuncts);
    } else if (condition != literalOf(TypeKind::kBoolean, 1)) {
        conjuncts.push_back(condition);
    }
}

void addImpliedEqualities(Scalars& conjuncts)
{
    for (std::size_t i = 0, count = conjuncts.size(); i < count; ++i)
        if (isCall(conjuncts[i], "or"))
            for (const Scalar& equality : equalitiesImpliedBy(conjuncts[i]))
                placeIn(conjuncts, equality);
}

Scalar asEquality(const Scalar& condition)
{
    if (!isCall(condition, "not") || !isCall(condition.arguments[0], "is_distinct"))
        return condition;
    Scalar equality = condition.arguments[0];
    equality.text = "=";
    return equality;
}

std::optional<Scalar> conjunctionOf(const Scalars& conjuncts)
{
    if (conjuncts.empty()) return std::nullopt;
    if (conjuncts.size() == 1) return conjuncts.front();
    return Scalar{.kind = Scalar::Kind::kCall,
                  .type = {TypeKind::kBoolean},
                  .text = "and",
                  .arguments = conjuncts};
}

ColumnSet nonNullColumns(const Scalars& conjuncts)
{
    ColumnSet columns;
    for (const Scalar& conjunct : conjuncts) {
        const bool notNull = isCall(conjunct, "not") && isCall(conjunct.arguments[0], "is_null");
        addStrictColumns(notNull ? conjunct.arguments[0].arguments[0] : conjunct, columns);
    }
    return columns;
}

std::optional<Comparison> comparisonOf(const Scalar& condition, const ColumnSet& columns)
{
    if (!isOrdering(condition)) return std::nullopt;
    Comparison found{condition.text, condition.arguments[0], condition.arguments[1]};
    if (usesAny(found.right, columns)) {
        std::swap(found.left, found.right);
        if (found.name != "=") found.name[0] = found.name[0] == '<' ? '>' : '<';
    }
    if (!usesAny(found.left, columns) || !usesOnly(found.left, columns)
        || usesAny(found.right, columns))
        return std::nullopt;
    return found;
}

std::optional<ShiftedColumn> shiftOf(const Scalar& value)
{
    if (isColumn(value)) return ShiftedColumn{idOf(value)};
    // A cast between timestamps keeps their milliseconds.
    if (isCall(value, "cast") && value.type.kind == TypeKind::kTimestamp
        && value.arguments[0].type.kind == TypeKind::kTimestamp)
        return shiftOf(value.arguments[0]);
    const bool adds = isCall(value, "+");
    if (!adds && !isCall(value, "-")) return std::nullopt;
    const std::size_t constant = adds && isLiteral(value.arguments[0]) ? 0 : 1;
    const Scalar& span = value.arguments[constant];
    if (!isConstantOf(span, TypeKind::kInterval) || span.type.scale != 0
        || std::abs(span.cell) > kSpanMaxMs)
        return std::nullopt;
    std::optional<ShiftedColumn> shift = shiftOf(value.arguments[1 - constant]);
    if (shift) shift->byMs += adds ? span.cell : -span.cell;
    return shift;
}

}  // namespace foreshard::sql::planner
