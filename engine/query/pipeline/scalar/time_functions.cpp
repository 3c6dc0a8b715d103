#include "engine/common/model/job/time_zone.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/format/field_forms.h"
#include "engine/query/pipeline/scalar/exact_number.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/time_format.h"

namespace foreshard::sql {
namespace {

constexpr BytesView kUsualJavaFormat = "yyyy-MM-dd HH:mm:ss";

std::int64_t checkedTime(KernelCall& c, exact::Wide ms, std::int64_t micros = 0)
{
    const auto cell = static_cast<std::int64_t>(ms);
    return cell == ms ? c.ofTime(cell, micros) : c.overflow();
}

// Shifts argument `i`.
std::int64_t shiftTime(KernelCall& c, std::size_t i, std::int64_t count, CalendarSpan unit)
{
    const std::int64_t ms = c.millis(i);
    if (unit.months == 0) return checkedTime(c, ms + exact::Wide{count} * unit.ms, c.micros(i));
    const auto shifted =
        addMonths(ms, std::clamp<std::int64_t>(count, INT32_MIN, INT32_MAX) * unit.months);
    return shifted ? c.ofTime(*shifted, c.micros(i)) : c.overflow();
}

exact::Wide allMicros(const KernelCall& c, std::size_t i)
{
    return exact::Wide{c.millis(i)} * 1000 + c.micros(i);
}

std::int64_t timeOfMicros(KernelCall& c, exact::Wide micros)
{
    const auto rest = static_cast<std::int64_t>((micros % 1000 + 1000) % 1000);
    return checkedTime(c, (micros - rest) / 1000, rest);
}

// Computes a function of the time in argument `i` once for each run of rows within one period,
// since the times of a stream are nearly sorted.
template <class Compute>
void forEachPeriod(KernelCall& c, std::size_t i, std::int64_t periodMs, Compute compute)
{
    std::int64_t begin = kNoTime;
    decltype(compute(begin)) result{};
    c.forEachRow([&, times = c.in[i]] {
        const std::int64_t ms = millisOfCell(times.cell(c.row), times.type);
        if (ms < begin || ms >= begin + periodMs) {
            begin = floorTo(ms, periodMs);
            result = compute(ms);
        }
        return result;
    });
}

Result<CalendarSpan> unitSetting(const Scalar& call)
{
    if (const auto unit = timeUnitNamed(call.arguments[0].text)) return *unit;
    return Error{
        Errc::kInvalid,
        "unknown unit '" + printable(call.arguments[0].text)
            + "': use millisecond, second, minute, hour, day, week, month, quarter or year"};
}

// A time without an offset is in the given zone.
Result<Kernel> prepareInstant(const Scalar& call)
{
    Dialect dialect;
    dialect.timeZone = call.arguments[1].text;
    FS_TRY(const FieldForms forms, FieldForms::of(dialect));
    return Kernel([forms](KernelCall& c) {
        c.forEachRow([&] {
            const std::optional<std::int64_t> ms = forms.timeOfLiteral(c.text(0));
            return ms ? c.ofTime(*ms, forms.microsOfTime(c.text(0)))
                      : c.fail("not a TIMESTAMP", c.text(0));
        });
    });
}

// With one argument, the function has the name of its field.
Result<Kernel> prepareExtract(const Scalar& call)
{
    const std::string& name = call.arguments.size() == 1 ? call.text : call.arguments[0].text;
    const auto field = timeFieldNamed(name);
    if (!field) {
        return Error{
            Errc::kInvalid,
            "unknown field '" + printable(name)
                + "': use year, quarter, month, week, day, dow, doy, hour, minute, second or "
                  "epoch"};
    }
    return Kernel([wanted = *field](KernelCall& c) {
        forEachPeriod(c, c.in.size() - 1, resolutionOf(wanted),
                      [wanted](std::int64_t ms) { return timeFieldOf(ms, wanted); });
    });
}

Result<Kernel> prepareIntervalExtract(const Scalar& call)
{
    const auto field = timeFieldNamed(call.arguments[0].text);
    if (field != TimeField::kDay && field < TimeField::kHour)
        return Error{Errc::kInvalid,
                     "an interval has no such field: use day, hour, minute, second or epoch"};
    return Kernel([wanted = *field](KernelCall& c) {
        c.forEachRow([&] {
            const std::int64_t ms = c.in[1].type.scale == 0 ? c.cell(1) : c.cell(1) / 1000;
            if (wanted == TimeField::kDay) return ms / kDayMs;
            return timeFieldOf(std::abs(ms), wanted) * (ms < 0 ? -1 : 1);
        });
    });
}

Result<CalendarSpan> truncationUnit(const Scalar& call)
{
    const std::optional<TimeField> field = timeFieldNamed(call.arguments[0].text);
    if (field == TimeField::kDecade) return CalendarSpan{120};
    if (field == TimeField::kCentury) return CalendarSpan{1200};
    return field == TimeField::kMillennium ? CalendarSpan{12'000} : unitSetting(call);
}

Result<Kernel> prepareTruncate(const Scalar& call)
{
    const BytesView name = call.arguments[0].text;
    if (unicode::equalIgnoringAsciiCase(name, "microsecond")
        || unicode::equalIgnoringAsciiCase(name, "microseconds"))
        return Kernel([](KernelCall& c) { c.forEachRow([&] { return c.cell(1); }); });
    FS_TRY(const CalendarSpan unit, truncationUnit(call));
    const std::int64_t period = unit.months > 0 ? kDayMs : std::min(unit.ms, kDayMs);
    if (call.arguments.size() == 2) {
        return Kernel([unit, period](KernelCall& c) {
            forEachPeriod(c, 1, period,
                          [&](std::int64_t ms) { return c.ofTime(truncateTime(ms, unit)); });
        });
    }
    FS_TRY(const TimeZone zone, TimeZone::named(call.arguments[2].text));
    return Kernel([unit, period, zone](KernelCall& c) {
        c.forEachRow([&] {
            const std::int64_t local = zone.localOf(c.millis(1));
            const std::int64_t start = truncateTime(local, unit);
            // An hour that the clock repeats keeps its own offset.
            return c.ofTime(period < kDayMs ? c.millis(1) - (local - start)
                                            : zone.firstInstantAt(start));
        });
    });
}

std::int64_t binTime(KernelCall& c)
{
    const auto micros = [&c](std::size_t i) { return static_cast<std::int64_t>(allMicros(c, i)); };
    const std::int64_t stride = micros(0);
    if (c.cell(0) <= 0 || stride <= 0 || c.millis(0) > kSpanMaxMs)
        return c.fail("the stride is not between 1 ms and 100 years");
    const std::int64_t origin = c.has(2) ? micros(2) : 0;
    const std::int64_t start = origin + floorTo(micros(1) - origin, stride);
    return c.ofTime(floorTo(start, 1000) / 1000, start - floorTo(start, 1000));
}

Result<Kernel> prepareTimeAdd(const Scalar& call)
{
    FS_TRY(const CalendarSpan unit, unitSetting(call));
    return Kernel(
        [unit](KernelCall& c) { c.forEachRow([&] { return shiftTime(c, 2, c.cell(1), unit); }); });
}

std::int64_t wholeMonthsBetween(std::int64_t from, std::int64_t to)
{
    if (to < from) return -wholeMonthsBetween(to, from);
    const CivilDate first = civilDateOf(from);
    const CivilDate last = civilDateOf(to);
    const std::int64_t months = (last.year - first.year) * 12 + last.month - first.month;
    return addMonths(from, months) > to ? months - 1 : months;
}

Result<Kernel> prepareTimeDifference(const Scalar& call)
{
    FS_TRY(const CalendarSpan unit, unitSetting(call));
    return Kernel([unit](KernelCall& c) {
        c.forEachRow([&] {
            if (unit.months != 0) return wholeMonthsBetween(c.millis(1), c.millis(2)) / unit.months;
            return static_cast<std::int64_t>(allMicros(c, 2) - allMicros(c, 1)) / (unit.ms * 1000);
        });
    });
}

Result<Kernel> prepareTimeText(const Scalar& call)
{
    const BytesView pattern =
        call.arguments.size() > 1 ? BytesView(call.arguments[1].text) : kUsualJavaFormat;
    FS_TRY(const TimeFormat format,
           call.text == "to_char" ? TimeFormat::ofPostgres(pattern) : TimeFormat::ofJava(pattern));
    if (call.arguments.size() > 2) {
        FS_TRY(const TimeZone zone, TimeZone::named(call.arguments[2].text));
        return Kernel([format, zone](KernelCall& c) {
            c.forEachRow([&] {
                format.append(c.scratch, c.millis(0), c.micros(0),
                              zone.localOf(c.millis(0)) - c.millis(0));
                return c.ofScratch();
            });
        });
    }
    return Kernel([format](KernelCall& c) {
        const auto write = [&](std::int64_t ms) {
            if (ms == kNullCell) return kNullText;
            format.append(c.scratch, ms, c.micros(0));
            return c.ofScratch();
        };
        if (c.in[0].type.kind == TypeKind::kBigint)
            c.forEachRow([&] { return write(checkedTime(c, exact::Wide{c.cell(0)} * 1000)); });
        else if (format.resolution() == 1)
            c.forEachRow([&] { return write(c.millis(0)); });
        else
            forEachPeriod(c, 0, format.resolution(), write);
    });
}

// A time that was read from the first argument, as a TIMESTAMP, a DATE or seconds.
std::int64_t parsedTime(KernelCall& c, std::optional<std::int64_t> micros)
{
    if (!micros) return c.fail("is not a time in the expected format", c.text(0));
    if (c.out.type.kind == TypeKind::kBigint) return floorTo(*micros, 1'000'000) / 1'000'000;
    return timeOfMicros(
        c, c.out.type.kind == TypeKind::kDate ? floorTo(*micros, kDayMs * 1000) : *micros);
}

Result<Kernel> prepareTimeParse(const Scalar& call)
{
    if (call.arguments.size() == 1) {
        return Kernel([](KernelCall& c) {
            c.forEachRow([&] {
                return parsedTime(c, parseCell(c.text(0), preciseType(TypeKind::kTimestamp)));
            });
        });
    }
    FS_TRY(const TimeFormat format, TimeFormat::ofEither(call.arguments[1].text));
    if (!format.canParse())
        return Error{
            Errc::kInvalid,
            "a part of the format cannot be read: use year, month and day, or IYYY and IW"};
    return Kernel([format](KernelCall& c) {
        c.forEachRow([&] { return parsedTime(c, format.parse(c.text(0))); });
    });
}

Result<Kernel> zoneKernel(std::size_t time, const std::string& fromName, const std::string& toName)
{
    FS_TRY(const TimeZone from, TimeZone::named(fromName));
    FS_TRY(const TimeZone to, TimeZone::named(toName));
    return Kernel([time, from, to](KernelCall& c) {
        c.forEachRow(
            [&] { return c.ofTime(to.localOf(from.instantOf(c.millis(time))), c.micros(time)); });
    });
}

// In a repeated hour, PostgreSQL takes the later instant, and Flink's convert_tz() the earlier.
Result<Kernel> localToInstant(const std::string& name)
{
    FS_TRY(const TimeZone zone, TimeZone::named(name));
    return Kernel([zone](KernelCall& c) {
        c.forEachRow([&] {
            const std::int64_t ms = zone.instantOf(c.millis(1));
            return c.ofTime(ms + zone.repeatsAfter(ms), c.micros(1));
        });
    });
}

std::int64_t timeOfEpoch(KernelCall& c)
{
    const std::int64_t precision = c.has(1) ? c.cell(1) : 3;
    if (precision < 0 || precision > 9) return c.fail("the precision is not between 0 and 9");
    const exact::Wide scaled = exact::Wide{c.cell(0)} * 1'000'000;
    const std::int64_t unit = exact::tenTo(precision);
    return timeOfMicros(c, (scaled < 0 ? scaled - unit + 1 : scaled) / unit);
}

// Of seconds in the result's unit.
std::int64_t microsOfSeconds(const KernelCall& c, double seconds)
{
    if (c.out.type.scale == 0) return std::llround(seconds * 1000) * 1000;
    const double whole = std::floor(seconds);
    return std::llround(whole) * 1'000'000 + std::llround((seconds - whole) * 1e6);
}

// From the hour, minute and second that begin at argument `i`.
std::int64_t clockOfFields(KernelCall& c, std::size_t i, std::int64_t midnightMs)
{
    if (c.cell(i) < 0 || c.cell(i) > 23 || c.cell(i + 1) < 0 || c.cell(i + 1) > 59
        || c.number(i + 2) < 0 || c.number(i + 2) > 60)
        return c.fail("there is no such time of day");
    return timeOfMicros(c, (midnightMs + (c.cell(i) * 60 + c.cell(i + 1)) * 60'000) * 1000
                               + microsOfSeconds(c, c.number(i + 2)));
}

std::int64_t timeOfFields(KernelCall& c)
{
    const auto midnight = midnightOf({c.cell(0), c.cell(1), c.cell(2)});
    if (!midnight) return c.fail("there is no such date");
    return c.has(3) ? clockOfFields(c, 3, *midnight) : *midnight;
}

std::int64_t cellsPerSecond(const KernelCall& c)
{
    return c.in[0].type.scale == 0 ? 1000 : 1'000'000;
}

std::int64_t secondsCell(const KernelCall& c, std::int64_t cell)
{
    return cellOfDouble(static_cast<double>(cell) / static_cast<double>(cellsPerSecond(c)));
}

// An interval keeps its sign.
std::int64_t partOfMinute(const KernelCall& c)
{
    const std::int64_t minute = 60 * cellsPerSecond(c);
    return c.in[0].type.kind == TypeKind::kInterval ? c.cell(0) % minute
                                                    : c.cell(0) - floorTo(c.cell(0), minute);
}

void addCalendarArithmetic(FunctionTable& table)
{
    const auto months = [](KernelCall& c) { return shiftTime(c, 0, c.cell(1), {1, 0}); };
    table.add("+(DATE, BIGINT) DATE", [](KernelCall& c) {
        return shiftTime(c, 0, c.cell(1), {0, kDayMs});
    });
    table.add("-(DATE, BIGINT) DATE", [](KernelCall& c) {
        return shiftTime(c, 0, -c.cell(1), {0, kDayMs});
    });
    table.add("-(DATE, DATE) BIGINT",
              [](KernelCall& c) { return (c.cell(0) - c.cell(1)) / kDayMs; });
    table.add("add_months(TIMESTAMP, BIGINT) TIMESTAMP", months);
    table.add("add_months(DATE, BIGINT) DATE", months);
    table.add("timestampadd(TEXT!, BIGINT, TIMESTAMP) TIMESTAMP", prepareTimeAdd);
    table.add("timestampdiff(TEXT!, TIMESTAMP, TIMESTAMP) BIGINT", prepareTimeDifference);
    table.add("date_trunc(TEXT!, TIMESTAMP, TEXT!?) TIMESTAMP", prepareTruncate);
    table.add("date_bin(INTERVAL, TIMESTAMP, TIMESTAMP?) TIMESTAMP", binTime);
    table.add("timezone(TEXT!, TIMESTAMP) TIMESTAMP", [](const Scalar& call) {
        const std::string& zone = call.arguments[0].text;
        const bool isLocal = call.arguments[1].type.form == TypeForm::kLocal;
        return isLocal ? localToInstant(zone) : zoneKernel(1, {}, zone);
    });
    table.add("convert_tz(TIMESTAMP, TEXT!, TEXT!) TIMESTAMP", [](const Scalar& call) {
        return zoneKernel(0, call.arguments[1].text, call.arguments[2].text);
    });
    table.add("to_instant(TEXT, TEXT!) TIMESTAMP", prepareInstant);
}

void addTimeFields(FunctionTable& table)
{
    table.add("extract date_part(TEXT!, TIMESTAMP) BIGINT", prepareExtract);
    table.add("extract date_part(TEXT!, INTERVAL) BIGINT", prepareIntervalExtract);
    table.add("year quarter month week day hour minute second(TIMESTAMP) BIGINT", prepareExtract);
    table.add("dayofyear dayofmonth dayofweek(TIMESTAMP) BIGINT", prepareExtract);
    for (const std::string type : {"TIMESTAMP", "INTERVAL"}) {
        table.add("epoch(" + type + ") DOUBLE",
                  [](KernelCall& c) { return secondsCell(c, c.cell(0)); });
        table.add("epoch_ms(" + type + ") BIGINT", [](KernelCall& c) { return c.millis(0); });
        table.add("fractional_second(" + type + ") DOUBLE",
                  [](KernelCall& c) { return secondsCell(c, partOfMinute(c)); });
        table.add("$microseconds(" + type + ") BIGINT",
                  [](KernelCall& c) { return partOfMinute(c) * (1'000'000 / cellsPerSecond(c)); });
    }
    table.add("hour minute second(TIME) BIGINT", prepareExtract);
    table.add("unix_timestamp(TIMESTAMP) BIGINT",
              [](KernelCall& c) { return floorTo(c.millis(0), 1000) / 1000; });
    table.add("date(TIMESTAMP) DATE", castKernel(TypeKind::kTimestamp, TypeKind::kDate));
}

}  // namespace

void addTimeFunctions(FunctionTable& table)
{
    addCalendarArithmetic(table);
    addTimeFields(table);
    table.add("to_char date_format(TIMESTAMP, TEXT!, TEXT!?) TEXT", prepareTimeText);
    table.add("to_char date_format(TIME, TEXT!) TEXT", prepareTimeText);
    table.add("from_unixtime(BIGINT, TEXT!?) TEXT", prepareTimeText);
    table.add("to_timestamp(TEXT, TEXT!?) TIMESTAMP", prepareTimeParse);
    table.add("to_date(TEXT, TEXT!?) DATE", prepareTimeParse);
    table.add("unix_timestamp(TEXT, TEXT!?) BIGINT", prepareTimeParse);
    table.add("to_timestamp(DOUBLE) TIMESTAMP", [](KernelCall& c) {
        return timeOfMicros(c, microsOfSeconds(c, std::clamp(c.number(0), -1e12, 1e12)));
    });
    table.add("to_timestamp_ltz(BIGINT, BIGINT?) TIMESTAMP", timeOfEpoch);
    table.add("make_time(BIGINT, BIGINT, DOUBLE) TIME",
              [](KernelCall& c) { return clockOfFields(c, 0, 0); });
    table.add("make_date(BIGINT, BIGINT, BIGINT) DATE", timeOfFields);
    table.add("make_timestamp(BIGINT, BIGINT, BIGINT, BIGINT, BIGINT, DOUBLE) TIMESTAMP",
              timeOfFields);
}

}  // namespace foreshard::sql
