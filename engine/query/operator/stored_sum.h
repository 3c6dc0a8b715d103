#pragma once
// StoredSum is an exact sum inside a key's state: two words of the fixed part, and a section of the
// rest for what they cannot hold. Decimals (model/decimal.h) are summed as whole billionths, all
// other values as doubles without rounding, so the result does not depend on their order. Bytes:
// engine/dataflow/node/FORMAT.md. Pure.
#include "engine/common/model/rows/decimal.h"
#include "engine/query/state/exact_sum.h"
#include "engine/query/state/keyed_operator.h"

namespace foreshard {

__extension__ using Billionths = __int128;

inline Billionths billionthsOf(Decimal decimal)
{
    return Billionths{decimal.digits} * kPowersOfTen[kDecimalScaleMax - decimal.scale];
}

// The total of a sum's two parts, rounded to the nearest double.
Number totalOfSum(ExactSum doubles, Billionths decimals);

class StoredSum {
public:
    struct Place {
        std::size_t at = 0;  // of the two words
        std::size_t section = 0;
        std::size_t sections = 0;  // that the rest has
    };

    explicit StoredSum(Place place) : place_(place) {}

    // False, and nothing has changed: the two words cannot hold the result.
    bool addInPlace(char* fixed, Billionths value) const
    {
        Billionths sum = 0;
        return loadDecimal(fixed, sum) && storeDecimal(fixed, sum + value);
    }
    void add(const KeyState& state, Billionths value) const;
    void add(const KeyState& state, double value) const;
    void merge(const KeyState& state, const KeyStateView& other) const;

    // Rounded to the nearest double.
    Number value(const KeyStateView& state) const;
    // The part that was added as doubles.
    ExactSum doubles(const KeyStateView& state) const;
    // kCorrupt: the bytes are no sum.
    Status check(const KeyStateView& state) const;

private:
    // The top bits of the second word. They make it a NaN that no sum of doubles has.
    static constexpr std::uint64_t kDecimalTag = 0xFFFD;
    static constexpr unsigned kTagShift = 48;

    struct Parts {
        ExactSum doubles;
        Billionths decimals = 0;
    };

    // True when the sum has no part of doubles, and its two words hold it.
    bool loadDecimal(const char* fixed, Billionths& sum) const
    {
        const auto low = loadNumber<std::uint64_t>(fixed + place_.at);
        const auto high = loadNumber<std::uint64_t>(fixed + place_.at + sizeof low);
        const std::int64_t top =
            static_cast<std::int64_t>(high << (64 - kTagShift)) >> (64 - kTagShift);
        sum = Billionths{top} << 64U | low;
        return high >> kTagShift == kDecimalTag || (low | high) == 0;
    }
    bool storeDecimal(char* fixed, Billionths sum) const
    {
        constexpr std::uint64_t kTopEnd = std::uint64_t{1} << kTagShift;
        const auto top = static_cast<std::uint64_t>(sum >> 64U);
        if (top + kTopEnd / 2 >= kTopEnd) return false;
        storeNumber(fixed + place_.at, static_cast<std::uint64_t>(sum));
        storeNumber(fixed + place_.at + sizeof top, kDecimalTag << kTagShift | top % kTopEnd);
        return true;
    }
    Result<Parts> load(const KeyStateView& state) const;
    void store(const KeyState& state, const Parts& parts) const;

    Place place_;
};

}  // namespace foreshard
