#include "engine/query/sql/functions/foreign_calls.h"

#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/sql/functions/postgres_rules.h"
#include "engine/query/sql/job_zone.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

struct IntervalParts {
    static Result<IntervalParts> of(Scalar span, bool separatesDays = false)
    {
        if (separatesDays && span.type.kind == TypeKind::kInterval) {
            FS_TRY(span, printedValue(std::move(span), {}));
        }
        FS_TRY(span, makeCast(std::move(span), typeOf(separatesDays)));
        IntervalParts parts;
        FS_TRY(parts.months, makeCall("$months", {span}));
        FS_TRY(parts.rest, makeCall("$without_months", {span}));
        if (separatesDays) {
            FS_TRY(parts.days, makeCall("$days", {span}));
        }
        return parts;
    }

    static DataType typeOf(bool separatesDays)
    {
        return separatesDays ? postgresIntervalType() : foreignType(ForeignKind::kCalendarInterval);
    }

    Result<Scalar> joined() const
    {
        Scalars parts = {rest, months};
        if (days) parts.push_back(*days);
        FS_TRY(Scalar span, makeCall("$with_months", std::move(parts)));
        span.type = typeOf(days.has_value());
        return span;
    }

    Scalar months;
    Scalar rest;
    std::optional<Scalar> days;  // which `rest` includes
};

// The hours and the shorter parts of an interval with kSeparateDays.
Result<Scalar> clockOf(const Scalar& span)
{
    FS_TRY(Scalar clock, makeCall("$clock", {span}));
    clock.type.modifier = kOnlyHours;
    return clock;
}

Scalar wholeLiteral(std::int64_t number) { return literalOf(TypeKind::kBigint, number); }

Result<Scalar> shiftByInterval(const std::string& sign, Scalar time, const Scalar& span,
                               const OrdinaryCall& call)
{
    FS_TRY(const IntervalParts parts, IntervalParts::of(span, hasSeparateDays(span.type)));
    if (time.type.kind == TypeKind::kTime) return call(sign, {std::move(time), parts.rest});
    FS_TRY(const Scalar months, makeCall(sign, {wholeLiteral(0), parts.months}));
    FS_TRY(Scalar shifted, call("add_months", {time, months}));
    FS_TRY(shifted, makeCast(std::move(shifted), time.type));
    // A detour through local time would move an instant within a repeated hour.
    FS_TRY(const Scalar stays, makeCall("=", {parts.months, wholeLiteral(0)}));
    FS_TRY(shifted, makeCall("case", {stays, std::move(time), std::move(shifted)}));
    if (!parts.days) return call(sign, {std::move(shifted), parts.rest});
    FS_TRY(Scalar days, makeCall("*", {literalOf(TypeKind::kInterval, kDayMs), *parts.days}));
    days.type.modifier = kCalendarDays;
    FS_TRY(shifted, call(sign, {std::move(shifted), std::move(days)}));
    FS_TRY(Scalar clock, clockOf(span));
    return call(sign, {std::move(shifted), std::move(clock)});
}

Result<Scalar> intervalArithmetic(const std::string& name, Scalars operands,
                                  const OrdinaryCall& call)
{
    const bool adds = name == "+" || name == "-";
    if (name == "+" && hasMonths(operands[0].type)) std::ranges::reverse(operands);
    if (const DataType first = operands[0].type;
        adds && first.isTemporal() && first.kind != TypeKind::kInterval)
        return shiftByInterval(name, operands[0], operands.back(), call);
    const bool separatesDays = std::ranges::any_of(operands, hasSeparateDays, &Scalar::type);
    Scalars months = operands;
    Scalars days = operands;
    for (std::size_t i = 0; i < operands.size(); ++i) {
        if (!hasMonths(operands[i].type) && (!adds || operands[i].type.isNumber())) continue;
        FS_TRY(const IntervalParts parts, IntervalParts::of(operands[i], separatesDays));
        FS_TRY(months[i], makeCast(parts.months, {TypeKind::kDouble}));
        FS_TRY(days[i], makeCast(parts.days.value_or(Scalar{}), {TypeKind::kDouble}));
        operands[i] = parts.rest;
    }
    IntervalParts result;
    FS_TRY(result.rest, call(name, std::move(operands)));
    FS_TRY(result.months, makeCall(name, std::move(months)));
    if (separatesDays) {
        FS_TRY(result.days, makeCall(name, std::move(days)));
    }
    return result.joined();
}

