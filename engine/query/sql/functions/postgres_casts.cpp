#include "engine/query/pipeline/scalar/array_calls.h"
#include "engine/query/pipeline/scalar/array_values.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/scalar/postgres_text.h"
#include "engine/query/pipeline/scalar/time_input.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/pipeline/scalar/value_input.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/query/sql/functions/postgres_arrays.h"
#include "engine/query/sql/functions/postgres_rules.h"
#include "engine/query/sql/job_zone.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

Result<Scalar> postgresTimeText(Scalar time, const std::string& zone, bool isForJson)
{
    return makeCall("$pg_time_text", {std::move(time), textLiteral(zone),
                                      literalOf(TypeKind::kBoolean, isForJson ? 1 : 0)});
}

bool isAnyInterval(DataType type) { return type.kind == TypeKind::kInterval || hasMonths(type); }

Result<Scalar> postgresText(Scalar value, const std::string& zone)
{
    const DataType type = value.type;
    if (type.isArray()) return postgresTextOfArray(std::move(value), zone);
    if (type.kind == TypeKind::kInterval || isRecord(type))
        return printedValue(std::move(value), zone);
    if (type.isTemporal()) return postgresTimeText(std::move(value), zone, false);
    if (type.kind == TypeKind::kDouble)
        return makeCall("$pg_float_text",
                        {std::move(value), literalOf(TypeKind::kBigint, isReal(type) ? 6 : 15)});
    // The members of a ROW or a MAP are JSON only here.
    const bool isMember = isCall(value, "field_of") || isCall(value, "element_at");
    if (type.form == TypeForm::kJsonb || (type == DataType{TypeKind::kJson} && !isMember))
        return makeCall("$pg_json_text", {std::move(value)});
    if (type.scale != kAnyScale || type.modifier == kTrimmedScale) return value;
    return Error{Errc::kUnsupported,
                 "the text of this NUMERIC would lack PostgreSQL's trailing zeros"}
        .withAdvice("convert round(x, places) or trim_scale(x)");
}

// A constant may have any type. Otherwise `type` is a date, a time or an array of texts.
Result<Scalar> inputOfText(const Scalar& text, DataType type, const std::string& zone)
{
    type.modifier = 0;
    if (!isLiteral(text))
        return Scalar{Scalar::Kind::kCall, type, kNullCell, "$pg_input", {text, textLiteral(zone)}};
    if (text.cell == kNullCell) return Scalar{.type = type};
    FS_TRY(const TimeZone rules, TimeZone::named(zone));
    Column value{type};
    ValueContext context;
    const auto read = appendInputValue(value, text.text, rules, context);
    if (read && !type.isText()) return Scalar{Scalar::Kind::kLiteral, type, value.cells[0]};
    if (read) return Scalar{Scalar::Kind::kLiteral, type, 0, std::string(value.texts[0])};
    FS_TRY_STATUS(type.isArray() ? text : makeCast(text, type));
    const Error invalid{Errc::kInvalid, scalarText(text, {}) + " is not a valid "
                                            + (type.isArray() ? "array" : typeText(type))};
    return withState(read.error(),
                     invalid.withAdvice(type.isArray()      ? "write it like '{1,2}'"
                                        : type.isTemporal() ? "write a date in the years 1 to 9999"
                                                            : "correct the value or the type"));
}

// An INTERVAL has only a length. The elements of an array do not even tell days from hours.
bool needsCalendar(const Scalar& value)
{
    const auto needs = [&value](BytesView text) {
        const CalendarSpan span = parseCalendarSpan(text).value_or(CalendarSpan{});
        return text.starts_with('P') || span.months != 0
               || (span.days != span.micros / (kDayMs * 1000)
                   && (span.days != 0 || value.type.isArray()));
    };
    if (isConstantOf(value, TypeKind::kText)) return needs(value.text);
    ValueContext context;
    return isConstantOf(value, TypeKind::kJson) && value.type == arrayOf({TypeKind::kText})
           && std::ranges::any_of(elementColumn(value.text, value.type, context).texts, needs);
}

// The value from which the dialect flink's cast gives PostgreSQL's result.
Result<Scalar> castOperand(Scalar value, DataType type, const std::string& zone)
{
    const DataType from = value.type;
    if (hasMonths(from) && type == DataType{TypeKind::kText}) return printedValue(value, zone);
    if (type.kind == TypeKind::kText) return postgresText(std::move(value), zone);
    const bool isWritten = isConstantOf(value, TypeKind::kText) && type.kind == TypeKind::kDouble;
    if (isWritten || (from.kind == TypeKind::kText && isDateOrTime(type)))
        return inputOfText(value, type, zone);
    if (isReal(from) && type.isExact() && type.kind != TypeKind::kBigint)
        return makeCall("$pg_real_digits", {std::move(value)});
    if (type.isNumber() && !isReal(type) && isReal(from)) return widenedReal(std::move(value));
    if (from.form == TypeForm::kJsonb && type.kind == TypeKind::kBigint)
        return makeCast(std::move(value), preciseType(TypeKind::kNumeric));
    return operandInZone(std::move(value), type, zone);
}

// A cast to a plain NUMERIC keeps the scale of its operand.
DataType numericTypeOf(const Scalar& value, DataType plain)
{
    const DataType own = isConstantOf(value, TypeKind::kText)
                             ? typeOfNumeral(value.text).value_or(plain)
                             : value.type;
    return own.isExact() ? DataType{TypeKind::kNumeric, own.scale} : plain;
}

