// The parts of which the planner composes age(), to_char() and the functions of intervals.
#include "engine/common/model/job/event_time.h"
#include "engine/common/model/job/time_zone.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/time_format.h"

namespace foreshard::sql {
namespace {

constexpr std::int64_t kMicrosOfDay = kDayMs * 1000;

std::int64_t microsAt(const KernelCall& c, std::size_t i)
{
    return c.millis(i) * 1000 + c.micros(i);
}

// Subtracts field by field. A borrowed month has the days of the earlier time's month.
CalendarSpan ageBetween(std::int64_t later, std::int64_t earlier)
{
    if (later < earlier) {
        const CalendarSpan opposite =
            ageBetween(std::max(later, earlier), std::min(later, earlier));
        return {-opposite.months, 0, -opposite.micros};
    }
    const auto monthOf = [](std::int64_t micros) {
        return truncateTime(floorTo(micros, 1000) / 1000, {1, 0});
    };
    const std::int64_t firstMs = monthOf(earlier);
    const CivilDate first = civilDateOf(firstMs);
    const CivilDate last = civilDateOf(monthOf(later));
    const std::int64_t months = (last.year - first.year) * 12 + last.month - first.month;
    const std::int64_t rest = (later - monthOf(later) * 1000) - (earlier - firstMs * 1000);
    if (rest >= 0) return {months, 0, rest};
    return {months - 1, 0, rest + (addMonths(firstMs, 1).value_or(firstMs) - firstMs) * 1000};
}

// The second argument says whether each 24 hours are known to stand for a day.
std::int64_t daysOfInterval(KernelCall& c)
{
    const std::int64_t days = c.cell(0) / (c.in[0].type.scale == 0 ? kDayMs : kMicrosOfDay);
    if (days == 0 || c.cell(1) != 0) return days;
    c.function = "interval";
    return c.fail("the value may have days, or 24 hours and more: apply justify_hours()");
}

// The hours and shorter parts in microseconds, the format, the months and the days.
Result<Kernel> prepareIntervalText(const Scalar& call)
{
    FS_TRY(const TimeFormat format, TimeFormat::ofPostgres(call.arguments[1].text));
    if (!format.fitsIntervals())
        return Error{Errc::kInvalid,
                     "an interval lacks a field of the format: use YYYY, MM, DD, HH24, HH12, MI, "
                     "SS, SSSS, MS or US"};
    return Kernel([format](KernelCall& c) {
        c.forEachRow([&] {
            format.appendInterval(c.scratch, {c.cell(2), c.cell(3), microsAt(c, 0)});
            return c.ofScratch();
        });
    });
}

// The time, the format and the zone. A local time has no zone's name.
Result<Kernel> prepareTextWithZoneName(const Scalar& call)
{
    FS_TRY(const TimeFormat format, TimeFormat::ofPostgres(call.arguments[1].text));
    FS_TRY(const TimeZone zone, TimeZone::named(call.arguments[2].text));
    return Kernel([format, zone](KernelCall& c) {
        c.forEachRow([&] {
            const std::int64_t ms = c.millis(0);
            const cctz::time_point<cctz::seconds> time(cctz::seconds(floorTo(ms, 1000) / 1000));
            format.append(
                c.scratch, ms, c.micros(0), zone.localOf(ms) - ms,
                c.in[0].type.form == TypeForm::kLocal ? "" : zone.rules().lookup(time).abbr);
            return c.ofScratch();
        });
    });
}

}  // namespace

void addIntervalFunctions(FunctionTable& table)
{
    table.add("$age_months(TIMESTAMP, TIMESTAMP) BIGINT",
              [](KernelCall& c) { return ageBetween(microsAt(c, 0), microsAt(c, 1)).months; });
    table.add("$age_rest(TIMESTAMP, TIMESTAMP) INTERVAL", [](KernelCall& c) {
        return ageBetween(microsAt(c, 0), microsAt(c, 1)).micros
               / (c.out.type.scale == 0 ? 1000 : 1);
    });
    table.add("$interval_days(INTERVAL, BOOLEAN) BIGINT", daysOfInterval);
    // The unit is in the interval's cells.
    table.add("$truncate_interval(INTERVAL, BIGINT) ANY", [](KernelCall& c) {
        return c.cell(0) - c.cell(0) % std::max<std::int64_t>(1, c.cell(1));
    });
    table.add("$to_char(INTERVAL, TEXT!, BIGINT, BIGINT) TEXT", prepareIntervalText);
    table.add("$to_char(TIMESTAMP, TEXT!, TEXT!) TEXT", prepareTextWithZoneName);
}

}  // namespace foreshard::sql
