#include "engine/connectors/format/field_forms.h"

#include "engine/connectors/format/field_values.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/job/time_zone.h"

#include <algorithm>
#include <cctz/time_zone.h>
#include <clocale>
#include <cmath>

namespace foreshard {
namespace {

using Millis = std::chrono::milliseconds;

bool allDigits(BytesView text) { return text.find_first_not_of("0123456789") == BytesView::npos; }

// Nanoseconds of one unit; 0: the format is no unit.
std::int64_t unitOf(const std::string& format)
{
    return format == "s"    ? 1'000'000'000
           : format == "ms" ? 1'000'000
           : format == "us" ? 1000
           : format == "ns" ? 1
                            : 0;
}

// As cctz writes it, behind "|", or "%Y|" where the year has to be put in front.
Result<std::string> parserFormat(const std::string& format, bool yearGiven)
{
    if (format == "auto" || format == "excel" || format == "days" || unitOf(format) > 0)
        return format;
    const auto invalid = [&format](const std::string& what) {
        return Error{Errc::kInvalid, "--time-format " + printable(format) + ": " + what};
    };
    std::string made = "%Y|";
    std::string letters;
    for (std::size_t i = 0; i < format.size(); ++i) {
        made += format[i];
        if (format[i] != '%') continue;
        if (format[i + 1] == '-' || format[i + 1] == ':') ++i;
        const char letter = letters.append(1, format[++i]).back();
        if (BytesView("aAbBdDeFfhHImMpRsSTyYz%").find(letter) == BytesView::npos)
            return invalid("%" + printable(format.substr(i, 1))
                + " is not supported: use %Y %y %m %b %B %d %e %a %A %H %I %p %M %S %f %z %s %F "
                  "%T %R %D; write a zone name literally and specify --time-zone");
        // A plain %Y would take all digits of 20240501.
        made += letter == 'f'   ? "E*f"
                : letter == 'z' ? "Ez"
                : letter == 'Y' ? "E4Y"
                : letter == 'F' ? "E4Y-%m-%d"
                : letter == 'D' ? "m/%d/%y"
                                : std::string(1, letter);
    }
    if (letters.find_first_of("deDFs") == std::string::npos)
        return invalid(
            "it has no day: use auto, s, ms, us, ns, days, excel, or a format such as '%d.%m.%Y "
            "%H:%M:%S'");
    if (letters.find_first_of("mbBhDFs") == std::string::npos)
        return invalid("it has no month: add %m or %b");
    if (letters.find_first_of("yYDFs") != std::string::npos) return made.substr(2);
    if (!yearGiven) return invalid("it has no year: specify one with --time-year");
    return made;
}

// A number of days, with the time of day as a fraction, as a local time.
std::optional<std::int64_t> localOfDays(BytesView text, bool spreadsheet)
{
    constexpr double kSerialOf1970 = 25'569;
    constexpr std::size_t kDecimalsOfMillis = 9;
    const std::optional<double> days = parseNumber(text);
    if (!days || std::abs(*days) > 1e7) return std::nullopt;
    // A fraction with few digits only approximates its second.
    const std::size_t decimals = text.size() - std::min(text.find('.'), text.size() - 1) - 1;
    const std::int64_t unitMs = decimals < kDecimalsOfMillis ? 1000 : 1;
    const double ms = (*days - (spreadsheet ? kSerialOf1970 : 0)) * kDayMs;
    return std::llround(ms / static_cast<double>(unitMs)) * unitMs;
}

}  // namespace

struct FieldForms::Zone {
    TimeZone clock;
    cctz::civil_second yearBegins;  // for times without a year
    // Names of months are English, whatever language the process speaks.
    std::unique_ptr<std::remove_pointer_t<locale_t>, void (*)(locale_t)> names{
        newlocale(LC_ALL_MASK, "C", nullptr), freelocale};
};

Result<FieldForms> FieldForms::of(const Dialect& dialect)
{
    FieldForms forms;
    forms.dialect_ = dialect;
    const std::string& year = dialect.timeYear;
    const std::optional<WrittenTime> first = readTime(year + (year.size() == 4 ? "-01-01" : "-01"));
    if (!year.empty() && (!first || year.size() > 7 || dialect.timeFormats.empty()))
        return Error{
            Errc::kInvalid,
            "--time-year " + printable(year)
                + ": invalid value: use 2026 or 2026-07, with a --time-format such as '%b %e %T'"};
    if (dialect.timeFormats.empty() && dialect.timeZone.empty()) return forms;
    if (dialect.timeFormats.empty()) forms.dialect_.timeFormats = {"auto"};
    for (std::string& format : forms.dialect_.timeFormats) {
        FS_TRY(format, parserFormat(format, !year.empty()));
    }
    FS_TRY(const TimeZone clock,
           TimeZone::named(dialect.timeZone).during("--time-zone " + printable(dialect.timeZone)));
    forms.zone_ =
        std::make_shared<Zone>(Zone{clock, cctz::civil_second() + (first ? first->ms / 1000 : 0)});
    return forms;
}

bool FieldForms::isNull(BytesView text) const
{
    return std::any_of(dialect_.nulls.begin(), dialect_.nulls.end(),
                       [text](const std::string& null) { return null == trimmed(text); });
}

std::optional<BytesView> FieldForms::plainNumber(BytesView text, ByteArena& arena) const
{
    text = trimmed(text);
    const std::size_t mark = std::min(text.find(dialect_.decimal), text.size());
    Bytes plain(text.substr(0, mark));
    const std::string& between = dialect_.thousands;
    // The last group has three digits; those in front of it may have two, as in India.
    for (std::size_t end = plain.size(); !between.empty();) {
        const std::size_t at = plain.rfind(between);
        if (at == Bytes::npos) {
            const std::size_t first = plain.find_first_not_of("+-");
            if (end < plain.size() && (end - first > 3 || plain[first] == '0')) return std::nullopt;
            break;
        }
        plain.erase(at, between.size());
        end -= std::min(end, between.size());
        const std::size_t digits = end - at;
        const bool fits = digits == 3 || (digits == 2 && end < plain.size());
        if (!fits || at == 0 || !allDigits(BytesView(plain).substr(at - 1))) return std::nullopt;
        end = at;
    }
    if (plain.find('.') != Bytes::npos) return std::nullopt;
    if (mark < text.size()) plain.append(1, '.').append(text.substr(mark + 1));
    if (!parseNumber(plain)) return std::nullopt;
    return arena.store(plain);
}

std::optional<std::int64_t> FieldForms::time(BytesView text) const
{
    if (!zone_) return parseEventTime(text);
    for (const std::string& format : dialect_.timeFormats)
        if (const auto ms = timeAs(format, trimmed(text))) return ms;
    return std::nullopt;
}

std::int64_t FieldForms::microsOfTime(BytesView text) const
{
    std::int64_t micros = 0;
    for (const std::string& format : dialect_.timeFormats)
        if (timeAs(format, trimmed(text), &micros)) return micros;
    return readTime(text).value_or(WrittenTime{}).micros;
}

std::int32_t FieldForms::repeatsAfter(BytesView text, std::int64_t ms,
                                      std::int64_t& plainMinute) const
{
    const std::int64_t minute = floorTo(ms, 60'000);
    if (dialect_.timeZone.empty() || minute == plainMinute) return 0;
    const auto span = static_cast<std::int32_t>(zone_->clock.repeatsAfter(ms));
    if (span == 0) plainMinute = minute;
    return span != 0 && isLocal(trimmed(text)) ? span : 0;
}

std::optional<std::int64_t> FieldForms::timeOfLiteral(BytesView text) const
{
    if (text.empty() || parseNumber(text)) return std::nullopt;  // '2026' is a prefix, not seconds
    const std::optional<std::int64_t> iso = zone_ ? timeAs("auto", text) : std::nullopt;
    return iso ? iso : time(text);
}

bool FieldForms::isLocal(BytesView text) const
{
    if (!zone_) return false;
    for (const std::string& format : dialect_.timeFormats) {
        if (!timeAs(format, text)) continue;
        if (format == "auto") return readTime(text)->local;
        return unitOf(format) == 0 && format.find("%Ez") == std::string::npos
               && format.find("%s") == std::string::npos;
    }
    return false;
}

bool FieldForms::convertTime(BytesView& text, TimeForm form, ByteArena& arena) const
{
    const std::optional<std::int64_t> ms = time(text);
    if (!ms) return false;
    if (form == TimeForm::kMillis) {
        text = arena.store(std::to_string(*ms));
        return true;
    }
    if (text.size() >= 10 && text[4] == '-' && text[7] == '-' && parseEventTime(text)) return true;
    std::string iso = isoMoment(isLocal(trimmed(text)) ? zone_->clock.localOf(*ms) : *ms);
    std::ranges::replace(iso, 'T', ' ');
    iso.resize(iso.size() - (iso.ends_with(".000Z") ? 5 : 1));
    text = arena.store(iso);
    return true;
}

std::optional<std::int64_t> FieldForms::timeAs(const std::string& format, BytesView text,
                                               std::int64_t* micros) const
{
    constexpr long double kMillisMax = 1e15L;
    if (const std::int64_t unit = unitOf(format); unit > 0) {
        if (micros != nullptr) *micros = (epochMicros(text, unit).value_or(0) % 1000 + 1000) % 1000;
        return epochMillis(text, unit);
    }
    if (format == "auto") {
        const std::optional<WrittenTime> written = readTime(text);
        if (!written) return std::nullopt;
        if (micros != nullptr) *micros = written->micros;
        return written->local ? zone_->clock.instantOf(written->ms) : written->ms;
    }
    if (format == "excel" || format == "days") {
        Bytes number(text);
        std::ranges::replace(number, ',', '.');
        const std::optional<std::int64_t> local = localOfDays(number, format == "excel");
        return local ? std::optional(zone_->clock.instantOf(*local)) : std::nullopt;
    }
    const cctz::civil_second begin = zone_->yearBegins;
    cctz::time_point<std::chrono::duration<long double, std::milli>> at;
    const auto readIn = [&](const std::string& year) {
        return cctz::parse(format, year + '|' + Bytes(text), zone_->clock.rules(), &at);
    };
    const locale_t before = uselocale(zone_->names.get());
    const bool read =
        format[0] == '|'
            ? readIn({})
            : (readIn(std::to_string(begin.year())) && at >= zone_->clock.rules().lookup(begin).pre)
                  || (begin.month() > 1 && readIn(std::to_string(begin.year() + 1)));
    uselocale(before);
    const long double ms = at.time_since_epoch().count();
    if (!read || std::abs(ms) > kMillisMax) return std::nullopt;
    // The margin exceeds the rounding error of `ms`.
    if (micros != nullptr)
        *micros = std::min<std::int64_t>(999, std::llround((ms - std::floor(ms)) * 1000 - 0.48L));
    return static_cast<std::int64_t>(std::floor(ms));
}

}  // namespace foreshard