bool needsFitting(const Scalar& operand, DataType type)
{
    if (operand.type == type && operand.type.modifier == type.modifier) return false;
    if (type.form == TypeForm::kForeign) return false;
    if (type.isTemporal())
        return (type.kind == TypeKind::kTimestamp || type.kind == TypeKind::kTime)
               && type.modifier % kFullTimePrecision != 0;
    // A column keeps its own type, so only a call can make a BIGINT of an INT.
    return type.modifier != 0 || (operand.type == type && type.kind == TypeKind::kBigint);
}

}  // namespace

Result<Scalar> postgresCast(Scalar value, DataType type, const std::string& zone, bool isExplicit)
{
    if (const DataType element = innermostOf(type);
        isConstantOf(value, TypeKind::kText) && type.isArray()
        && (isDateOrTime(element) || element.form == TypeForm::kJsonb))
        return inputOfText(value, type, zone);
    if (value.type.kind == TypeKind::kText && type.isArray()
        && innermostOf(type).kind != TypeKind::kJson) {
        FS_TRY(value, inputOfText(value, arrayOf({TypeKind::kText}), {}));
        Result<Scalar> array = postgresCast(value, type, zone, isExplicit);
        if (!array.ok() || !isLiteral(value) || isLiteral(*array)) return array;
        return withState(stateOfInvalid(innermostOf(type)),
                         Error{Errc::kInvalid, "'" + postgresArrayText(value.text, value.type)
                                                   + "' is not a valid " + typeText(type)}
                             .withAdvice("write it like '{1,2}', with elements of that type"));
    }
    if (isExplicit && innermostOf(type).kind == TypeKind::kInterval && needsCalendar(value))
        type = withInnermost(type, postgresIntervalType());
    if (castsElements(value.type, type))
        return castElements(std::move(value), type, [&](Scalar element) {
            return postgresCast(std::move(element), innermostOf(type), zone, isExplicit);
        });
    if (isExplicit && type.scale == kAnyScale) type = numericTypeOf(value, type);
    if (type.kind == TypeKind::kInterval)
        type.modifier = isConstantOf(value, TypeKind::kText) ? intervalDaysOfText(value.text)
                        : value.type.kind == type.kind       ? value.type.modifier
                                                             : std::uint16_t{kDaysOrHours};
    // Unlike the printed form, the cast has the length of the prefix.
    if (isExplicit && foreignKindOf(value.type) == ForeignKind::kInet && !foreignKindOf(type)) {
        FS_TRY(value, makeCast(value, normalizedType(value.type, true)));
    }
    FS_TRY(value, castOperand(std::move(value), type, zone));
    if (isExplicit && type.kind == TypeKind::kText && type.form != TypeForm::kUuid
        && type.form != TypeForm::kForeign && type.modifier != 0) {
        FS_TRY(value, makeCast(std::move(value), {TypeKind::kText}));
        FS_TRY(value, makeCall("left", {value, literalOf(TypeKind::kBigint, type.modifier)}));
    }
    const bool isFitted = needsFitting(value, type);
    FS_TRY(value, makeCast(std::move(value), type));
    if (isFitted) {
        FS_TRY(value, withModifier(std::move(value), type.modifier));
    }
    if (!isLiteral(value)) value.type.digits = type.digits;
    value.type.modifier = type.modifier;
    return inWholeMillis(std::move(value));
}

Result<Scalar> withModifier(Scalar value, std::uint16_t modifier)
{
    FS_TRY(value, makeCall("$pg_fit", {std::move(value), literalOf(TypeKind::kBigint, modifier)}));
    value.type.modifier = modifier;
    return value;
}

Result<Scalar> widenedReal(Scalar value)
{
    if (!isReal(value.type)) return value;
    return makeCall("$pg_widen", {std::move(value)});
}

Result<Scalar> paddedChar(Scalar value)
{
    if (!isPaddedChar(value.type)) return value;
    const Scalar length = literalOf(TypeKind::kBigint, value.type.modifier);
    return makeCall("$pg_pad", {std::move(value), length});
}

Result<Scalar> jsonOperand(Scalar value, const std::string& zone)
{
    if (isAnyInterval(value.type)) return printedValue(std::move(value), zone);
    if (value.type.isTemporal()) return postgresTimeText(std::move(value), zone, true);
    return paddedChar(std::move(value));
}

Result<Scalar> printedValue(Scalar value, const std::string& zone)
{
    const Scalar modifier = literalOf(TypeKind::kBigint, value.type.modifier);
    return makeCall("$pg_text", {std::move(value), textLiteral(zone), modifier});
}

Result<Scalar> spacedJson(Scalar container, const std::string& separator, const std::string& margin)
{
    return makeCall("$pg_spaced",
                    {std::move(container), textLiteral(separator), textLiteral(margin)});
}

Result<Scalar> postgresSortKey(Scalar value)
{
    if (value.type.form != TypeForm::kJsonb) return value;
    const DataType ordered =
        withDetail(value.type, {.element = {TypeKind::kJson, 0, TypeForm::kJsonb}});
    return makeCast(std::move(value), ordered);
}

}  // namespace foreshard::sql::planner
