#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/scalar/time_input.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/pipeline/scalar/value_input.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/sql/functions/postgres_rules.h"
#include "engine/query/sql/job_zone.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

Result<Scalar> asLocalTime(Scalar time)
{
    if (!isInstant(time.type) && time.type.kind != TypeKind::kDate) return time;
    const DataType local{TypeKind::kTimestamp, time.type.scale, TypeForm::kLocal};
    return makeCast(std::move(time), local);
}

// count / 10^places
Result<Scalar> scaledDown(Scalar count, int places)
{
    return makeCall("*", {std::move(count), {Scalar::Kind::kLiteral, decimalType(0, places), 1}});
}

Result<Scalar> exactField(Scalars pair, const std::string& zone)
{
    const std::string field = isLiteral(pair[0]) ? lowerCase(pair[0].text) : "";
    if (field == "epoch" && pair[1].type.kind == TypeKind::kTimestamp) {
        FS_TRY(Scalar micros, makeCall("$pg_micros", {pair[1]}));
        return scaledDown(std::move(micros), 6);
    }
    const int places = field.starts_with("second") ? 6 : field.starts_with("millisecond") ? 3 : 0;
    if (places > 0) pair[0] = textLiteral("microseconds");
    const bool isDate = pair[1].type.kind == TypeKind::kDate;
    FS_TRY(Scalar value, makeCallInZone("extract", std::move(pair), zone));
    if (field == "epoch") return makeCast(std::move(value), decimalType(12, isDate ? 0 : 6));
    value.type.digits = 9;
    return places > 0 ? scaledDown(std::move(value), places)
                      : makeCast(std::move(value), decimalType(9, 0));
}

// The default dialect counts each 24 hours as a day.
Result<Scalar> fieldOfHours(const Scalar& span, bool wantsDays)
{
    FS_TRY(const Scalar days, makeCall("extract", {textLiteral("day"), span}));
    FS_TRY(Scalar count, makeCall("*", {days, literalOf(TypeKind::kBigint, wantsDays ? 0 : 24)}));
    if (wantsDays) return count;
    FS_TRY(const Scalar hours, makeCall("extract", {textLiteral("hour"), span}));
    return makeCall("+", {std::move(count), hours});
}

Result<Scalar> fieldOfTime(const std::string& name, const Scalars& pair, const std::string& zone)
{
    const std::string field = isLiteral(pair[0]) ? lowerCase(pair[0].text) : "";
    if (pair[1].type.kind == TypeKind::kInterval && pair[1].type.modifier == kOnlyHours
        && isListedIn(" day days hour hours ", field)) {
        FS_TRY(Scalar count, fieldOfHours(pair[1], field[0] == 'd'));
        return makeCast(std::move(count),
                        name == "extract" ? decimalType(12, 0) : DataType{TypeKind::kDouble});
    }
    if (name == "extract") return exactField(pair, zone);
    const bool lacksFraction = !isLiteral(pair[0]) || field.starts_with("millis");
    FS_TRY(Scalar value, lacksFraction ? exactField(pair, zone) : makeCallInZone(name, pair, zone));
    return makeCast(std::move(value), {TypeKind::kDouble});
}

bool isTimeLiteral(const Scalar& value)
{
    const DataType local{TypeKind::kTimestamp, 0, TypeForm::kLocal};
    Column time{local};
    ValueContext context;
    return isConstantOf(value, TypeKind::kText) && appendInputValue(time, value.text, {}, context);
}

// Converts the texts beside a TIME, which may have an offset.
Status unifyTimesOfDay(Scalars& arguments)
{
    const DataType time = preciseType(TypeKind::kTime);
    if (std::ranges::count(arguments, time, &Scalar::type) == 0) return {};
    for (Scalar& argument : arguments) {
        if (!isConstantOf(argument, TypeKind::kText) || !timeOfInput(argument.text, time, {}))
            continue;
        FS_TRY(argument, postgresCast(argument, time, {}));
    }
    return {};
}

// Converts times and their literals to the most general type among them.
Status unifyTimes(Scalars& arguments, const std::string& zone)
{
    const auto rank = [](DataType type) {
        if (type.kind == TypeKind::kTimestamp) return isInstant(type) ? 3 : 2;
        return type.kind == TypeKind::kDate ? 1 : 0;
    };
    DataType general;
    for (const Scalar& argument : arguments)
        if (rank(argument.type) > rank(general)) general = argument.type;
    if (rank(general) == 0) return {};
    for (Scalar& argument : arguments) {
        const int own = rank(argument.type);
        if (own == rank(general) || (own == 0 && !isTimeLiteral(argument))) continue;
        const std::uint8_t scale = own == 0 ? preciseType(general.kind).scale : argument.type.scale;
        FS_TRY(argument, postgresCast(argument, {general.kind, scale, general.form}, zone));
    }
    return {};
}

Status convertTimeArguments(const std::string& name, Scalars& arguments, const std::string& zone)
{
    if (takesOneType(name)) FS_TRY_STATUS(unifyTimesOfDay(arguments));
    if (takesOneType(name) || name == "-" || name == "date_bin") return unifyTimes(arguments, zone);
    if (!isListedIn(" timezone date_trunc to_char ", name) || arguments.size() < 2) return {};
    Scalar& time = arguments[name == "to_char" ? 0 : 1];
    const bool hasZone = name == "date_trunc" && arguments.size() == 3;
    if (time.type.kind == TypeKind::kDate || isTimeLiteral(time)
        || (hasZone && time.type.form == TypeForm::kLocal)) {
        FS_TRY(time, postgresCast(time, preciseType(TypeKind::kTimestamp), zone));
    }
    Scalar& named = arguments[hasZone ? 2 : 0];
    if ((hasZone || name == "timezone") && named.type.kind == TypeKind::kText) {
        FS_TRY(named, makeCall("$pg_zone", {named}));
    }
    return {};
}

