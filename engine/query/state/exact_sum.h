#pragma once
// ExactSum adds doubles without rounding, and rounds once when it is read: neither the order of the
// values nor how they are grouped over shards changes a bit of the result. Two doubles that do not
// overlap hold nearly every sum (two-sum: Knuth, TAOCP 2, 4.2.2); one that spans more bits is a
// fixed-point number as wide as all doubles together (U. Kulisch's long accumulator). Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"

#include <cmath>
#include <memory>

namespace foreshard {

class ExactSum {
public:
    static constexpr std::size_t kWideBytes = 272;  // of packRest(), at most

    ExactSum() = default;
    ExactSum(double value) { add(value); }  // NOLINT: a number is a sum

    void add(double value)
    {
        if (wide_ != nullptr || !addShort(high_, low_, value)) addWide(value);
    }
    // The same for a sum that somebody else keeps as value() and rest(). False: the two cannot hold
    // it, and nothing has changed; neither can they when `low` is a NaN.
    static bool addShort(double& high, double& low, double value)
    {
        const Pair first = twoSum(high, value);
        const Pair second = twoSum(first.low, low);
        const Pair sum = twoSum(first.high, second.high);
        // Neither holds when a part has overflown, which leaves no number.
        if (second.low != 0 || !std::isfinite(sum.high)) return false;
        high = sum.high;
        low = sum.low;
        return true;
    }
    void add(const ExactSum& other);

    // Rounded to the nearest double; infinite beyond the largest. What is no number, or infinite
    // itself, stays so whatever is added.
    double value() const { return high_; }
    // What value() lacks, rounded to the nearest double.
    double rest() const;
    // Not what value() says, but something near to it.
    bool rounded() const { return low_ != 0 || wide_ != nullptr; }

    // Everything behind value(), for who keeps that: nothing, a double, or the wide number.
    Bytes packRest() const;
    // kCorrupt when the two are no sum.
    static Result<ExactSum> unpack(double value, BytesView rest);

    friend bool operator==(const ExactSum& a, const ExactSum& b);

private:
    struct Wide;
    struct Pair {
        double high = 0;
        double low = 0;
    };
    // a + b exactly.
    static Pair twoSum(double a, double b)
    {
        const double sum = a + b;
        const double part = sum - a;
        return {sum, (a - (sum - part)) + (b - part)};
    }
    Wide widened() const;
    void take(const Wide& sum);
    void addWide(double value);

    double high_ = 0;
    double low_ = 0;
    std::shared_ptr<const Wide> wide_;  // not null: it alone is the sum, and high_ its value
};

}  // namespace foreshard
