#include "engine/query/sql/job_zone.h"

#include "engine/common/model/job/event_time.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/scalar/time_format.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/sql/planning/follow_clock.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

bool isCalendarTime(DataType type)
{
    return type.kind == TypeKind::kDate || type.kind == TypeKind::kTime
           || type.form == TypeForm::kLocal;
}

// Calls the function on local times, and reads a resulting time on the zone's clock.
Result<Scalar> onLocalClock(const std::string& function, Scalars arguments, const std::string& zone)
{
    for (Scalar& argument : arguments) {
        FS_TRY(argument, operandInZone(argument, {TypeKind::kDate}, zone));
    }
    FS_TRY(Scalar result, makeCall(function, std::move(arguments)));
    if (result.type.kind != TypeKind::kTimestamp) return result;
    FS_TRY(result, makeCast(result, {TypeKind::kTimestamp, result.type.scale, TypeForm::kLocal}));
    return makeCall("timezone", {textLiteral(zone), std::move(result)});
}

// A day that shifts a column has 24 hours, so that the result remains a time column.
bool shiftsByCalendar(const Scalar& time, const Scalar& span)
{
    if (time.type.kind == TypeKind::kDate)
        return span.type.kind != TypeKind::kBigint && span.type.kind != TypeKind::kDate
               && span.type.kind != TypeKind::kTimestamp;
    if (!isInstant(time.type) || !isLiteral(span)) return false;
    if (span.type.kind == TypeKind::kText)
        return parseCalendarSpan(span.text).value_or(CalendarSpan{}).months != 0;
    const Scalar* base = &time;
    while (isCall(*base, "+") || isCall(*base, "-"))
        base = base->arguments.data();
    return !isColumn(*base) && *base != currentTime() && span.type == DataType{TypeKind::kInterval}
           && span.cell % kDayMs == 0;
}

Result<Scalar> parsedInZone(const Scalars& arguments, const std::string& zone)
{
    if (arguments.size() == 1) return makeCall("to_instant", {arguments[0], textLiteral(zone)});
    const Result<TimeFormat> format = TimeFormat::ofEither(arguments[1].text);
    if (format.ok() && format->hasOffset()) return makeCall("to_timestamp", arguments);
    return onLocalClock("to_timestamp", arguments, zone);
}

Result<Scalar> secondsInZone(const std::string& function, const Scalars& arguments,
                             const std::string& zone)
{
    if (function == "unix_timestamp") {
        FS_TRY(Scalar time, parsedInZone(arguments, zone));
        return makeCall(function, {std::move(time)});
    }
    FS_TRY(Scalar time,
           makeCall("to_timestamp_ltz", {arguments[0], literalOf(TypeKind::kBigint, 0)}));
    const Scalar format = arguments.size() > 1 ? arguments[1] : textLiteral("yyyy-MM-dd HH:mm:ss");
    return makeCall("date_format", {std::move(time), format, textLiteral(zone)});
}

// With its offset, so that a cast gives the same instant again.
Result<Scalar> textInZone(const Scalar& instant, const std::string& zone)
{
    FS_TRY(Scalar local, makeCall("timezone", {textLiteral(zone), instant}));
    FS_TRY(Scalar offset, makeCall("to_char", {instant, textLiteral("OF"), textLiteral(zone)}));
    return makeCall("||", {std::move(local), std::move(offset)});
}

