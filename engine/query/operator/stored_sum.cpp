#include "engine/query/operator/stored_sum.h"

#include "engine/query/operator/sections.h"

#include <algorithm>
#include <charconv>
#include <limits>

namespace foreshard {
namespace {

constexpr std::size_t kWord = sizeof(double);
constexpr std::int64_t kBillion = kPowersOfTen[kDecimalScaleMax];
constexpr std::int64_t kExactEnd = std::int64_t{1} << 53U;  // a double holds every smaller integer

Billionths loadBillionths(const char* at)
{
    Billionths value = 0;
    std::memcpy(&value, at, sizeof value);
    return value;
}

bool isExact(Billionths value) { return value > -kExactEnd && value < kExactEnd; }

Number nearestDouble(Billionths sum)
{
    unsigned scale = kDecimalScaleMax;
    for (; !isExact(sum) && scale > 0 && sum % 10 == 0; --scale)
        sum /= 10;
    if (isExact(sum)) return {Decimal{static_cast<std::int64_t>(sum), scale}.toDouble()};

    std::string text;
    for (Billionths rest = sum; rest != 0; rest /= 10)
        text += static_cast<char>('0' + std::abs(static_cast<int>(rest % 10)));
    if (sum < 0) text += '-';
    std::reverse(text.begin(), text.end());
    text += "e-" + std::to_string(scale);
    Number nearest;
    std::from_chars(text.data(), text.data() + text.size(), nearest.value);
    nearest.rounded = scale > 0 || static_cast<Billionths>(nearest.value) != sum;
    return nearest;
}

// The whole part exactly, and the fraction to about 106 bits.
void addDecimals(ExactSum& sum, Billionths decimals)
{
    Billionths whole = decimals / kBillion;
    if (decimals % kBillion < 0) --whole;
    const auto billionths = static_cast<double>(decimals - whole * kBillion);
    const auto high = static_cast<double>(whole);
    sum.add(high);
    sum.add(static_cast<double>(whole - static_cast<Billionths>(high)));
    const double fraction = billionths / kBillion;
    sum.add(fraction);
    sum.add(std::fma(-fraction, kBillion, billionths) / kBillion);
}

}  // namespace

Number totalOfSum(ExactSum doubles, Billionths decimals)
{
    if (doubles == ExactSum()) return nearestDouble(decimals);
    if (decimals != 0) addDecimals(doubles, decimals);
    return {doubles.value(), doubles.rounded()};
}

Result<StoredSum::Parts> StoredSum::load(const KeyStateView& state) const
{
    Parts parts;
    if (loadDecimal(state.fixed, parts.decimals)) return parts;
    BytesView section = sectionOf(state.rest, place_.section);
    parts.decimals = 0;
    if (section.size() % ExactSum::kWideBytes == sizeof(Billionths)) {
        parts.decimals = loadBillionths(section.end() - sizeof(Billionths));
        section.remove_suffix(sizeof(Billionths));
    }
    const auto high = loadNumber<double>(state.fixed + place_.at);
    const auto low = loadNumber<double>(state.fixed + place_.at + kWord);
    if (std::isnan(low)) {
        FS_TRY(parts.doubles, ExactSum::unpack(high, section));
        return parts;
    }
    parts.doubles = ExactSum(high);
    parts.doubles.add(low);
    return parts;
}

void StoredSum::store(const KeyState& state, const Parts& parts) const
{
    Bytes section;
    const double high = parts.doubles.value();
    // A whole number among the doubles, as a format 2 directory leaves it, joins the decimals.
    const bool whole =
        !parts.doubles.rounded() && std::abs(high) < kExactEnd && high == std::trunc(high);
    const bool onlyDecimals =
        parts.decimals != 0 && whole
        && storeDecimal(state.fixed(), parts.decimals + static_cast<Billionths>(high) * kBillion);
    if (!onlyDecimals) {
        section = parts.doubles.packRest();
        const bool wide = section.size() == ExactSum::kWideBytes;
        if (!wide) section.clear();
        // Two zero words would mean that the section holds nothing.
        const bool zero = parts.decimals != 0 && high == 0;
        storeNumber(state.fixed() + place_.at, zero ? -0.0 : high);
        storeNumber(state.fixed() + place_.at + kWord,
                    wide ? std::numeric_limits<double>::quiet_NaN() : parts.doubles.rest());
        if (parts.decimals != 0)
            section.append(reinterpret_cast<const char*>(&parts.decimals), sizeof parts.decimals);
    }
    if (!section.empty() || !state.rest().empty())
        setSection(state.restToWrite(), place_.sections, place_.section, section);
}

void StoredSum::add(const KeyState& state, Billionths value) const
{
    if (addInPlace(state.fixed(), value)) return;
    const BytesView section = sectionOf(state.rest(), place_.section);
    if (section.size() % ExactSum::kWideBytes == sizeof(Billionths)) {
        char* const at =
            sectionToWrite(state.restToWrite(), place_.section) + section.size() - sizeof value;
        value += loadBillionths(at);
        std::memcpy(at, &value, sizeof value);
        return;
    }
    Parts parts = load(state.view()).value();
    parts.decimals += value;
    store(state, parts);
}

void StoredSum::add(const KeyState& state, double value) const
{
    char* const at = state.fixed() + place_.at;
    auto high = loadNumber<double>(at);
    auto low = loadNumber<double>(at + kWord);
    if (ExactSum::addShort(high, low, value) && (high != 0 || state.rest().empty())) {
        storeNumber(at, high);
        storeNumber(at + kWord, low);
        return;
    }
    Parts parts = load(state.view()).value();
    parts.doubles.add(value);
    store(state, parts);
}

void StoredSum::merge(const KeyState& state, const KeyStateView& other) const
{
    Billionths decimals = 0;
    if (loadDecimal(other.fixed, decimals)
        && (decimals == 0 || addInPlace(state.fixed(), decimals)))
        return;
    Parts parts = load(state.view()).value();
    const Parts theirs = load(other).value();
    parts.doubles.add(theirs.doubles);
    parts.decimals += theirs.decimals;
    store(state, parts);
}

Number StoredSum::value(const KeyStateView& state) const
{
    if (Billionths sum = 0; loadDecimal(state.fixed, sum)) return nearestDouble(sum);
    const Parts parts = load(state).value();
    return totalOfSum(parts.doubles, parts.decimals);
}

ExactSum StoredSum::doubles(const KeyStateView& state) const { return load(state).value().doubles; }

Status StoredSum::check(const KeyStateView& state) const
{
    const Result<Parts> parts = load(state);
    if (!parts.ok()) return parts.error();
    // Far above any real sum, and far enough below the type's limit that adding cannot overflow.
    constexpr Billionths kDecimalsEnd = Billionths{1} << 122U;
    if (parts->decimals > -kDecimalsEnd && parts->decimals < kDecimalsEnd) return {};
    return Error{Errc::kCorrupt, "serialized state has a sum that is out of range"};
}

}  // namespace foreshard
