#include "engine/query/state/exact_sum.h"

#include "engine/common/wire/little_endian.h"

#include <array>
#include <bit>
#include <cstdint>

namespace foreshard {
namespace {

constexpr std::size_t kLimbs = 34;  // 2098 bits of all doubles, and room for 2^77 values
static_assert(kLimbs * sizeof(std::uint64_t) == ExactSum::kWideBytes);
constexpr int kLowestExponent = -1074;
constexpr int kMantissaBits = 53;

}  // namespace

// Two's complement; bit i is worth 2^(i - 1074).
struct ExactSum::Wide {
    std::array<std::uint64_t, kLimbs> limbs{};

    bool negative() const { return limbs.back() >> 63U != 0; }
    bool isZero() const { return limbs == std::array<std::uint64_t, kLimbs>{}; }

    // Adds or subtracts `part`, 64 bits at a time, from limb `at` on.
    void addLimb(std::size_t at, std::uint64_t part, bool subtract)
    {
        for (; part != 0 && at < kLimbs; ++at) {
            const std::uint64_t before = limbs[at];
            limbs[at] = subtract ? before - part : before + part;
            part = (subtract ? limbs[at] > before : limbs[at] < before) ? 1 : 0;
        }
    }
    // REQUIRES: a finite value.
    void add(double value)
    {
        const auto bits = std::bit_cast<std::uint64_t>(value);
        const std::uint64_t exponent = bits >> 52U & 0x7FFU;
        const std::uint64_t fraction = bits & ((std::uint64_t{1} << 52U) - 1);
        const std::uint64_t mantissa =
            exponent == 0 ? fraction : fraction | std::uint64_t{1} << 52U;
        const std::uint64_t shift = exponent == 0 ? 0 : exponent - 1;
        const bool subtract = bits >> 63U != 0;
        const std::size_t at = shift / 64;
        const std::uint64_t offset = shift % 64;
        addLimb(at, mantissa << offset, subtract);
        if (offset != 0) addLimb(at + 1, mantissa >> (64 - offset), subtract);
    }
    void add(const Wide& other)
    {
        std::uint64_t carry = 0;
        for (std::size_t i = 0; i < kLimbs; ++i) {
            const std::uint64_t sum = limbs[i] + other.limbs[i];
            const std::uint64_t more = sum < limbs[i] ? 1 : 0;
            limbs[i] = sum + carry;
            carry = more + (limbs[i] < sum ? 1 : 0);
        }
    }
    // To the nearest double, ties to even.
    double rounded() const
    {
        Wide size = *this;
        if (negative()) {
            for (std::uint64_t& limb : size.limbs)
                limb = ~limb;
            size.addLimb(0, 1, false);
        }
        std::size_t top = kLimbs;
        while (top > 0 && size.limbs[top - 1] == 0)
            --top;
        if (top == 0) return 0;
        const int highest = static_cast<int>(top) * 64 - 1 - std::countl_zero(size.limbs[top - 1]);
        const int lowest = std::max(0, highest - kMantissaBits + 1);  // bit of the mantissa
        const std::uint64_t mantissa = size.bitsFrom(lowest) & ((std::uint64_t{1} << 53U) - 1);
        std::uint64_t nearest = mantissa;
        if (lowest > 0 && size.bit(lowest - 1)) {
            const bool tie = !size.anyBelow(lowest - 1);
            nearest += !tie || (mantissa & 1U) != 0 ? 1 : 0;
        }
        const double value = std::ldexp(static_cast<double>(nearest), lowest + kLowestExponent);
        return negative() ? -value : value;
    }

private:
    bool bit(int i) const
    {
        return (limbs[static_cast<std::size_t>(i) / 64] >> (i % 64) & 1U) != 0;
    }
    // The 64 bits from bit `i` on.
    std::uint64_t bitsFrom(int i) const
    {
        const std::size_t at = static_cast<std::size_t>(i) / 64;
        const int offset = i % 64;
        std::uint64_t bits = limbs[at] >> offset;
        if (offset != 0 && at + 1 < kLimbs) bits |= limbs[at + 1] << (64 - offset);
        return bits;
    }
    bool anyBelow(int i) const
    {
        const std::size_t at = static_cast<std::size_t>(i) / 64;
        for (std::size_t limb = 0; limb < at; ++limb)
            if (limbs[limb] != 0) return true;
        return (limbs[at] & ((std::uint64_t{1} << (i % 64)) - 1)) != 0;
    }
};

ExactSum::Wide ExactSum::widened() const
{
    if (wide_ != nullptr) return *wide_;
    Wide sum;
    sum.add(high_);
    sum.add(low_);
    return sum;
}

// Keeps the wide form only for what two doubles cannot hold, so that equal sums look alike.
void ExactSum::take(const Wide& sum)
{
    high_ = sum.rounded();
    low_ = 0;
    wide_ = nullptr;
    if (std::isfinite(high_)) {
        Wide rest = sum;
        rest.add(-high_);
        low_ = rest.rounded();
        rest.add(-low_);
        if (rest.isZero()) return;
    }
    low_ = 0;
    wide_ = std::make_shared<const Wide>(sum);
}

void ExactSum::addWide(double value)
{
    const bool spoiled = wide_ == nullptr && !std::isfinite(high_);
    if (spoiled || !std::isfinite(value)) {
        high_ += value;
        low_ = 0;
        wide_ = nullptr;
        return;
    }
    Wide sum = widened();
    sum.add(value);
    take(sum);
}

void ExactSum::add(const ExactSum& other)
{
    if (other.wide_ == nullptr) {
        add(other.high_);
        add(other.low_);
        return;
    }
    if (wide_ == nullptr && !std::isfinite(high_)) return;
    Wide sum = widened();
    sum.add(*other.wide_);
    take(sum);
}

Bytes ExactSum::packRest() const
{
    Bytes out;
    if (wide_ == nullptr) {
        if (low_ != 0) appendNumber(out, low_);
        return out;
    }
    for (const std::uint64_t limb : wide_->limbs)
        appendNumber(out, limb);
    return out;
}

Result<ExactSum> ExactSum::unpack(double value, BytesView rest)
{
    ExactSum sum;
    if (rest.size() == sizeof(Wide)) {
        Wide wide;
        for (std::size_t i = 0; i < kLimbs; ++i)
            wide.limbs[i] = loadNumber<std::uint64_t>(rest.data() + i * sizeof(std::uint64_t));
        sum.take(wide);
    } else if (rest.size() == sizeof(double)) {
        sum.add(value);
        sum.add(loadNumber<double>(rest.data()));
    } else if (rest.empty()) {
        sum.add(value);
    }
    const bool same = sum.value() == value || (std::isnan(sum.value()) && std::isnan(value));
    if (same && sum.packRest() == rest) return sum;
    return Error{Errc::kCorrupt, "serialized state has an invalid sum"};
}

double ExactSum::rest() const
{
    if (wide_ == nullptr || !std::isfinite(high_)) return low_;
    Wide rest = *wide_;
    rest.add(-high_);
    return rest.rounded();
}

bool operator==(const ExactSum& a, const ExactSum& b)
{
    if (a.high_ != b.high_ || a.low_ != b.low_) return false;
    if (a.wide_ == nullptr || b.wide_ == nullptr) return a.wide_ == b.wide_;
    return a.wide_->limbs == b.wide_->limbs;
}

}  // namespace foreshard
