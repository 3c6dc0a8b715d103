#include "engine/connectors/expression/field_number.h"
#include "engine/connectors/expression/kernels.h"

#include <cstring>

namespace foreshard::kernels {
namespace {

// Longer fields are left to SQLite, which enforces the limit on the length of a text.
constexpr std::size_t kFieldBytesMax = Scratch::kBytes;
constexpr std::size_t kIntegerDigitsMax = 18;
// Up to here the digits and the power of ten are exact doubles, so their quotient is correctly
// rounded (Clinger 1990), and no other decimal of that length gives the same double.
constexpr std::size_t kDecimalDigitsMax = 15;
constexpr std::array<double, kDecimalDigitsMax> kPowersOfTen = {
    1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14};

// The bytes of `text`, the first one lowest. REQUIRES: 1 to 8 bytes, a little-endian machine.
std::uint64_t loadShort(BytesView text)
{
    const std::size_t size = text.size();
    if (size >= 4) {
        std::uint32_t head = 0;
        std::uint32_t tail = 0;
        std::memcpy(&head, text.data(), 4);
        std::memcpy(&tail, text.data() + size - 4, 4);
        return head | std::uint64_t{tail} << (8 * (size - 4));
    }
    const auto byte = [text](std::size_t i) {
        return std::uint64_t{static_cast<unsigned char>(text[i])} << (8 * i);
    };
    return byte(0) | byte(size / 2) | byte(size - 1);
}

// The number that a word of digit values makes, the most significant one in the lowest byte.
std::int64_t joinDigits(std::uint64_t word)
{
    word = (word * 10 + (word >> 8U)) & 0x00FF00FF00FF00FFU;
    word = (word * 100 + (word >> 16U)) & 0x0000FFFF0000FFFFU;
    return static_cast<std::int64_t>((word * 10000 + (word >> 32U)) & 0xFFFFFFFFU);
}

// Converts up to 8 bytes of digits, with at most one point before the last, within one machine
// word and without a loop. NULL: it is something else.
SqlValue readShortNumber(BytesView text)
{
    if (std::endian::native != std::endian::little || text.empty() || text.size() > 8) return {};
    const std::uint64_t word = (loadShort(text) ^ 0x3030303030303030U) << (8 * (8 - text.size()));
    const std::uint64_t nonDigits = ((word + 0x7676767676767676U) | word) & 0x8080808080808080U;
    if (nonDigits == 0) return SqlValue::ofInteger(joinDigits(word));
    const auto decimals = static_cast<std::size_t>(std::countl_zero(nonDigits)) / 8;
    if ((nonDigits & (nonDigits - 1)) != 0 || decimals == 0
        || text[text.size() - 1 - decimals] != '.')
        return {};
    const std::uint64_t whole = word & ((nonDigits >> 7U) - 1);
    const std::uint64_t fraction = word & ~((nonDigits << 1U) - 1);
    const auto digits = static_cast<double>(joinDigits(whole << 8U | fraction));
    return SqlValue::ofReal(digits / kPowersOfTen[decimals]);
}

// Appends the digits from `at` on to `digits`, which may wrap, and returns their end.
std::size_t readDigits(BytesView text, std::size_t at, std::uint64_t& digits)
{
    for (; at < text.size() && text[at] >= '0' && text[at] <= '9'; ++at)
        digits = digits * 10 + static_cast<std::uint64_t>(text[at] - '0');
    return at;
}

// fieldNumber, with shortcuts for plain integers, plain decimals and what is clearly text.
SqlValue readNumber(BytesView text, FieldUse use)
{
    if (text.empty() || (text[0] > '9' && text[0] != 't' && text[0] != 'f')) return {};
    const bool negative = text[0] == '-';
    const BytesView body = text.substr(negative ? 1 : 0);
    std::uint64_t digits = 0;
    const std::size_t point = readDigits(body, 0, digits);
    if (point == 0 || point > kIntegerDigitsMax) return fieldNumber(text, use);
    const bool asWritten = use == FieldUse::kAny;
    if (asWritten && body[0] == '0' && point > 1) return {};
    if (point == body.size()) {
        if (asWritten && negative && digits == 0) return {};
        const auto whole = static_cast<std::int64_t>(digits);
        return SqlValue::ofInteger(negative ? -whole : whole);
    }
    if (const char next = body[point]; next != '.') {
        const bool mayBeNumber = next == 'e' || next == 'E' || next == ' ' || next == '\t';
        return mayBeNumber ? fieldNumber(text, use) : SqlValue();
    }
    const std::size_t end = readDigits(body, point + 1, digits);
    const std::size_t decimals = end - point - 1;
    if (end != body.size() || decimals == 0 || point + decimals > kDecimalDigitsMax)
        return fieldNumber(text, use);
    const double size =
        static_cast<double>(static_cast<std::int64_t>(digits)) / kPowersOfTen[decimals];
    if (asWritten && decimals > 1 && body.back() == '0') return {};
    if (asWritten && size < 1e-4) return fieldNumber(text, use);  // may be written with an exponent
    return SqlValue::ofReal(negative ? -size : size);
}

SqlValue readField(BytesView text, FieldUse use)
{
    if (isNull(text)) return {};
    if (text.size() > kFieldBytesMax) return SqlValue::unknown();
    if (use == FieldUse::kText) return SqlValue::ofText(text);
    if (const SqlValue number = readNumber(text, use); !number.isNull()) return number;
    return use == FieldUse::kNumber ? SqlValue::unknown() : SqlValue::ofText(text);
}

template <FieldUse kUse>
[[gnu::flatten]] void loadAs(const KernelCall& call, const BytesView* column,
                             const std::size_t* rows)
{
    fillRows(call, [column, rows](std::size_t row) {
        const BytesView text = column[rows[row]];
        if constexpr (kUse != FieldUse::kText) {
            const SqlValue number = readShortNumber(text);
            if (kUse == FieldUse::kAny ? number.isInteger() && text[0] != '0' : !number.isNull())
                return number;
        }
        return readField(text, kUse);
    });
}

}  // namespace

void loadField(const KernelCall& call, const Statement::Parameter& parameter,
               const TextColumn& column, const std::size_t* rows)
{
    if (!parameter.marker.empty()) {
        return fillRows(call, [&](std::size_t row) {
            const BytesView text = column[rows[row]];
            return readField(text, text == parameter.marker ? FieldUse::kText : parameter.use);
        });
    }
    switch (parameter.use) {
        case FieldUse::kAny:
            return loadAs<FieldUse::kAny>(call, column.data(), rows);
        case FieldUse::kNumber:
            return loadAs<FieldUse::kNumber>(call, column.data(), rows);
        case FieldUse::kNumberOrText:
            return loadAs<FieldUse::kNumberOrText>(call, column.data(), rows);
        case FieldUse::kText:
            return loadAs<FieldUse::kText>(call, column.data(), rows);
    }
}

}  // namespace foreshard::kernels
