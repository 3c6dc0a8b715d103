#include "engine/query/pipeline/scalar/numeric.h"

#include "engine/common/model/job/event_time.h"
#include "engine/connectors/format/field_values.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <span>

namespace foreshard::sql {
namespace {

// The first stored byte of zero. A fixed scale adds or subtracts the number of bytes that follow.
constexpr int kZeroMark = 0x80;
constexpr std::size_t kFixedBytesMax = 127;
constexpr std::int64_t kExponentBias = 0x800;
constexpr BytesView kDecimalDigits = "0123456789";

void invertBytes(Bytes& bytes, std::size_t from)
{
    for (char& byte : std::span(bytes).subspan(from))
        byte = static_cast<char>(~byte);
}

BigInteger withSign(const BigInteger& magnitude, bool isNegative)
{
    return isNegative ? -magnitude : magnitude;
}

BigInteger roundedQuotient(const BigInteger& value, const BigInteger& divisor, Rounding rounding)
{
    const BigInteger quotient = value / divisor;
    const BigInteger rest = value - quotient * divisor;
    const int side = rest.sign() * divisor.sign();  // of the exact quotient
    const bool movesAway =
        rounding == Rounding::kNearest
            ? (withSign(rest + rest, side < 0) - divisor).sign() != -divisor.sign()
        : rounding == Rounding::kDown ? side < 0
                                      : rounding == Rounding::kUp && side > 0;
    return movesAway ? quotient + BigInteger(side) : quotient;
}

BigInteger scaledQuotient(const Numeric& a, const Numeric& b, std::int64_t scale, Rounding rounding)
{
    const std::int64_t shift = scale - a.scale + b.scale;
    return shift >= 0 ? roundedQuotient(a.digits * BigInteger::tenTo(shift), b.digits, rounding)
                      : roundedQuotient(a.digits, b.digits * BigInteger::tenTo(-shift), rounding);
}

// The first digit in base 10,000, and its power.
std::pair<std::int64_t, std::int64_t> leadingGroup(const Numeric& number)
{
    Bytes digits = number.digits.digits();
    if (digits.empty()) return {0, 0};
    const std::int64_t power = std::ssize(digits) - 1 - number.scale;
    digits.resize(static_cast<std::size_t>(power - floorTo(power, 4) + 1), '0');
    return {BigInteger::ofDigits(digits).cell().value_or(0), floorTo(power, 4) / 4};
}

bool storeWithOwnScale(const Numeric& number, Bytes& out)
{
    Bytes digits = number.digits.digits();
    const std::int64_t exponent = std::ssize(digits) - number.scale;
    digits.erase(digits.find_last_not_of('0') + 1);
    out += static_cast<char>(kZeroMark + number.digits.sign());
    if (digits.empty()) return true;
    const std::size_t begin = out.size();
    out += static_cast<char>((exponent + kExponentBias) / 256);
    out += static_cast<char>((exponent + kExponentBias) % 256);
    out += digits;
    // The end mark sorts a negative number after those that continue its digits.
    if (number.digits.sign() < 0) invertBytes(out += '\0', begin);
    return std::max({std::ssize(digits), exponent, std::ssize(digits) - exponent})
           <= Numeric::kDigitsMax;
}

Numeric loadWithOwnScale(BytesView stored)
{
    if (stored.size() < 3) return {};
    const std::int64_t exponent = static_cast<unsigned char>(stored[0]) % 16 * 256
                                  + static_cast<unsigned char>(stored[1]) - kExponentBias;
    const BytesView digits = stored.substr(2, stored.find_first_not_of(kDecimalDigits, 2) - 2);
    const Numeric number{BigInteger::ofDigits(digits), std::ssize(digits) - exponent};
    return number.scale < 0 ? number.rescaled(0) : number;
}

}  // namespace

std::optional<Numeric> Numeric::parse(BytesView text)
{
    const bool isNegative = text.starts_with('-');
    if (isNegative || text.starts_with('+')) text.remove_prefix(1);
    std::int16_t exponent = 0;
    if (const std::size_t e = text.find_first_of("eE"); e != BytesView::npos) {
        BytesView power = text.substr(e + 1);
        if (power.starts_with('+') && !power.starts_with("+-")) power.remove_prefix(1);
        const auto [end, error] = std::from_chars(power.begin(), power.end(), exponent);
        if (error != std::errc{} || end != power.end()) return std::nullopt;
        text = text.substr(0, e);
    }
    const std::size_t point = std::min(text.find('.'), text.size());
    const BytesView fraction = text.substr(std::min(point + 1, text.size()));
    const Bytes digits = Bytes(text.substr(0, point)).append(fraction);
    if (digits.empty() || digits.find_first_not_of(kDecimalDigits) != Bytes::npos
        || std::max<std::int64_t>(std::ssize(digits), std::abs(exponent)) > kDigitsMax)
        return std::nullopt;
    const Numeric number{withSign(BigInteger::ofDigits(digits), isNegative),
                         std::ssize(fraction) - exponent};
    return number.scale < 0 ? number.rescaled(0) : number;
}

Numeric Numeric::load(BytesView stored, DataType type)
{
    const auto ofMagnitude = [type](BytesView bytes) {
        return type.scale == kAnyScale ? loadWithOwnScale(bytes)
                                       : Numeric{BigInteger::ofBytes(bytes), type.scale};
    };
    if (stored.empty()) return {};
    if (static_cast<unsigned char>(stored[0]) >= kZeroMark) return ofMagnitude(stored.substr(1));
    Bytes magnitude(stored.substr(1));
    invertBytes(magnitude, 0);
    return -ofMagnitude(magnitude);
}

bool Numeric::store(DataType type, Bytes& out) const
{
    if (type.scale == kAnyScale) return storeWithOwnScale(*this, out);
    if (scale != type.scale) return rescaled(type.scale).store(type, out);
    out += '\0';
    const std::size_t begin = out.size();
    digits.appendBytes(out);
    const std::size_t size = out.size() - begin;
    out[begin - 1] = static_cast<char>(kZeroMark + digits.sign() * static_cast<int>(size));
    if (digits.sign() < 0) invertBytes(out, begin);
    return size <= kFixedBytesMax;
}

Numeric Numeric::rescaled(std::int64_t places, Rounding rounding) const
{
    if (places >= scale) return {digits * BigInteger::tenTo(places - scale), places};
    return {roundedQuotient(digits, BigInteger::tenTo(scale - places), rounding), places};
}

Numeric Numeric::trimmed() const
{
    const Bytes all = digits.digits();
    if (all.empty()) return {};
    const auto zeros = static_cast<std::int64_t>(all.size() - 1 - all.find_last_not_of('0'));
    return rescaled(std::max<std::int64_t>(0, scale - zeros));
}

Bytes Numeric::text() const
{
    if (scale < 0) return rescaled(0).text();
    const auto places = static_cast<std::size_t>(scale);
    Bytes text = digits.digits();
    if (text.size() <= places) text.insert(0, places + 1 - text.size(), '0');
    if (places > 0) text.insert(text.size() - places, 1, '.');
    return digits.sign() < 0 ? '-' + text : text;
}

double Numeric::toDouble() const
{
    constexpr std::int64_t kExactEnd = std::int64_t{1} << 53U;
    const std::optional<std::int64_t> whole = digits.cell();
    // Both operands are exact, so the quotient is correctly rounded.
    if (whole && std::abs(*whole) < kExactEnd && scale >= 0 && scale <= 18)
        return static_cast<double>(*whole)
               / static_cast<double>(BigInteger::tenTo(scale).cell().value_or(1));
    return parseNumber(text()).value_or(HUGE_VAL);
}

Numeric Numeric::operator+(const Numeric& other) const
{
    if (scale == other.scale) return {digits + other.digits, scale};
    return scale < other.scale ? rescaled(other.scale) + other : *this + other.rescaled(scale);
}

Numeric Numeric::operator/(const Numeric& divisor) const
{
    constexpr std::int64_t kSignificantDigits = 16;
    const auto [ownGroup, ownPower] = leadingGroup(*this);
    const auto [otherGroup, otherPower] = leadingGroup(divisor);
    const std::int64_t power = ownPower - otherPower - (ownGroup <= otherGroup ? 1 : 0);
    const std::int64_t places = std::clamp<std::int64_t>(
        std::max({kSignificantDigits - 4 * power, scale, divisor.scale}), 0, kDigitsMax);
    return {scaledQuotient(*this, divisor, places, Rounding::kNearest), places};
}

Numeric Numeric::wholeQuotient(const Numeric& divisor) const
{
    return {scaledQuotient(*this, divisor, 0, Rounding::kTowardsZero), 0};
}

}  // namespace foreshard::sql
