#include "engine/connectors/expression/kernels.h"

#include <charconv>
#include <cmath>
#include <limits>

namespace foreshard::kernels {
namespace {

constexpr std::int64_t kIntegerMin = std::numeric_limits<std::int64_t>::min();

SqlValue finite(double number)
{
    return std::isfinite(number) ? SqlValue::ofReal(number) : SqlValue::unknown();
}

// The result of arithmetic on inputs that are not both numbers.
SqlValue withoutNumbers(SqlValue a, SqlValue b)
{
    return a.isNull() || b.isNull() ? SqlValue() : SqlValue::unknown();
}

// As in SQLite, integers that overflow are computed as reals.
SqlValue add(SqlValue a, SqlValue b)
{
    std::int64_t sum = 0;
    if (a.isInteger() && b.isInteger() && !__builtin_add_overflow(a.integer(), b.integer(), &sum))
        return SqlValue::ofInteger(sum);
    return a.isNumber() && b.isNumber() ? finite(a.real() + b.real()) : withoutNumbers(a, b);
}

SqlValue subtract(SqlValue a, SqlValue b)
{
    std::int64_t rest = 0;
    if (a.isInteger() && b.isInteger() && !__builtin_sub_overflow(a.integer(), b.integer(), &rest))
        return SqlValue::ofInteger(rest);
    return a.isNumber() && b.isNumber() ? finite(a.real() - b.real()) : withoutNumbers(a, b);
}

SqlValue multiply(SqlValue a, SqlValue b)
{
    std::int64_t product = 0;
    if (a.isInteger() && b.isInteger()
        && !__builtin_mul_overflow(a.integer(), b.integer(), &product))
        return SqlValue::ofInteger(product);
    return a.isNumber() && b.isNumber() ? finite(a.real() * b.real()) : withoutNumbers(a, b);
}

SqlValue divide(SqlValue a, SqlValue b)
{
    if (!a.isNumber() || !b.isNumber()) return withoutNumbers(a, b);
    if (b.real() == 0) return {};
    if (a.isInteger() && b.isInteger() && (a.integer() != kIntegerMin || b.integer() != -1))
        return SqlValue::ofInteger(a.integer() / b.integer());
    return finite(a.real() / b.real());
}

SqlValue castToInteger(SqlValue value)
{
    if (value.isReal()) {
        return fitsInteger(value.real())
                   ? SqlValue::ofInteger(static_cast<std::int64_t>(value.real()))
                   : SqlValue::unknown();
    }
    if (!value.isText()) return value;
    const BytesView text = value.text();
    std::int64_t whole = 0;
    const auto [end, error] = std::from_chars(text.begin(), text.end(), whole);
    return end == text.end() && error == std::errc{} ? SqlValue::ofInteger(whole)
                                                     : SqlValue::unknown();
}

// SQLite's conversion of decimals is not correctly rounded, so of texts only integers are cast.
SqlValue castToReal(SqlValue value)
{
    if (value.isText()) {
        if (value.text().size() > 15 || value.text().starts_with("-0")) return SqlValue::unknown();
        value = castToInteger(value);
    }
    return value.isNumber() ? SqlValue::ofReal(value.real()) : value;
}

// Reals are truncated first, and make the result a real.
SqlValue remainderOf(SqlValue a, SqlValue b)
{
    if (!a.isNumber() || !b.isNumber()) return withoutNumbers(a, b);
    const SqlValue dividend = castToInteger(a);
    const SqlValue divisor = castToInteger(b);
    if (dividend.isUnknown() || divisor.isUnknown()) return SqlValue::unknown();
    if (divisor.integer() == 0) return {};
    const SqlValue rest =
        SqlValue::ofInteger(divisor.integer() == -1 ? 0 : dividend.integer() % divisor.integer());
    return a.isInteger() && b.isInteger() ? rest : SqlValue::ofReal(rest.real());
}

SqlValue absolute(SqlValue value)
{
    if (value.isReal()) return value.real() < 0 ? SqlValue::ofReal(-value.real()) : value;
    if (value.isInteger() && value.integer() != kIntegerMin)
        return SqlValue::ofInteger(std::abs(value.integer()));
    return value.isNull() ? value : SqlValue::unknown();
}

// SQLite prints the decimals and parses them again, both in extended precision. That equals plain
// scaling unless the number is close to a tie, has many digits, or rounds to a negative zero. With
// up to four decimals, rounding twice in the parser cannot differ from rounding once.
SqlValue roundTo(SqlValue value, SqlValue decimals)
{
    constexpr std::array<double, 5> kScales = {1, 1e1, 1e2, 1e3, 1e4};
    if (!value.isNumber() || !decimals.isInteger()) return withoutNumbers(value, decimals);
    const auto index = static_cast<std::uint64_t>(decimals.integer());
    if (index >= kScales.size()) return SqlValue::unknown();
    const double number = value.real();
    const double scaled = std::fabs(number) * kScales[index];
    if (scaled >= (index == 0 ? 0x1p52 : 1e11)) return SqlValue::unknown();
    // NOLINTNEXTLINE(bugprone-incorrect-roundings): must equal the result of SQLite's round()
    const auto nearest = static_cast<std::int64_t>(scaled + 0.5);
    if (index > 0
        && (std::fabs(scaled - static_cast<double>(nearest)) > 0.499
            || (nearest == 0 && std::signbit(number))))
        return SqlValue::unknown();
    return SqlValue::ofReal(static_cast<double>(number < 0 ? -nearest : nearest) / kScales[index]);
}

template <bool kUp>
SqlValue toWhole(SqlValue value)
{
    if (!value.isReal()) return value.isText() ? SqlValue::unknown() : value;
    return SqlValue::ofReal(kUp ? std::ceil(value.real()) : std::floor(value.real()));
}

}  // namespace

const Kernel kAdd = mapRows<add>;
const Kernel kSubtract = mapRows<subtract>;
const Kernel kMultiply = mapRows<multiply>;
const Kernel kDivide = mapRows<divide>;
const Kernel kRemainder = mapRows<remainderOf>;
const Kernel kAbs = mapRows<absolute>;
const Kernel kRound = mapRows<roundTo>;
const Kernel kFloor = mapRows<toWhole<false>>;
const Kernel kCeil = mapRows<toWhole<true>>;
const Kernel kCastToInteger = mapRows<castToInteger>;
const Kernel kCastToReal = mapRows<castToReal>;

}  // namespace foreshard::kernels
