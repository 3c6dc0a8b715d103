#include "engine/query/pipeline/scalar/big_integer.h"

#include <array>
#include <gmpxx.h>

namespace foreshard::sql {
namespace {

constexpr std::size_t kSmallDigitsMax = 37;
constexpr auto kSmallPowers = [] {
    std::array<BigInteger::Small, kSmallDigitsMax + 1> powers{1};
    for (std::size_t i = 1; i < powers.size(); ++i)
        powers[i] = powers[i - 1] * 10;
    return powers;
}();

}  // namespace

struct BigInteger::Large {
    static mpz_class valueOf(const BigInteger& number)
    {
        if (number.large_) return number.large_->value;
        const Unsigned magnitude = number.magnitude();
        mpz_class made;
        mpz_import(made.get_mpz_t(), 1, 1, sizeof magnitude, 0, 0, &magnitude);
        return number.small_ < 0 ? mpz_class(-made) : made;
    }

    static BigInteger numberOf(mpz_class computed)
    {
        BigInteger number;
        number.small_ = sgn(computed);
        if (mpz_sizeinbase(computed.get_mpz_t(), 2) > kSmallBits) {
            number.large_ = std::make_shared<const Large>(Large{std::move(computed)});
            return number;
        }
        Small magnitude = 0;
        mpz_export(&magnitude, nullptr, 1, sizeof magnitude, 0, 0, computed.get_mpz_t());
        number.small_ *= magnitude;
        return number;
    }

    mpz_class value;
};

void BigInteger::enlarge() { *this = Large::numberOf(Large::valueOf(*this)); }

BigInteger BigInteger::compute(char operation, const BigInteger& other) const
{
    const mpz_class a = Large::valueOf(*this);
    const mpz_class b = Large::valueOf(other);
    if (operation == '+') return Large::numberOf(a + b);
    if (operation == '-') return Large::numberOf(a - b);
    return operation == '*' ? Large::numberOf(a * b) : Large::numberOf(a / b);
}

BigInteger BigInteger::tenTo(std::int64_t exponent)
{
    const auto count = static_cast<std::size_t>(exponent);
    if (count <= kSmallDigitsMax) return BigInteger(kSmallPowers[count]);
    mpz_class power;
    mpz_ui_pow_ui(power.get_mpz_t(), 10, count);
    return Large::numberOf(power);
}

BigInteger BigInteger::ofDigits(BytesView digits)
{
    if (digits.size() > kSmallDigitsMax) return Large::numberOf(mpz_class(Bytes(digits), 10));
    Small value = 0;
    for (const char digit : digits)
        value = value * 10 + (digit - '0');
    return BigInteger(value);
}

BigInteger BigInteger::ofBytes(BytesView bytes)
{
    if (bytes.size() >= sizeof(Small)) {
        mpz_class value;
        mpz_import(value.get_mpz_t(), bytes.size(), 1, 1, 0, 0, bytes.data());
        return Large::numberOf(value);
    }
    Unsigned value = 0;
    for (const char byte : bytes)
        value = value << 8U | static_cast<unsigned char>(byte);
    return BigInteger(static_cast<Small>(value));
}

Bytes BigInteger::digits() const
{
    if (large_) return mpz_class(abs(large_->value)).get_str();
    constexpr std::size_t kLowDigits = 19;
    const auto unit = static_cast<Unsigned>(kSmallPowers[kLowDigits]);
    const auto high = static_cast<std::uint64_t>(magnitude() < unit ? 0 : magnitude() / unit);
    const auto low = static_cast<std::uint64_t>(magnitude() - high * unit);
    if (high == 0) return low == 0 ? Bytes() : std::to_string(low);
    const Bytes end = std::to_string(low);
    return std::to_string(high).append(kLowDigits - end.size(), '0') + end;
}

void BigInteger::appendBytes(Bytes& out) const
{
    if (large_) {
        const std::size_t size = (mpz_sizeinbase(large_->value.get_mpz_t(), 2) + 7) / 8;
        out.resize(out.size() + size);
        mpz_export(out.data() + out.size() - size, nullptr, 1, 1, 0, 0, large_->value.get_mpz_t());
        return;
    }
    const std::array words{__builtin_bswap64(static_cast<std::uint64_t>(magnitude() >> 64U)),
                           __builtin_bswap64(static_cast<std::uint64_t>(magnitude()))};
    const std::size_t size = (bits() + 7) / 8;
    out.append(reinterpret_cast<const char*>(words.data()) + sizeof words - size, size);
}

}  // namespace foreshard::sql