Result<Scalar> fieldOfInterval(const std::string& name, const Scalars& pair,
                               const OrdinaryCall& call)
{
    const std::string field = lowerCase(pair[0].text);
    FS_TRY(IntervalParts parts, IntervalParts::of(pair[1], hasSeparateDays(pair[1].type)));
    FS_TRY(const Scalar years, makeCall("/", {parts.months, wholeLiteral(12)}));
    FS_TRY(const Scalar months, makeCall("%", {parts.months, wholeLiteral(12)}));
    // The dialect decides on the type of a field.
    FS_TRY(const Scalar days, call(name, {textLiteral("day"), parts.rest}));
    if (field.starts_with("year") || field.starts_with("month"))
        return makeCast(field[0] == 'y' ? years : months, days.type);
    if (parts.days && field.starts_with("day")) return makeCast(*parts.days, days.type);
    if (field.starts_with("quarter") || field.starts_with("dec") || field.starts_with("cent")
        || field.starts_with("millenn"))
        return call(name, pair);
    if (field != "epoch") {
        FS_TRY(Scalar clock, parts.days ? clockOf(pair[1]) : parts.rest);
        return call(name, {pair[0], std::move(clock)});
    }
    // PostgreSQL counts 365.25 days for a year, and 30 for each further month.
    for (const auto& [count, ms] : {std::pair{years, 1461 * kDayMs / 4}, {months, 30 * kDayMs}}) {
        FS_TRY(const Scalar span, makeCall("*", {literalOf(TypeKind::kInterval, ms), count}));
        FS_TRY(parts.rest, makeCall("+", {parts.rest, span}));
    }
    return call(name, {pair[0], parts.rest});
}

Result<Scalar> callOnMonths(const std::string& name, Scalars arguments, const OrdinaryCall& call)
{
    if (isListedIn(" + - * / negate ", name))
        return intervalArithmetic(name, std::move(arguments), call);
    if (isListedIn(" extract date_part ", name) && arguments.size() == 2 && isLiteral(arguments[0]))
        return fieldOfInterval(name, arguments, call);
    if (Result<Scalar> direct = call(name, arguments); direct.ok()) return direct;
    // The function needs a fixed length, so an interval with months is a value error.
    for (Scalar& argument : arguments) {
        if (!hasMonths(argument.type)) continue;
        FS_TRY(argument, makeCast(argument, preciseType(TypeKind::kInterval)));
    }
    return call(name, std::move(arguments));
}

bool hasNoLetters(const Scalar& text)
{
    const Result<Scalar> lower = makeCall("lower", {text});
    const Result<Scalar> upper = makeCall("upper", {text});
    return lower.ok() && upper.ok() && *lower == *upper;
}

// A cast or a function gives a constant the type TEXT. Only a plain literal becomes a CITEXT.
bool isTypedText(const Scalar& value)
{
    return isLiteral(value) && value.type == DataType{TypeKind::kText} && value.type.isTypedText;
}

// The operators and functions that the extension citext overloads.
Result<Scalar> callOnCitext(const std::string& name, Scalars arguments, const OrdinaryCall& call)
{
    if (isListedIn(" ~ ~~ !~ !~~ ", name)) return call(name + '*', std::move(arguments));
    Scalar& sought = arguments[1];
    if (isTypedText(sought) || (!isLiteral(sought) && sought.type != arguments[0].type))
        return call(name, std::move(arguments));
    if (name == "strpos") {
        for (Scalar& argument : arguments) {
            FS_TRY(argument, makeCall("lower", {argument}));
        }
    } else if (isListedIn(" replace split_part translate regexp_replace regexp_match "
                          "regexp_split_to_array ",
                          name)
               && !hasNoLetters(sought)) {
        const bool hasFlags =
            arguments.size() > 3 && arguments[3].text.find('c') != std::string::npos;
        if (!name.starts_with("regexp"))
            return Error{
                Errc::kUnsupported,
                name + " cannot search a CITEXT for letters: PostgreSQL would ignore their case"}
                .withAdvice("apply lower() first, or cast the value to TEXT");
        FS_TRY(sought, hasFlags ? sought : makeCall("||", {textLiteral("(?i)"), sought}));
    }
    return call(name, std::move(arguments));
}

