#pragma once
// Arithmetic on the digits of BIGINT and DECIMAL values.
#include "engine/query/pipeline/scalar/kernel.h"

namespace foreshard::sql::exact {

__extension__ using Wide = __int128;

inline constexpr int kDigitsMax = 18;
inline constexpr auto kPowers = [] {
    std::array<std::int64_t, kDigitsMax + 1> powers{1};
    for (std::size_t i = 1; i < powers.size(); ++i)
        powers[i] = powers[i - 1] * 10;
    return powers;
}();

// REQUIRES: 0 <= exponent <= kDigitsMax.
constexpr std::int64_t tenTo(std::int64_t exponent)
{
    return kPowers[static_cast<std::size_t>(exponent)];
}

inline std::int64_t narrow(KernelCall& call, Wide value)
{
    const auto cell = static_cast<std::int64_t>(value);
    return cell == value && cell != kNullCell ? cell : call.overflow();
}

// Halves are rounded away from zero, here and below.
inline std::int64_t nearest(KernelCall& call, double value)
{
    return std::abs(value) < 0x1p63 ? std::llround(value) : call.overflow();
}

// REQUIRES: divisor > 0.
inline std::int64_t divideRounded(std::int64_t value, std::int64_t divisor)
{
    const std::int64_t rest = std::abs(value % divisor);
    return value / divisor + (rest < divisor - rest ? 0 : value < 0 ? -1 : 1);
}

}  // namespace foreshard::sql::exact
