#include "engine/common/model/plain_text.h"
#include "engine/common/model/time_zone.h"
#include "engine/query/pipeline/scalar/exact_number.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/time_format.h"

namespace foreshard::sql {
namespace {

constexpr BytesView kUsualJavaFormat = "yyyy-MM-dd HH:mm:ss";

std::int64_t checkedTime(KernelCall& c, exact::Wide ms)
{
    const auto cell = static_cast<std::int64_t>(ms);
    return cell == ms ? c.ofTime(cell) : c.overflow();
}

std::int64_t shiftTime(KernelCall& c, std::int64_t ms, std::int64_t count, CalendarSpan unit)
{
    if (unit.months == 0) return checkedTime(c, ms + exact::Wide{count} * unit.ms);
    const auto shifted =
        addMonths(ms, std::clamp<std::int64_t>(count, INT32_MIN, INT32_MAX) * unit.months);
    return shifted ? *shifted : c.overflow();
}

// Computes a function of the time in argument `i` once for each run of rows within one period,
// since the times of a stream are nearly sorted.
template <class Compute>
void forEachPeriod(KernelCall& c, std::size_t i, std::int64_t periodMs, Compute compute)
{
    std::int64_t begin = kNoTime;
    decltype(compute(begin)) result{};
    c.forEachRow([&, times = c.in[i]] {
        const std::int64_t ms = times.cell(c.row);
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
            const std::int64_t ms = c.cell(1);
            if (wanted == TimeField::kDay) return ms / kDayMs;
            return timeFieldOf(std::abs(ms), wanted) * (ms < 0 ? -1 : 1);
        });
    });
}

Result<Kernel> prepareTruncate(const Scalar& call)
{
    FS_TRY(const CalendarSpan unit, unitSetting(call));
    const std::int64_t period = unit.months > 0 ? kDayMs : std::min(unit.ms, kDayMs);
    if (call.arguments.size() == 2) {
        return Kernel([unit, period](KernelCall& c) {
            forEachPeriod(c, 1, period, [unit](std::int64_t ms) { return truncateTime(ms, unit); });
        });
    }
    FS_TRY(const TimeZone zone, TimeZone::named(call.arguments[2].text));
    return Kernel([unit, period, zone](KernelCall& c) {
        c.forEachRow([&] {
            const std::int64_t local = zone.localOf(c.cell(1));
            const std::int64_t start = truncateTime(local, unit);
            // An hour that the clock repeats keeps its own offset.
            return c.ofTime(period < kDayMs ? c.cell(1) - (local - start)
                                            : zone.firstInstantAt(start));
        });
    });
}

std::int64_t binTime(KernelCall& c)
{
    if (c.cell(0) <= 0 || c.cell(0) > kSpanMaxMs)
        return c.fail("the stride is not between 1 ms and 100 years");
    const std::int64_t origin = c.has(2) ? c.cell(2) : 0;
    return c.ofTime(origin + floorTo(c.cell(1) - origin, c.cell(0)));
}

Result<Kernel> prepareTimeAdd(const Scalar& call)
{
    FS_TRY(const CalendarSpan unit, unitSetting(call));
    return Kernel([unit](KernelCall& c) {
        c.forEachRow([&] { return shiftTime(c, c.cell(2), c.cell(1), unit); });
    });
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
            return unit.months == 0 ? (c.cell(2) - c.cell(1)) / unit.ms
                                    : wholeMonthsBetween(c.cell(1), c.cell(2)) / unit.months;
        });
    });
}

Result<Kernel> prepareTimeText(const Scalar& call)
{
    const BytesView pattern =
        call.arguments.size() > 1 ? BytesView(call.arguments[1].text) : kUsualJavaFormat;
    FS_TRY(const TimeFormat format,
           call.text == "to_char" ? TimeFormat::ofPostgres(pattern) : TimeFormat::ofJava(pattern));
    return Kernel([format](KernelCall& c) {
        const auto write = [&](std::int64_t ms) {
            if (ms == kNullCell) return kNullText;
            format.append(c.scratch, ms);
            return c.ofScratch();
        };
        if (c.in[0].type.kind == TypeKind::kTimestamp)
            return forEachPeriod(c, 0, format.resolution(), write);
        c.forEachRow([&] { return write(checkedTime(c, exact::Wide{c.cell(0)} * 1000)); });
    });
}