// The call, if its result depends on the zone in a way that its arguments cannot express.
std::optional<Result<Scalar>> callInZone(const std::string& function, const Scalars& arguments,
                                         const std::string& zone)
{
    if (zone.empty() || arguments.empty()) return std::nullopt;
    const Scalar& first = arguments.front();
    const Scalar& last = arguments.back();
    const bool isPair = arguments.size() == 2;
    const bool parses = first.type.kind == TypeKind::kText && arguments.size() <= 2;
    if (function == "to_timestamp" && parses) return parsedInZone(arguments, zone);
    if ((function == "unix_timestamp" && parses)
        || (function == "from_unixtime" && arguments.size() <= 2))
        return secondsInZone(function, arguments, zone);
    if (isPair && isInstant(first.type) && isListedIn(" to_char date_format ", function))
        return makeCall(function, {first, last, textLiteral(zone)});
    const bool hasMonths = isListedIn(" timestampadd timestampdiff ", function)
                           && isInstant(last.type)
                           && timeUnitNamed(first.text).value_or(CalendarSpan{}).months > 0;
    if (hasMonths || function == "make_timestamp"
        || (function == "add_months" && isInstant(first.type))
        || (isPair && isListedIn(" + - ", function) && shiftsByCalendar(first, last))
        || (isPair && function == "+" && shiftsByCalendar(last, first)))
        return onLocalClock(function, arguments, zone);
    return std::nullopt;
}

Result<Scalars> argumentsInZone(const std::string& function, Scalars arguments,
                                const std::string& zone)
{
    constexpr std::string_view kOfCalendar =
        " extract date_part year quarter month week day hour minute dayofyear dayofmonth dayofweek"
        " date ";
    if (zone.empty() || std::ranges::none_of(arguments, isInstant, &Scalar::type)) return arguments;
    if (function == "date_trunc" && arguments.size() == 2) arguments.push_back(textLiteral(zone));
    const bool isLocal =
        isListedIn(kOfCalendar, function) && lowerCase(arguments[0].text) != "epoch";
    if (!isLocal && !takesOneType(function)) return arguments;
    for (Scalar& argument : arguments) {
        if (argument.type.kind == TypeKind::kText && !isLiteral(argument)) continue;
        FS_TRY(argument,
               operandInZone(argument, {isLocal ? TypeKind::kDate : TypeKind::kTimestamp}, zone));
    }
    return arguments;
}

}  // namespace

bool isListedIn(std::string_view words, const std::string& function)
{
    return words.find(' ' + function + ' ') != std::string_view::npos;
}

bool takesOneType(const std::string& function)
{
    return isListedIn(" = <> != < <= > >= in is_distinct nullif case coalesce least greatest ",
                      function);
}

bool hasClockChanges(const std::string& zone)
{
    return !zone.empty() && zone[0] != '+' && zone[0] != '-' && !zone.starts_with("UTC")
           && !zone.starts_with("GMT") && !zone.starts_with("Etc/");
}

Result<Scalar> makeCallInZone(const std::string& function, Scalars arguments,
                              const std::string& zone)
{
    if (auto call = callInZone(function, arguments, zone)) return std::move(*call);
    FS_TRY(arguments, argumentsInZone(function, std::move(arguments), zone));
    return makeCall(function, std::move(arguments));
}

Result<Scalar> operandInZone(Scalar value, DataType type, const std::string& zone)
{
    if (zone.empty()) return value;
    if (isInstant(value.type) && type.kind == TypeKind::kText) return textInZone(value, zone);
    if (isInstant(type) && value.type.kind == TypeKind::kText) {
        // An invalid literal gets the error of the cast.
        Result<Scalar> instant = makeCall("to_instant", {value, textLiteral(zone)});
        if (!instant.ok() || (isLiteral(*instant) && instant->cell == kNullCell)) return value;
        return inWholeMillis(std::move(instant).value());
    }
    if (isInstant(type) && value.type.kind == TypeKind::kDate) {
        FS_TRY(value, makeCast(std::move(value), {TypeKind::kTimestamp, 0, TypeForm::kLocal}));
    }
    const bool converts = isInstant(type) ? value.type.form == TypeForm::kLocal
                                          : isCalendarTime(type) && isInstant(value.type);
    return converts ? makeCall("timezone", {textLiteral(zone), std::move(value)}) : value;
}

}  // namespace foreshard::sql::planner
