#include "engine/query/pipeline/scalar/foreign_types.h"

#include "engine/common/wire/little_endian.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/postgres_text.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/text/unicode_text.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/pipeline/scalar/value_text.h"

#include <algorithm>
#include <arpa/inet.h>

namespace foreshard::sql {
namespace {

// PostgreSQL compares intervals as if each month had 30 days.
constexpr std::int64_t kMonthMicros = 30 * kDayMs * 1000;
constexpr DataType kMicrosInterval = preciseType(TypeKind::kInterval);
constexpr DataType kMoneyAmount{TypeKind::kDecimal, 2};

Bytes keyOfNumber(std::int64_t number)
{
    Bytes key;
    appendNumber(key, __builtin_bswap64(static_cast<std::uint64_t>(number ^ kNullCell)));
    return key;
}

// The number of labels for an unknown one.
std::int64_t rankOfLabel(DataType type, BytesView text)
{
    const std::vector<std::string>& labels = type.detail->labels;
    return std::find(labels.begin() + 1, labels.end(), text) - labels.begin();
}

// Also reads ISO 8601, as in "P1Y2M3DT4H5M6.78S".
std::optional<CalendarSpan> spanOfInterval(BytesView text)
{
    if (!text.starts_with('P')) return parseCalendarSpan(text);
    Bytes words;
    bool isTime = false;
    for (const char c : text.substr(1)) {
        isTime = isTime || c == 'T';
        if (c == 'M' && !isTime)
            words += "mon";
        else if (c != 'T')
            words += c;
    }
    return parseCalendarSpan(words);
}

// parseCalendarSpan() bounds both parts, so the sum cannot overflow.
std::int64_t comparedLength(CalendarSpan span) { return span.months * kMonthMicros + span.micros; }

void appendCalendarInterval(Bytes& out, std::int64_t months, std::int64_t micros)
{
    const auto add = [&out](std::int64_t count, const char* unit) {
        if (count != 0) out.append(std::to_string(count)).append(unit) += count == 1 ? " " : "s ";
    };
    add(months / 12, " year");
    add(months % 12, " mon");
    if (months != 0 && micros == 0)
        out.pop_back();
    else
        appendCellText(out, micros, kMicrosInterval);
}

struct InetAddress {
    static std::optional<InetAddress> parse(BytesView text)
    {
        const Bytes host(text.substr(0, text.find('/')));
        InetAddress address{Bytes(host.find(':') == Bytes::npos ? 4 : 16, '\0')};
        const std::int64_t bits = 8 * std::ssize(address.bytes);
        const auto prefix =
            host == text
                ? bits
                : parseCell(text.substr(host.size() + 1), {TypeKind::kBigint}).value_or(-1);
        if (prefix < 0 || prefix > bits
            || inet_pton(address.family(), host.c_str(), address.bytes.data()) != 1)
            return std::nullopt;
        address.prefixBits = static_cast<std::size_t>(prefix);
        return address;
    }

    int family() const { return bytes.size() == 4 ? AF_INET : AF_INET6; }

    Bytes text() const
    {
        std::array<char, INET6_ADDRSTRLEN> host{};
        inet_ntop(family(), bytes.data(), host.data(), host.size());
        return host.data() + ('/' + std::to_string(prefixBits));
    }

    // By the family, the network, the length of its prefix, and the host.
    Bytes sortKey() const
    {
        Bytes network = bytes;
        for (std::size_t bit = prefixBits; bit < 8 * bytes.size(); ++bit)
            network[bit / 8] = static_cast<char>(network[bit / 8] & ~(0x80 >> bit % 8));
        return static_cast<char>(bytes.size()) + network + static_cast<char>(prefixBits) + bytes;
    }