// A time that was read from the first argument, as a TIMESTAMP, a DATE or seconds.
std::int64_t parsedTime(KernelCall& c, std::optional<std::int64_t> ms)
{
    if (!ms) return c.fail("is not a time in the expected format", c.text(0));
    if (c.out.type.kind == TypeKind::kBigint) return floorTo(*ms, 1000) / 1000;
    return c.ofTime(c.out.type.kind == TypeKind::kDate ? floorTo(*ms, kDayMs) : *ms);
}

Result<Kernel> prepareTimeParse(const Scalar& call)
{
    if (call.arguments.size() == 1) {
        return Kernel([](KernelCall& c) {
            c.forEachRow(
                [&] { return parsedTime(c, parseCell(c.text(0), {TypeKind::kTimestamp})); });
        });
    }
    FS_TRY(const TimeFormat format, TimeFormat::ofEither(call.arguments[1].text));
    if (!format.canParse())
        return Error{Errc::kInvalid,
                     "weeks, quarters and centuries cannot be read: use year, month and day"};
    return Kernel([format](KernelCall& c) {
        c.forEachRow([&] { return parsedTime(c, format.parse(c.text(0))); });
    });
}

Result<Kernel> zoneKernel(std::size_t time, const std::string& fromName, const std::string& toName)
{
    FS_TRY(const TimeZone from, TimeZone::named(fromName));
    FS_TRY(const TimeZone to, TimeZone::named(toName));
    return Kernel([time, from, to](KernelCall& c) {
        c.forEachRow([&] { return c.ofTime(to.localOf(from.instantOf(c.cell(time)))); });
    });
}

std::int64_t timeOfEpoch(KernelCall& c)
{
    const std::int64_t precision = c.has(1) ? c.cell(1) : 3;
    if (precision < 0 || precision > 9) return c.fail("the precision is not between 0 and 9");
    const exact::Wide scaled = exact::Wide{c.cell(0)} * 1000;
    const std::int64_t unit = exact::tenTo(precision);
    return checkedTime(c, (scaled < 0 ? scaled - unit + 1 : scaled) / unit);
}

std::int64_t timeOfFields(KernelCall& c)
{
    const auto midnight = midnightOf({c.cell(0), c.cell(1), c.cell(2)});
    if (!midnight) return c.fail("there is no such date");
    if (!c.has(3)) return *midnight;
    if (c.cell(3) < 0 || c.cell(3) > 23 || c.cell(4) < 0 || c.cell(4) > 59 || c.number(5) < 0
        || c.number(5) > 60)
        return c.fail("there is no such time of day");
    return c.ofTime(*midnight + (c.cell(3) * 60 + c.cell(4)) * 60'000
                    + std::llround(c.number(5) * 1000));
}

std::int64_t secondsCell(std::int64_t ms) { return cellOfDouble(static_cast<double>(ms) / 1000); }