Result<Scalar> shiftedInstant(const std::string& name, Scalar instant, Scalar span,
                              const std::string& zone)
{
    if (span.type.kind == TypeKind::kText) {
        FS_TRY(span, postgresCast(span, preciseType(TypeKind::kInterval), zone));
    }
    const std::uint16_t days = span.type.modifier;
    if (days == kOnlyHours || !hasClockChanges(zone))
        return makeCall(name, {std::move(instant), std::move(span)});
    if (name == "-") {
        FS_TRY(span, makeCall("negate", {span}));
    }
    return makeCall("$pg_shift", {std::move(instant), std::move(span), textLiteral(zone),
                                  literalOf(TypeKind::kBoolean, days == kCalendarDays ? 1 : 0)});
}

bool isSpanWithoutMonths(const Scalar& value)
{
    if (isConstantOf(value, TypeKind::kText))
        return parseCell(value.text, {TypeKind::kInterval}).has_value();
    return value.type.kind == TypeKind::kInterval && value.type.form == TypeForm::kPlain;
}

// A date plus an interval or a time of day is a local time.
Result<Scalar> shiftedDate(const std::string& name, Scalar date, const Scalar& span)
{
    if (span.type.kind != TypeKind::kTime) {
        FS_TRY(date, asLocalTime(std::move(date)));
    }
    FS_TRY(Scalar time, makeCall(name, {std::move(date), span}));
    return asLocalTime(std::move(time));
}

std::optional<Result<Scalar>> shiftedTime(const std::string& name, const Scalar& time,
                                          const Scalar& span, const std::string& zone)
{
    if (isInstant(time.type) && isSpanWithoutMonths(span))
        return shiftedInstant(name, time, span, zone);
    const bool isSpan = span.type.kind == TypeKind::kInterval || span.type.kind == TypeKind::kTime
                        || span.type.form == TypeForm::kForeign
                        || (isConstantOf(span, TypeKind::kText) && !typeOfNumeral(span.text));
    if (time.type.kind == TypeKind::kDate && isSpan) return shiftedDate(name, time, span);
    return std::nullopt;
}

Result<Scalar> localTimeOfFields(const Scalars& fields)
{
    FS_TRY(Scalar time, makeCall("make_timestamp", fields));
    return asLocalTime(std::move(time));
}

}  // namespace

std::optional<Result<Scalar>> postgresTimeCall(const std::string& name, Scalars& arguments,
                                               const std::string& zone)
{
    if (const Status converted = convertTimeArguments(name, arguments, zone); !converted.ok())
        return converted.error();
    if (name == "make_timestamp") return localTimeOfFields(arguments);
    if (arguments.size() != 2) return std::nullopt;
    if (name == "extract" || name == "date_part") return fieldOfTime(name, arguments, zone);
    if (name != "+" && name != "-") return std::nullopt;
    if (auto shifted = shiftedTime(name, arguments[0], arguments[1], zone)) return shifted;
    return name == "+" ? shiftedTime(name, arguments[1], arguments[0], zone) : std::nullopt;
}

std::uint16_t intervalDaysOfCall(const std::string& name, const Scalars& arguments)
{
    if (name == "-" && arguments[0].type.kind == TypeKind::kTimestamp) return kCalendarDays;
    if (name == "negate") return arguments[0].type.modifier;
    bool hasOnlyHours = true;
    bool hasOnlyDays = true;
    for (const Scalar& span : arguments) {
        if (span.type.isNumber()) continue;
        const bool isInterval = span.type.kind == TypeKind::kInterval;
        hasOnlyHours = hasOnlyHours && isInterval && span.type.modifier == kOnlyHours;
        hasOnlyDays = hasOnlyDays && isInterval && span.type.modifier == kCalendarDays
                      && isLiteral(span) && span.type.scale == 0 && span.cell % kDayMs == 0;
    }
    if (hasOnlyHours == hasOnlyDays) return kDaysOrHours;
    return hasOnlyHours ? kOnlyHours : kCalendarDays;
}

// Compares the days that an interval's text names with the whole days of its length.
std::uint16_t intervalDaysOfText(const std::string& written)
{
    const std::optional<CalendarSpan> span = parseCalendarSpan(written);
    if (!span || span->days == 0) return kOnlyHours;
    return span->days == span->micros / (kDayMs * 1000) ? kCalendarDays : kDaysOrHours;
}

Result<Scalar> withImpliedTimeBound(Scalar condition)
{
    if (condition.kind != Scalar::Kind::kCall || !isListedIn(" < <= > >= ", condition.text))
        return condition;
    Scalars sides = condition.arguments;
    for (std::size_t i = 0; i < 2; ++i) {
        if (isCall(sides[i], "$pg_shift") && sides[i].arguments[3].cell != 0) {
            // No zone has changed its offset by more than a day.
            const bool isUpper = (condition.text[0] == '<') == (i == 1);
            const Scalar margin = literalOf(TypeKind::kInterval, isUpper ? kDayMs : -kDayMs);
            FS_TRY(const Scalar span, makeCall("+", {sides[i].arguments[1], margin}));
            FS_TRY(sides[i], makeCall("+", {sides[i].arguments[0], span}));
        }
        if (!shiftOf(sides[i])) return condition;
    }
    if (sides == condition.arguments) return condition;
    FS_TRY(Scalar implied, makeCall(condition.text, std::move(sides)));
    return makeCall("and", {std::move(condition), std::move(implied)});
}

}  // namespace foreshard::sql::planner