    Bytes bytes;
    std::size_t prefixBits = 0;
};

// The digits of any locale's form, as hundredths. A constant may lack the cents.
std::optional<std::int64_t> amountOfMoney(BytesView text)
{
    Bytes digits(text);
    if (text.find_first_not_of("-$,.0123456789") == BytesView::npos) {
        std::erase_if(digits, [](char c) { return c == '$' || c == ','; });
        return parseCell(digits, kMoneyAmount);
    }
    std::erase_if(digits, [](char c) { return c < '0' || c > '9'; });
    if (text.find_first_of("-(") != BytesView::npos) digits.insert(0, 1, '-');
    return parseCell(digits, {TypeKind::kBigint});
}

// An invalid text stays as it is.
Bytes normalSpelling(BytesView text, ForeignKind kind)
{
    Bytes normal;
    if (kind == ForeignKind::kInet) {
        if (const auto address = InetAddress::parse(text)) normal = address->text();
    } else if (kind == ForeignKind::kMoney) {
        appendCellText(normal, amountOfMoney(text).value_or(kNullCell), kMoneyAmount);
    } else {
        unicode::appendInCase(normal, text, unicode::LetterCase::kLower);
    }
    if (kind == ForeignKind::kMacaddr)
        std::erase_if(normal, [](char c) { return c == ':' || c == '-' || c == '.'; });
    return normal.empty() ? Bytes(text) : normal;
}

// As in PostgreSQL, the fraction of a month becomes days. A third argument says how many days the
// first one includes.
BytesView intervalWithMonths(KernelCall& c)
{
    constexpr double kMonthsMax = 1e6;
    constexpr std::int64_t kMillisMax = 1'000'000'000'000'000;
    const double months = std::trunc(c.number(1));
    if (std::abs(months) >= kMonthsMax || std::abs(c.millis(0)) >= kMillisMax)
        return c.failText("the interval is too long");
    const std::int64_t microDays = std::llround((c.number(1) - months) * 30 * 1e6);
    const std::int64_t micros = c.millis(0) * 1000 + c.micros(0) + microDays * (kDayMs / 1000);
    if (!c.has(2)) {
        appendCalendarInterval(c.scratch, std::llround(months), micros);
        return c.ofScratch();
    }
    if (std::abs(c.number(2)) * kDayMs >= kMillisMax) return c.failText("the interval is too long");
    const std::int64_t days = (std::llround(c.number(2) * 1e6) + microDays) / 1'000'000;
    appendPostgresInterval(c.scratch, {std::llround(months), 0, micros, days});
    return c.ofScratch();
}

template <auto Part>
std::int64_t partOfInterval(KernelCall& c)
{
    const std::optional<CalendarSpan> span = spanOfInterval(c.text(0));
    return span ? std::invoke(Part, *span) : c.overflow();
}

}  // namespace

DataType foreignType(ForeignKind kind, std::vector<std::string> arguments)
{
    arguments.insert(arguments.begin(), nameOf(kind));
    return withDetail({TypeKind::kText, 0, TypeForm::kForeign}, {.labels = std::move(arguments)});
}

DataType postgresIntervalType()
{
    DataType type = foreignType(ForeignKind::kCalendarInterval);
    type.modifier = kSeparateDays;
    return type;
}

std::optional<ForeignKind> foreignKindOf(DataType type)
{
    if (type.form != TypeForm::kForeign || detailOf(type).labels.empty()) return std::nullopt;
    return named<ForeignKind>(type.detail->labels[0]);
}

std::string foreignTypeText(DataType type)
{
    const std::vector<std::string>& labels = detailOf(type).labels;
    std::string text = labels.empty() ? "TEXT" : labels[0];
    for (std::size_t i = 1; i < labels.size(); ++i) {
        text += i == 1 ? "('" : ", '";
        for (const char c : labels[i])
            text.append(c == '\'' ? 2 : 1, c);
        text += i + 1 == labels.size() ? "')" : "'";
    }
    return text;
}

bool isLabelOf(DataType enumeration, BytesView text)
{
    return rankOfLabel(enumeration, text) < std::ssize(enumeration.detail->labels);
}

DataType normalizedType(DataType type, bool isWritten)
{
    using enum ForeignKind;
    const std::optional<ForeignKind> kind = foreignKindOf(innermostOf(type));
    if (kind < kCitext || kind > (isWritten ? kMoney : kCalendarInterval)) return type;
    if (type.isArray()) return arrayOf(normalizedType(elementOf(type), isWritten));
    type.scale = 1;
    return type;
}

bool isNormalized(DataType type)
{
    return innermostOf(type).form == TypeForm::kForeign && innermostOf(type).scale != 0;
}

void normalizeColumn(Column& column, ValueContext& context, bool isWritten)
{
    const DataType normal = normalizedType(column.type, isWritten);
    if (normal == column.type) return;
    for (BytesView& text : column.texts)
        if (Bytes stored; !isNull(text) && appendStoredText(stored, text, normal))
            text = context.keep(stored);
}

bool appendForeignText(Bytes& out, BytesView written, DataType type)
{
    const ForeignKind kind = foreignKindOf(type).value_or(ForeignKind::kUnordered);
    if (kind == ForeignKind::kEnum && !isLabelOf(type, written)) return false;
    if (kind != ForeignKind::kCalendarInterval) {
        type.scale == 0 ? out.append(written) : out.append(normalSpelling(written, kind));
        return true;
    }
    const std::optional<CalendarSpan> span = spanOfInterval(written);
    if (!span) return false;
    if (const std::int64_t length = comparedLength(*span); type.scale != 0)
        appendCalendarInterval(out, length / kMonthMicros, length % kMonthMicros);
    else if (type.modifier == kSeparateDays)
        appendPostgresInterval(out, *span);
    else
        appendCalendarInterval(out, span->months, span->micros);
    return true;
}

Bytes foreignSortKey(BytesView text, DataType type)
{
    using enum ForeignKind;
    switch (const ForeignKind kind = foreignKindOf(type).value_or(kUnordered)) {
        case kEnum:
        case kOpenEnum:
            return keyOfNumber(rankOfLabel(type, text));
        case kCitext:
        case kMacaddr:
            return normalSpelling(text, kind);
        case kCalendarInterval:
            return keyOfNumber(comparedLength(spanOfInterval(text).value_or(CalendarSpan{})));
        case kInet:
            return InetAddress::parse(text).value_or(InetAddress{}).sortKey();
        case kMoney:
            return keyOfNumber(amountOfMoney(text).value_or(kNullCell));
        case kUnordered:
        case kIncomparable:
            break;
    }
    return {};
}

void addCalendarIntervalFunctions(FunctionTable& table)
{
    table.add("$months(TEXT) BIGINT", partOfInterval<&CalendarSpan::months>);
    table.add("$without_months(TEXT) INTERVAL", partOfInterval<&CalendarSpan::micros>);
    table.add("$days(TEXT) BIGINT", partOfInterval<&CalendarSpan::days>);
    table.add("$clock(TEXT) INTERVAL", partOfInterval<&CalendarSpan::clockMicros>);
    table.add("$with_months(INTERVAL, DOUBLE, DOUBLE?) TEXT", intervalWithMonths);
}

}  // namespace foreshard::sql
