#include "engine/connectors/expression/field_number.h"
#include "engine/connectors/expression/kernels.h"

#include <algorithm>
#include <chrono>
#include <cmath>

namespace foreshard::kernels {
namespace {

namespace chrono = std::chrono;

constexpr std::int64_t kSecondsPerDay = 86400;
constexpr std::size_t kFormatBytesMax = 64;
constexpr std::size_t kBytesPerFormatByteMax = 6;  // %s gives up to 12

constexpr std::int64_t secondsOf(chrono::sys_days day)
{
    return day.time_since_epoch().count() * kSecondsPerDay;
}

constexpr std::int64_t kTimeMin = secondsOf(chrono::year(1000) / 1 / 1);
constexpr std::int64_t kTimeEnd = secondsOf(chrono::year(10000) / 1 / 1);

chrono::sys_days dayOf(std::int64_t time)
{
    return chrono::floor<chrono::days>(chrono::sys_seconds(chrono::seconds(time)));
}

SqlValue checkedTime(std::int64_t time)
{
    return time >= kTimeMin && time < kTimeEnd ? SqlValue::ofInteger(time) : SqlValue::unknown();
}

bool isDigit(char c) { return c >= '0' && c <= '9'; }

// Consumes the parts of an ISO 8601 time from left to right, and remembers any mismatch.
struct IsoReader {
    BytesView rest;
    bool valid = true;

    bool accept(char c)
    {
        if (!rest.starts_with(c)) return false;
        rest.remove_prefix(1);
        return true;
    }
    int twoDigits(int most)
    {
        valid = valid && rest.size() >= 2 && isDigit(rest[0]) && isDigit(rest[1]);
        if (!valid) return 0;
        const int number = (rest[0] - '0') * 10 + (rest[1] - '0');
        rest.remove_prefix(2);
        valid = number <= most;
        return number;
    }
    int twoDigitsAfter(char separator, int most)
    {
        valid = valid && accept(separator);
        return twoDigits(most);
    }
    std::int64_t date()
    {
        const int century = twoDigits(99);
        const chrono::year year(century * 100 + twoDigits(99));
        const int month = twoDigitsAfter('-', 12);
        const chrono::year_month_day day = year / month / twoDigitsAfter('-', 31);
        valid = valid && century >= 10 && day.ok();
        return valid ? secondsOf(day) : 0;
    }
    int hoursAndMinutes(int hoursMax)
    {
        const int hours = twoDigits(hoursMax);
        return hours * 3600 + twoDigitsAfter(':', 59) * 60;
    }
    // SQLite keeps milliseconds, and may round a fraction above 0.999 into the next second.
    void skipFraction()
    {
        const auto digits =
            static_cast<std::size_t>(std::ranges::find_if_not(rest, isDigit) - rest.begin());
        valid = valid && digits >= 1 && digits <= 9 && (digits == 3 || !rest.starts_with("999"));
        rest.remove_prefix(digits);
    }
    int timeOfDayInUtc()
    {
        int seconds = hoursAndMinutes(23);
        if (accept(':')) {
            seconds += twoDigits(59);
            if (accept('.')) skipFraction();
        }
        if (accept('Z')) return seconds;
        if (accept('+')) return seconds - hoursAndMinutes(14);
        return accept('-') ? seconds + hoursAndMinutes(14) : seconds;
    }
};

SqlValue timeFromIso(SqlValue value)
{
    if (!value.isText()) return value.isNull() ? value : SqlValue::unknown();
    IsoReader reader{value.text()};
    std::int64_t time = reader.date();
    if (reader.accept('T') || reader.accept(' ')) time += reader.timeOfDayInUtc();
    return reader.valid && reader.rest.empty() ? checkedTime(time) : SqlValue::unknown();
}

SqlValue timeFromSeconds(SqlValue value)
{
    if (value.isInteger()) return checkedTime(value.integer());
    if (!value.isReal()) return value.isNull() ? value : SqlValue::unknown();
    const double whole = std::floor(value.real());
    if (!fitsInteger(whole) || value.real() - whole > 0.999) return SqlValue::unknown();
    return checkedTime(static_cast<std::int64_t>(whole));
}

SqlValue startOfDay(SqlValue time)
{
    return time.isNull() ? time : SqlValue::ofInteger(secondsOf(dayOf(time.integer())));
}

template <bool kOfYear>
SqlValue startOfPeriod(SqlValue time)
{
    if (time.isNull()) return time;
    const chrono::year_month_day date(dayOf(time.integer()));
    return SqlValue::ofInteger(
        secondsOf(date.year() / (kOfYear ? chrono::January : date.month()) / 1));
}

template <int kWidth>
char* writePadded(std::int64_t number, char* to)
{
    for (int i = kWidth; i-- > 0; number /= 10)
        to[i] = static_cast<char>('0' + number % 10);
    return to + kWidth;
}

struct CivilTime {
    std::int64_t time = 0;
    chrono::sys_days day = dayOf(time);
    chrono::year_month_day date = day;
    std::int64_t ofDay = time - secondsOf(day);

    char* write(char conversion, char* to) const
    {
        if (conversion == 'Y') return writePadded<4>(static_cast<int>(date.year()), to);
        if (conversion == 'm') return writePadded<2>(static_cast<unsigned>(date.month()), to);
        if (conversion == 'd') return writePadded<2>(static_cast<unsigned>(date.day()), to);
        if (conversion == 'H') return writePadded<2>(ofDay / 3600, to);
        if (conversion == 'M') return writePadded<2>(ofDay / 60 % 60, to);
        if (conversion == 'S') return writePadded<2>(ofDay % 60, to);
        if (conversion == 'w') return writePadded<1>(chrono::weekday(day).c_encoding(), to);
        if (conversion == 'j')
            return writePadded<3>((day - chrono::sys_days(date.year() / 1 / 1)).count() + 1, to);
        NumberBuffer buffer;
        const BytesView text =
            conversion == 's' ? writeNumber(SqlValue::ofInteger(time), buffer) : "%";
        return std::ranges::copy(text, to).out;
    }
};

SqlValue formatTime(SqlValue time, SqlValue format, Scratch& scratch)
{
    if (time.isNull()) return time;
    const CivilTime civil{time.integer()};
    const BytesView form = format.text();
    char* const begin = scratch.allocate(form.size() * kBytesPerFormatByteMax);
    if (begin == nullptr) return SqlValue::unknown();
    char* to = begin;
    for (std::size_t i = 0; i < form.size(); ++i) {
        if (form[i] == '%')
            to = civil.write(form[++i], to);
        else
            *to++ = form[i];
    }
    return SqlValue::ofText({begin, to});
}

}  // namespace

bool isSupportedTimeFormat(BytesView format)
{
    constexpr BytesView kConversions = "YmdHMSwjs%";
    for (auto at = format.find('%'); at != BytesView::npos; at = format.find('%', at + 2))
        if (at + 1 == format.size() || kConversions.find(format[at + 1]) == BytesView::npos)
            return false;
    return !format.empty() && format.size() <= kFormatBytesMax;
}

const Kernel kTimeFromIso = mapRows<timeFromIso>;
const Kernel kTimeFromSeconds = mapRows<timeFromSeconds>;
const Kernel kStartOfDay = mapRows<startOfDay>;
const Kernel kStartOfMonth = mapRows<startOfPeriod<false>>;
const Kernel kStartOfYear = mapRows<startOfPeriod<true>>;
const Kernel kFormatTime = mapRows<formatTime>;

}  // namespace foreshard::kernels
