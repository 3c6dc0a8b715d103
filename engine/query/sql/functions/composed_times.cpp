// The composed functions of times and intervals.
#include "engine/common/model/job/event_time.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/result_types.h"
#include "engine/query/pipeline/scalar/time_fields.h"
#include "engine/query/pipeline/scalar/time_format.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/sql/functions/composed_functions.h"
#include "engine/query/sql/functions/postgres_rules.h"
#include "engine/query/sql/job_zone.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

constexpr DataType kLocalMicros{TypeKind::kTimestamp, kMicrosScale, TypeForm::kLocal};
constexpr std::int64_t kDaysOfMonth = 30;

bool isAnyInterval(const Scalar& value)
{
    return value.type.kind == TypeKind::kInterval || hasMonths(value.type);
}

Formula multipleOf(const Formula& count, std::int64_t unitMs)
{
    return formula("*", {count, literalOf(TypeKind::kInterval, unitMs)});
}

Formula withParts(const Formula& rest, const Formula& months, const Formula& days)
{
    FS_TRY(Scalar span, formula("$with_months", {rest, months, days}));
    span.type = postgresIntervalType();
    return span;
}

Formula withMonths(const Formula& rest, const Formula& months)
{
    FS_TRY(Scalar span, formula("$with_months", {rest, months}));
    span.type = foreignType(ForeignKind::kCalendarInterval);
    return span;
}

Formula withDaysAs(const Catalog& catalog, Formula span, std::uint16_t days)
{
    if (span.ok() && catalog.isPostgres()) span->type.modifier = days;
    return span;
}

// PostgreSQL stores the months, the days and the shorter parts of an interval separately.
class IntervalFields {
public:
    IntervalFields(const Catalog& catalog, const Scalar& span) : catalog_(catalog), span_(span) {}

    Formula text(const Scalar& format) const
    {
        const Formula clock = formula("-", {rest(), multipleOf(days(), kDayMs)});
        return formula("$to_char", {clock, format, months(), days()});
    }

    Formula justified(const std::string& name) const
    {
        if (name == "justify_hours" && hasSeparateDays(span_.type))
            return withMonths(rest(), months());
        if (name == "justify_hours")
            return hasMonths(span_.type) ? span_
                                         : withDaysAs(catalog_, truncatedRest(1), kCalendarDays);
        const Formula length = formula("+", {rest(), multipleOf(months(), kDaysOfMonth * kDayMs)});
        const Formula allDays =
            name == "justify_days"
                ? formula("+", {days(), formula("*", {months(), wholeNumber(kDaysOfMonth)})})
                : formula("$interval_days", {length, literalOf(TypeKind::kBoolean, 1)});
        const Formula whole = formula("/", {allDays, wholeNumber(kDaysOfMonth)});
        const Formula left = formula("-", {length, multipleOf(whole, kDaysOfMonth * kDayMs)});
        if (name != "justify_days" || !hasSeparateDays(span_.type)) return withMonths(left, whole);
        return withParts(left, whole, formula("%", {allDays, wholeNumber(kDaysOfMonth)}));
    }

    // One of year, month, quarter, decade, century and millennium.
    Formula calendarField(TimeField field) const
    {
        using enum TimeField;
        const Formula all = onlyIf(isPresent(span_), months());
        Formula ofYear = formula("%", {all, wholeNumber(12)});
        if (field == kMonth) return ofYear;
        if (field == kQuarter)
            return formula("+", {formula("/", {ofYear, wholeNumber(3)}), wholeNumber(1)});
        const std::int64_t years = field == kYear      ? 1
                                   : field == kDecade  ? 10
                                   : field == kCentury ? 100
                                                       : 1000;
        return formula("/", {all, wholeNumber(12 * years)});
    }

    Formula truncated(const Scalar& field) const
    {
        const auto unit = isLiteral(field) ? timeUnitNamed(field.text) : std::nullopt;
        if (!unit || unit->ms > kDayMs)
            return wrongArguments("date_trunc",
                                  "('unit', interval) with a constant unit other than week");
        const Formula kept = unit->months > 0     ? truncatedRest(INT64_MAX)
                             : unit->ms == kDayMs ? multipleOf(days(), kDayMs)
                                                  : truncatedRest(unit->ms * 1000);
        if (!hasMonths(span_.type))
            return withDaysAs(catalog_, onlyIf(isPresent(span_), kept), span_.type.modifier);
        const Scalar step = wholeNumber(std::max<std::int64_t>(1, unit->months));
        const Formula whole = formula("-", {months(), formula("%", {months(), step})});
        if (unit->months > 0 || !hasSeparateDays(span_.type)) return withMonths(kept, whole);
        return withParts(kept, whole, days());
    }

private:
    Formula months() const
    {
        return hasMonths(span_.type) ? formula("$months", {span_}) : wholeNumber(0);
    }

    Formula rest() const
    {
        return hasMonths(span_.type) ? formula("$without_months", {span_})
                                     : makeCast(span_, preciseType(TypeKind::kInterval));
    }

