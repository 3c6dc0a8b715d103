#pragma once
// Numeric is an exact decimal of any length, with PostgreSQL's arithmetic. A column of the kind
// kNumeric stores it as bytes that sort like the values: see ../FORMAT.md.
#include "engine/query/pipeline/data_type.h"
#include "engine/query/pipeline/scalar/big_integer.h"

namespace foreshard::sql {

enum class Rounding : std::uint8_t {
    kNearest,  // halves away from zero
    kTowardsZero,
    kDown,
    kUp
};

// digits / 10^scale
struct Numeric {
    // Of a plain NUMERIC, and also on either side of its point.
    static constexpr std::int64_t kDigitsMax = 1000;

    // "-1.50", "2e-3". Nothing: it is no number, or has too many digits.
    static std::optional<Numeric> parse(BytesView text);
    // Damaged bytes give some number.
    static Numeric load(BytesView stored, DataType type);
    // Rounds to the type's scale. False: the number is too long for the type.
    bool store(DataType type, Bytes& out) const;

    Numeric rescaled(std::int64_t places, Rounding rounding = Rounding::kNearest) const;
    // With the smallest scale that is not negative.
    Numeric trimmed() const;
    Bytes text() const;
    // Infinite if it is out of range.
    double toDouble() const;

    Numeric operator-() const { return {-digits, scale}; }
    Numeric operator+(const Numeric& other) const;
    Numeric operator*(const Numeric& other) const
    {
        return {digits * other.digits, scale + other.scale};
    }
    // REQUIRES, of both: the divisor is not zero. The first has at least 16 significant digits.
    Numeric operator/(const Numeric& divisor) const;
    Numeric wholeQuotient(const Numeric& divisor) const;

    BigInteger digits = {};
    std::int64_t scale = 0;
};

}  // namespace foreshard::sql
