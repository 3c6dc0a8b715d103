#pragma once
// Numbers with a short decimal form: at most 15 significant digits, 9 of them after the point.
// Such a number and its nearest double identify each other, so a value is a decimal or not
// whichever parser, column type or frame it passed through. Pure.
#include <array>
#include <cmath>
#include <cstdint>
#include <optional>

namespace foreshard {

inline constexpr unsigned kDecimalScaleMax = 9;
inline constexpr std::int64_t kDecimalDigitsEnd = 1'000'000'000'000'000;  // above all digits
inline constexpr std::array<std::int64_t, kDecimalScaleMax + 1> kPowersOfTen = {
    1, 10, 100, 1'000, 10'000, 100'000, 1'000'000, 10'000'000, 100'000'000, 1'000'000'000};

// digits / 10^scale.
struct Decimal {
    std::int64_t digits = 0;
    unsigned scale = 0;

    // Correctly rounded, because both operands are exact.
    double toDouble() const
    {
        const auto whole = static_cast<double>(digits);
        return scale == 0 ? whole : whole / static_cast<double>(kPowersOfTen[scale]);
    }
};

// The decimal whose nearest double is `value`, with the smallest scale.
inline std::optional<Decimal> decimalOf(double value)
{
    constexpr auto kEnd = static_cast<double>(kDecimalDigitsEnd);
    const double size = std::abs(value);
    if (!(size < kEnd) || (value == 0 && std::signbit(value))) return std::nullopt;
    Decimal decimal{static_cast<std::int64_t>(value), 0};
    if (decimal.toDouble() == value) return decimal;

    decimal.scale = kDecimalScaleMax;
    while (size * static_cast<double>(kPowersOfTen[decimal.scale]) >= kEnd)
        --decimal.scale;
    const double scaled = value * static_cast<double>(kPowersOfTen[decimal.scale]);
    decimal.digits = static_cast<std::int64_t>(scaled + std::copysign(0.5, value));
    if (decimal.toDouble() != value) return std::nullopt;
    for (; decimal.scale > 0 && decimal.digits % 10 == 0; --decimal.scale)
        decimal.digits /= 10;
    return decimal;
}

}  // namespace foreshard