    Formula truncatedRest(std::int64_t unitMicros) const
    {
        return formula("$truncate_interval", {rest(), wholeNumber(unitMicros)});
    }

    Formula days() const
    {
        if (hasSeparateDays(span_.type)) return formula("$days", {span_});
        const bool isStated = catalog_.isPostgres() && !hasMonths(span_.type);
        if (isStated && span_.type.modifier == kOnlyHours) return wholeNumber(0);
        const bool areDays = !isStated || span_.type.modifier == kCalendarDays;
        return formula("$interval_days", {rest(), literalOf(TypeKind::kBoolean, areDays ? 1 : 0)});
    }

    const Catalog& catalog_;
    const Scalar& span_;
};

// A text constant has the simplest type that holds it.
Formula asInterval(const Catalog& catalog, const Scalar& value)
{
    if (isAnyInterval(value)) return value;
    Formula plain = castInDialect(catalog, value, preciseType(TypeKind::kInterval));
    if (plain.ok() || !isLiteral(value)) return plain;
    return makeCast(value, foreignType(ForeignKind::kCalendarInterval));
}

Formula ageOf(const Catalog& catalog, Scalars times)
{
    for (Scalar& time : times) {
        if (time.type.kind == TypeKind::kText
            && isInstant(times[0].type) != isInstant(times[1].type)) {
            FS_TRY(time, castInDialect(catalog, time, preciseType(TypeKind::kTimestamp)));
        }
        if (time.type.isNumber()) return wrongArguments("age", "(later, earlier) with two times");
    }
    for (Scalar& time : times) {
        FS_TRY(time, castInDialect(catalog, time, kLocalMicros));
    }
    return withMonths(makeCall("$age_rest", times), makeCall("$age_months", times));
}