// These functions compare the stored texts of elements.
Result<Scalar> searchNormalized(const std::string& name, Scalars arguments, DataType element,
                                const OrdinaryCall& call)
{
    for (std::size_t i = 0; i < std::min<std::size_t>(2, arguments.size()); ++i) {
        Scalar& one = arguments[i];
        const bool isElement = i == 1 && name.starts_with("array_");
        FS_TRY(one, makeCast(std::move(one), isElement ? element : arrayOf(element)));
    }
    return call(name, std::move(arguments));
}

}  // namespace

std::optional<Result<DataType>> bindForeignType(const Syntax& typeName)
{
    const std::string name = upperCase(typeName["names"].items.back().text);
    const std::optional<ForeignKind> kind = named<ForeignKind>(name);
    if (!kind) return std::nullopt;
    if (kind == ForeignKind::kCalendarInterval && typeName.dialect == SqlDialect::kPostgres
        && !typeName.has("typmods"))
        return postgresIntervalType();
    const std::vector<Syntax>& written = typeName["typmods"].items;
    std::vector<std::string> arguments;
    for (const Syntax& one : written)
        if (one.has("sval") && std::ranges::count(arguments, one["sval"].text) == 0)
            arguments.push_back(one["sval"].text);
    const bool isEnum = kind <= ForeignKind::kOpenEnum;
    const bool hasName = kind >= ForeignKind::kUnordered;
    if (arguments.size() == written.size()
        && (isEnum ? !written.empty() : written.size() == (hasName ? 1 : 0)))
        return foreignType(*kind, std::move(arguments));
    return invalidAt(typeName.at, "the type has the wrong arguments: write " + name
                                      + (isEnum    ? "('low', 'high'), with each label once"
                                         : hasName ? "('name')"
                                                   : ""));
}

Result<Scalar> callOnForeignTypes(const std::string& name, Scalars arguments,
                                  const OrdinaryCall& call)
{
    const auto hasSpellings = [](DataType type) { return normalizedType(type, true) != type; };
    const auto found = std::ranges::find_if(arguments, hasSpellings, &Scalar::type);
    if (found == arguments.end()) return call(name, std::move(arguments));
    const DataType type = found->type;
    if (name == "nullif" && arguments.size() == 2) {
        FS_TRY(const Scalar isEqual, callOnForeignTypes("=", arguments, call));
        return call("case", {isEqual, Scalar{}, arguments[0]});
    }
    if (foreignKindOf(type) == ForeignKind::kCitext && std::ranges::any_of(arguments, isTypedText)
        && isListedIn(" = <> != < <= > >= in is_distinct ", name)) {
        FS_TRY(*found, makeCast(*found, {TypeKind::kText}));
        return call(name, std::move(arguments));
    }
    if (isListedIn(" array_contains array_position ", name)
        || (type.isArray() && isListedIn(" @> <@ && arrays_overlap ", name)))
        return searchNormalized(name, std::move(arguments), normalizedType(innermostOf(type), true),
                                call);
    if (isListedIn(" array_remove array_distinct ", name) && normalizedType(type) != type)
        return Error{Errc::kUnsupported, name + " cannot compare elements of "
                                             + foreignTypeText(innermostOf(type))
                                             + ": use UNNEST, or cast the array to TEXT[]"};
    if (std::ranges::any_of(arguments, hasMonths, &Scalar::type))
        return callOnMonths(name, std::move(arguments), call);
    if (arguments.size() > 1 && foreignKindOf(arguments[0].type) == ForeignKind::kCitext)
        return callOnCitext(name, std::move(arguments), call);
    return call(name, std::move(arguments));
}

bool aggregatesMonths(const BoundCall& call)
{
    return isListedIn(" sum avg ", call.function) && call.arguments.size() == 1
           && hasMonths(call.arguments[0].type);
}

Result<Scalar> aggregateWithMonths(BoundCall call,
                                   const std::function<Result<Scalar>(BoundCall)>& record)
{
    if (call.distinct) {
        FS_TRY(call.arguments[0], makeCast(call.arguments[0], preciseType(TypeKind::kInterval)));
        return record(std::move(call));
    }
    FS_TRY(IntervalParts parts,
           IntervalParts::of(call.arguments[0], hasSeparateDays(call.arguments[0].type)));
    for (Scalar* const part : {&parts.months, &parts.rest, parts.days ? &*parts.days : nullptr}) {
        if (part == nullptr) continue;
        call.arguments = {*part};
        FS_TRY(*part, record(call));
    }
    return parts.joined();
}

}  // namespace foreshard::sql::planner
