#pragma once
// ShortTimes reads the most common timestamps of a column. Where it returns false,
// parseEventTime() decides; otherwise both give the same value. Pure.
#include "engine/format/field_values.h"
#include "engine/format/short_numbers.h"

#include <array>
#include <cstring>

namespace foreshard {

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