// Of years, months, weeks, days, hours, minutes and seconds. Later ones may be missing.
Formula intervalOfFields(const Catalog& catalog, const Scalars& counts)
{
    constexpr std::array<std::int64_t, 7> kFieldUnits = {12,        1,      7 * kDayMs, kDayMs,
                                                         3'600'000, 60'000, 1000};
    std::optional<Formula> months;
    Formula rest = Scalar{Scalar::Kind::kLiteral, preciseType(TypeKind::kInterval), 0};
    bool hasDays = false;
    bool hasHours = false;
    for (std::size_t i = 0; i < counts.size(); ++i) {
        const bool isSeconds = i + 1 == kFieldUnits.size();
        if (!isSeconds && counts[i].type.isNumber() && counts[i].type.kind != TypeKind::kBigint)
            return wrongArguments("make_interval", "(...) with integers, except for the seconds");
        FS_TRY(const Scalar count,
               makeCast(counts[i], {isSeconds ? TypeKind::kDouble : TypeKind::kBigint}));
        if (isLiteral(count) && count.cell == 0) continue;
        if (i < 2) {
            months = formula("+", {months.value_or(wholeNumber(0)),
                                   formula("*", {count, wholeNumber(kFieldUnits[i])})});
            continue;
        }
        rest = formula("+", {rest, multipleOf(count, kFieldUnits[i])});
        (kFieldUnits[i] >= kDayMs ? hasDays : hasHours) = true;
    }
    if (months) return withMonths(rest, *months);
    FS_TRY(const Scalar span, rest);
    return withDaysAs(catalog, inWholeMillis(span),
                      !hasDays   ? kOnlyHours
                      : hasHours ? kDaysOrHours
                                 : kCalendarDays);
}

Formula instantOfFields(const Catalog& catalog, const Scalars& fields)
{
    const Formula local =
        formulaAs(makeCall("make_timestamp", {fields.begin(), fields.begin() + 6}), kLocalMicros);
    if (fields.size() == 6) return castInDialect(catalog, local, preciseType(TypeKind::kTimestamp));
    // Unlike AT TIME ZONE, this function counts a bare offset eastwards in both dialects.
    Formula zone = fields[6];
    if (catalog.isPostgres())
        zone = formula("case", {formula("~", {zone, textLiteral("^[+-]")}), zone,
                                formula("$pg_zone", {zone})});
    return formula("timezone", {zone, local});
}

// Each period includes its start, but not its end. One with a NULL bound is known to have the
// other.
Formula periodsOverlap(const Catalog& catalog, const Scalars& bounds)
{
    const auto call = [&catalog](const char* name, const Formula& a, const Formula& b) {
        return formulaInDialect(catalog, name, {a, b});
    };
    std::vector<Formula> starts;
    std::vector<Formula> ends;
    for (std::size_t i = 0; i < bounds.size(); i += 2) {
        Formula span = bounds[i + 1];
        if (hasMonths(span->type) && isLiteral(*span)) span = textLiteral(span->text);
        const Formula end = isAnyInterval(bounds[i + 1]) ? call("+", bounds[i], span) : span;
        starts.push_back(call("least", bounds[i], end));
        ends.push_back(onlyIf(formula("and", {isPresent(bounds[i]), isPresent(end)}),
                              call("greatest", bounds[i], end)));
    }
    const auto unlessOpen = [&ends](std::size_t i, bool truth) {
        return onlyIf(isPresent(ends[i]), literalOf(TypeKind::kBoolean, truth ? 1 : 0));
    };
    const auto startsWithin = [&](std::size_t i) {
        const Formula isBefore = call("<", starts[i], ends[1 - i]);
        return formula("case", {isBefore, literalOf(TypeKind::kBoolean, 1),
                                formula("not", {isBefore}), unlessOpen(i, false)});
    };
    return formula(
        "case", {call(">", starts[0], starts[1]), startsWithin(0), call("<", starts[0], starts[1]),
                 startsWithin(1), formula("and", {unlessOpen(0, true), unlessOpen(1, true)})});
}

Formula offsetField(const Catalog& catalog, const std::string& field, const Scalar& instant)
{
    const Formula local = castInDialect(catalog, instant, kLocalMicros);
    const Formula ms = formula("-", {formula("epoch_ms", {local}), formula("epoch_ms", {instant})});
    if (field == "timezone") return formula("/", {ms, wholeNumber(1000)});
    const Formula minutes = formula("/", {ms, wholeNumber(60'000)});
    return formula(field == "timezone_hour" ? "/" : "%", {minutes, wholeNumber(60)});
}

// Nothing: extract() has a kernel for the field, or refuses it.
std::optional<Formula> composedField(const Catalog& catalog, const std::string& name,
                                     const Scalar& value)
{
    using enum TimeField;
    if (isInstant(value.type) && isListedIn(" timezone timezone_hour timezone_minute ", name))
        return offsetField(catalog, name, value);
    if (value.type.kind == TypeKind::kDate && name == "julian")
        return formulaAs(formula("to_char", {value, textLiteral("J")}), {TypeKind::kBigint});
    for (const TimeField field : {kYear, kMonth, kQuarter, kDecade, kCentury, kMillennium})
        if (isAnyInterval(value) && timeFieldNamed(name) == field)
            return IntervalFields(catalog, value).calendarField(field);
    return std::nullopt;
}

// Nothing: the format needs no rule of the dialect postgresql.
std::optional<Formula> postgresFormatCall(const Catalog& catalog, const std::string& name,
                                          const Scalar& value, const Scalar& format)
{
    if (!isConstantOf(format, TypeKind::kText)) return std::nullopt;
    if (name == "to_char" && lowerCase(format.text).find("tz") != std::string::npos
        && (value.type.kind == TypeKind::kTimestamp || value.type.kind == TypeKind::kDate)) {
        const bool isLocal = value.type.form == TypeForm::kLocal;
        return formula(
            "$to_char",
            {isLocal ? value : castInDialect(catalog, value, preciseType(TypeKind::kTimestamp)),
             format, textLiteral(isLocal ? "" : catalog.timeZone)});
    }
    if (name != "to_date" && name != "to_timestamp") return std::nullopt;
    return formulaInDialect(catalog, name,
                            {value, textLiteral(Bytes(TimeFormat::kLenientPrefix) + format.text)});
}

}  // namespace

std::optional<Formula> composedTimeCall(const Catalog& catalog, const std::string& name,
                                        const Scalars& arguments)
{
    const std::size_t count = arguments.size();
    const Scalar& first = arguments[0];
    if (name == "make_interval" && count <= 7) return intervalOfFields(catalog, arguments);
    if (name == "make_timestamptz" && (count == 6 || count == 7))
        return instantOfFields(catalog, arguments);
    if (name == "overlaps" && count == 4) return periodsOverlap(catalog, arguments);
    if (name == "isfinite" && count == 1 && (first.type.isTemporal() || hasMonths(first.type)))
        return onlyIf(isPresent(first), literalOf(TypeKind::kBoolean, 1));
    if (count == 1 && isListedIn(" justify_hours justify_days justify_interval ", name)) {
        const Formula span = asInterval(catalog, first);
        return span.ok() ? IntervalFields(catalog, *span).justified(name) : span;
    }
    if (count != 2) return std::nullopt;
    const Scalar& second = arguments[1];
    if (name == "to_char" && catalog.isPostgres() && second == textLiteral(""))
        return Scalar{.type = {TypeKind::kText}};
    if (name == "age") return ageOf(catalog, arguments);
    if (name == "to_char" && isAnyInterval(first))
        return IntervalFields(catalog, first).text(second);
    if (name == "date_trunc" && isAnyInterval(second))
        return IntervalFields(catalog, second).truncated(first);
    if (name == "+" && first.type.kind == TypeKind::kBigint && second.type.kind == TypeKind::kDate)
        return makeCall(name, {second, first});
    if ((name != "extract" && name != "date_part") || !isLiteral(first))
        return catalog.isPostgres() ? postgresFormatCall(catalog, name, first, second)
                                    : std::nullopt;
    std::optional<Formula> field = composedField(catalog, lowerCase(first.text), second);
    if (!field || !catalog.isPostgres()) return field;
    return formulaAs(*field, name == "extract" ? decimalType(9, 0) : DataType{TypeKind::kDouble});
}

}  // namespace foreshard::sql::planner
