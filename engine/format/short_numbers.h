#pragma once
// Reads the most common forms of numbers and times eight digits at a time (Lemire, "Number parsing
// at a gigabyte per second", 2021). Where these functions return false, field_values.h decides;
// else they give the same value. They return no std::optional, which GCC passes through memory in
// these loops. Pure.
#include "engine/base/bytes.h"
#include "engine/model/decimal.h"
#include "engine/wire/little_endian.h"

#include <bit>
#include <cstdint>

namespace foreshard {
namespace short_numbers {

inline constexpr std::uint64_t kEachByte = 0x0101010101010101;
inline constexpr std::uint64_t kZeros = '0' * kEachByte;

constexpr bool allDigits(std::uint64_t word)
{
    return (((word + 0x46 * kEachByte) | (word - kZeros)) & 0x80 * kEachByte) == 0;
}

// The first character is the lowest byte.
constexpr std::int64_t valueOfDigits(std::uint64_t word)
{
    word = (word & 0x0F * kEachByte) * (10 << 8U | 1) >> 8U;
    word = (word & 0x00FF00FF00FF00FF) * (100 << 16U | 1) >> 16U;
    return static_cast<std::int64_t>((word & 0x0000FFFF0000FFFF) * (10000ULL << 32U | 1) >> 32U);
}

// The first `length` (1 to 8) characters of `word`, with leading zeros up to eight.
constexpr std::uint64_t padded(std::uint64_t word, std::size_t length)
{
    return word << (64 - 8 * length) | kZeros >> 8 >> (8 * length - 8);
}

inline bool readWord(std::uint64_t word, std::size_t length, Decimal& decimal)
{
    word = padded(word, length);
    const std::uint64_t points = word ^ '.' * kEachByte;
    const std::uint64_t found = (points - kEachByte) & ~points & 0x80 * kEachByte;
    unsigned scale = 0;
    if (found != 0) {
        const auto point = static_cast<unsigned>(std::countr_zero(found)) / 8;
        if (point == 7) return false;
        const std::uint64_t whole = (std::uint64_t{1} << 8 * point) - 1;
        word = (word & whole) << 8U | (word & ~whole << 8U) | '0';
        scale = 7 - point;
    }
    decimal = {valueOfDigits(word), scale};
    return allDigits(word);
}

inline bool readBytes(BytesView text, Decimal& decimal)
{
    constexpr std::size_t kLengthMax = 16;
    if (text.size() > kLengthMax || text.back() == '.') return false;
    decimal = {};
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (text[i] >= '0' && text[i] <= '9')
            decimal.digits = decimal.digits * 10 + (text[i] - '0');
        else if (text[i] == '.' && decimal.scale == 0)
            decimal.scale = static_cast<unsigned>(text.size() - 1 - i);
        else
            return false;
    }
    return decimal.digits < kDecimalDigitsEnd && decimal.scale <= kDecimalScaleMax;
}

}  // namespace short_numbers

// [-]digits[.digits] within the limits of decimal.h. `mayLoadWord`: 8 bytes after the text's second
// character may be read.
inline bool readShortDecimal(BytesView text, bool mayLoadWord, Decimal& decimal)
{
    const bool minus = !text.empty() && text.front() == '-';
    text.remove_prefix(minus ? 1 : 0);
    if (text.empty()) return false;
    const bool read =
        mayLoadWord && text.size() <= sizeof(std::uint64_t)
            ? short_numbers::readWord(loadNumber<std::uint64_t>(text.data()), text.size(), decimal)
            : short_numbers::readBytes(text, decimal);
    if (minus) decimal.digits = -decimal.digits;
    return read;
}

// Seconds (10 digits) or milliseconds (13 digits) since 1970, as milliseconds.
inline bool readShortEpoch(BytesView text, std::int64_t& ms)
{
    using namespace short_numbers;
    if ((text.size() != 10 && text.size() != 13) || text.front() == '0') return false;
    const std::uint64_t high = padded(loadNumber<std::uint64_t>(text.data()), text.size() - 8);
    const auto low = loadNumber<std::uint64_t>(text.end() - 8);
    if (!allDigits(high) || !allDigits(low)) return false;
    const std::int64_t value = valueOfDigits(high) * 100'000'000 + valueOfDigits(low);
    ms = text.size() == 10 ? value * 1000 : value;
    return true;
}

}  // namespace foreshard
