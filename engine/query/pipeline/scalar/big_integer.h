#pragma once
// BigInteger is an integer of any size. Below 2^126 it needs no memory; GMP computes the others.
#include "engine/common/base/bytes.h"

#include <bit>
#include <cstdint>
#include <memory>
#include <optional>

namespace foreshard::sql {

class BigInteger {
public:
    __extension__ using Small = __int128;
    __extension__ using Unsigned = unsigned __int128;

    BigInteger() = default;
    explicit BigInteger(Small value) : small_(value)
    {
        if (magnitude() >> kSmallBits != 0) enlarge();
    }
    static BigInteger tenTo(std::int64_t exponent);
    // REQUIRES: only decimal digits.
    static BigInteger ofDigits(BytesView digits);
    // Big endian.
    static BigInteger ofBytes(BytesView bytes);

    int sign() const { return small_ < 0 ? -1 : small_ > 0 ? 1 : 0; }
    // Nothing: it needs more than 64 bits, or is the cell that stands for NULL.
    std::optional<std::int64_t> cell() const
    {
        if (large_ || magnitude() >> 63U != 0) return std::nullopt;
        return static_cast<std::int64_t>(small_);
    }
    // These two omit the sign and leading zeros, so zero is empty.
    Bytes digits() const;
    void appendBytes(Bytes& out) const;

    BigInteger operator-() const { return large_ ? BigInteger() - *this : BigInteger(-small_); }
    BigInteger operator+(const BigInteger& other) const
    {
        return large_ || other.large_ ? compute('+', other) : BigInteger(small_ + other.small_);
    }
    BigInteger operator-(const BigInteger& other) const
    {
        return large_ || other.large_ ? compute('-', other) : BigInteger(small_ - other.small_);
    }
    BigInteger operator*(const BigInteger& other) const
    {
        const bool isLarge = large_ || other.large_ || bits() + other.bits() > kSmallBits;
        return isLarge ? compute('*', other) : BigInteger(small_ * other.small_);
    }
    // Truncates. REQUIRES: the divisor is not zero.
    BigInteger operator/(const BigInteger& other) const
    {
        return large_ || other.large_ ? compute('/', other) : BigInteger(small_ / other.small_);
    }

private:
    struct Large;
    static constexpr unsigned kSmallBits = 126;

    Unsigned magnitude() const
    {
        return small_ < 0 ? -static_cast<Unsigned>(small_) : static_cast<Unsigned>(small_);
    }
    unsigned bits() const
    {
        const auto high = static_cast<std::uint64_t>(magnitude() >> 64U);
        const auto word = high != 0 ? high : static_cast<std::uint64_t>(magnitude());
        return (high != 0 ? 128U : 64U) - static_cast<unsigned>(std::countl_zero(word));
    }
    void enlarge();
    BigInteger compute(char operation, const BigInteger& other) const;

    Small small_ = 0;  // of a large value: its sign
    std::shared_ptr<const Large> large_;
};

}  // namespace foreshard::sql