void addTimeArithmetic(FunctionTable& table)
{
    const auto sum = [](KernelCall& c) {
        c.forEachPair([&](auto a, auto b) { return checkedTime(c, exact::Wide{a} + b); });
    };
    const auto months = [](KernelCall& c) { return shiftTime(c, c.cell(0), c.cell(1), {1, 0}); };
    table.add("+(TIMESTAMP, INTERVAL) TIMESTAMP", sum);
    table.add("+(INTERVAL, TIMESTAMP) TIMESTAMP", sum);
    table.add("-(TIMESTAMP, INTERVAL) TIMESTAMP", [](KernelCall& c) {
        c.forEachPair([&](auto a, auto b) { return checkedTime(c, exact::Wide{a} - b); });
    });
    table.add("+(DATE, BIGINT) DATE", [](KernelCall& c) {
        return shiftTime(c, c.cell(0), c.cell(1), {0, kDayMs});
    });
    table.add("-(DATE, BIGINT) DATE", [](KernelCall& c) {
        return shiftTime(c, c.cell(0), -c.cell(1), {0, kDayMs});
    });
    table.add("-(DATE, DATE) BIGINT",
              [](KernelCall& c) { return (c.cell(0) - c.cell(1)) / kDayMs; });
    table.add("add_months(TIMESTAMP, BIGINT) TIMESTAMP", months);
    table.add("add_months(DATE, BIGINT) DATE", months);
    table.add("timestampadd(TEXT!, BIGINT, TIMESTAMP) TIMESTAMP", prepareTimeAdd);
    table.add("timestampdiff(TEXT!, TIMESTAMP, TIMESTAMP) BIGINT", prepareTimeDifference);
    table.add("date_trunc(TEXT!, TIMESTAMP, TEXT!?) TIMESTAMP", prepareTruncate);
    table.add("date_bin(INTERVAL, TIMESTAMP, TIMESTAMP?) TIMESTAMP", binTime);
    table.add("timezone(TEXT!, TIMESTAMP) TIMESTAMP",
              [](const Scalar& call) { return zoneKernel(1, {}, call.arguments[0].text); });
    table.add("convert_tz(TIMESTAMP, TEXT!, TEXT!) TIMESTAMP", [](const Scalar& call) {
        return zoneKernel(0, call.arguments[1].text, call.arguments[2].text);
    });
}

void addTimeFields(FunctionTable& table)
{
    table.add("extract date_part(TEXT!, TIMESTAMP) BIGINT", prepareExtract);
    table.add("extract date_part(TEXT!, INTERVAL) BIGINT", prepareIntervalExtract);
    table.add("year quarter month week day hour minute second(TIMESTAMP) BIGINT", prepareExtract);
    table.add("dayofyear dayofmonth dayofweek(TIMESTAMP) BIGINT", prepareExtract);
    for (const std::string type : {"TIMESTAMP", "INTERVAL"}) {
        table.add("epoch(" + type + ") DOUBLE",
                  [](KernelCall& c) { return secondsCell(c.cell(0)); });
        table.add("epoch_ms(" + type + ") BIGINT", [](KernelCall& c) { return c.cell(0); });
    }
    table.add("fractional_second(TIMESTAMP) DOUBLE",
              [](KernelCall& c) { return secondsCell(c.cell(0) - floorTo(c.cell(0), 60'000)); });
    table.add("fractional_second(INTERVAL) DOUBLE",
              [](KernelCall& c) { return secondsCell(c.cell(0) % 60'000); });
    table.add("unix_timestamp(TIMESTAMP) BIGINT",
              [](KernelCall& c) { return floorTo(c.cell(0), 1000) / 1000; });
    table.add("date(TIMESTAMP) DATE", castKernel(TypeKind::kTimestamp, TypeKind::kDate));
}

}  // namespace

void addTimeFunctions(FunctionTable& table)
{
    addTimeArithmetic(table);
    addTimeFields(table);
    table.add("to_char date_format(TIMESTAMP, TEXT!) TEXT", prepareTimeText);
    table.add("from_unixtime(BIGINT, TEXT!?) TEXT", prepareTimeText);
    table.add("to_timestamp(TEXT, TEXT!?) TIMESTAMP", prepareTimeParse);
    table.add("to_date(TEXT, TEXT!?) DATE", prepareTimeParse);
    table.add("unix_timestamp(TEXT, TEXT!?) BIGINT", prepareTimeParse);
    table.add("to_timestamp(DOUBLE) TIMESTAMP", [](KernelCall& c) {
        return c.ofTime(std::llround(std::clamp(c.number(0), -1e15, 1e15) * 1000));
    });
    table.add("to_timestamp_ltz(BIGINT, BIGINT?) TIMESTAMP", timeOfEpoch);
    table.add("make_date(BIGINT, BIGINT, BIGINT) DATE", timeOfFields);
    table.add("make_timestamp(BIGINT, BIGINT, BIGINT, BIGINT, BIGINT, DOUBLE) TIMESTAMP",
              timeOfFields);
}

}  // namespace foreshard::sql
