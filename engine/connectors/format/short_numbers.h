#pragma once
// Reads the most common forms of numbers and times eight digits at a time (Lemire, "Number parsing
// at a gigabyte per second", 2021). Where these functions return false, field_values.h decides;
// else they give the same value. They return no std::optional, which GCC passes through memory in
// these loops. Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/model/rows/decimal.h"
#include "engine/common/wire/little_endian.h"
#include "engine/connectors/format/field_values.h"

#include <array>
#include <bit>
#include <cstdint>
#include <cstring>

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

// Reads the most common timestamps of a column.
class ShortTimes {
public:
    // As readShortEpoch(), or YYYY-MM-DD HH:MM:SS[.f...][Z] with a blank or T.
    bool read(BytesView text, std::int64_t& ms)
    {
        if (text.size() < kSecondsEnd) return readShortEpoch(text, ms);
        if ((text[10] != ' ' && text[10] != 'T') || text[13] != ':' || text[16] != ':')
            return false;
        if (std::memcmp(text.data(), date_.data(), date_.size()) != 0 && !readDate(text))
            return false;
        constexpr std::uint64_t kColonsToZeros = 0x00000A00000A0000;
        const std::uint64_t clock = loadNumber<std::uint64_t>(&text[11]) ^ kColonsToZeros;
        const std::uint64_t digits = clock & 0x0F * short_numbers::kEachByte;
        const std::uint64_t pairs = digits * 10 + (digits >> 8U);
        const std::uint64_t hour = pairs & 0xFFU;
        const std::uint64_t minute = pairs >> 24U & 0xFFU;
        const std::uint64_t second = pairs >> 48U & 0xFFU;
        if (!short_numbers::allDigits(clock) || hour > 23 || minute > 59 || second > 59)
            return false;
        ms = dateMs_ + static_cast<std::int64_t>((hour * 60 + minute) * 60 + second) * 1000;
        if (text.back() == 'Z') text.remove_suffix(1);
        text.remove_prefix(kSecondsEnd);
        return text.empty() || addFraction(text, ms);
    }

private:
    static constexpr std::size_t kSecondsEnd = 19;

    static bool addFraction(BytesView text, std::int64_t& ms)
    {
        static constexpr std::array<std::int64_t, 10> kWeights{0, 100, 10, 1};
        if (text[0] != '.' || text.size() < 2 || text.size() > kWeights.size()) return false;
        for (std::size_t i = 1; i < text.size(); ++i) {
            if (text[i] < '0' || text[i] > '9') return false;
            ms += kWeights[i] * (text[i] - '0');
        }
        return true;
    }

    bool readDate(BytesView text)
    {
        const auto ms = text[4] == '-' && text[7] == '-' && text[0] >= '0'
                            ? parseEventTime(text.substr(0, date_.size()))
                            : std::nullopt;
        if (!ms) return false;
        text.copy(date_.data(), date_.size());
        dateMs_ = *ms;
        return true;
    }

    // The last date, which the next row usually repeats.
    std::array<char, 10> date_{'1', '9', '7', '0', '-', '0', '1', '-', '0', '1'};
    std::int64_t dateMs_ = 0;
};

}  // namespace foreshard
