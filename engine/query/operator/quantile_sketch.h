#pragma once
// Quantiles of numbers: counts in buckets that the highest bits of a double are, 128 between two
// powers of two. An answer is never further from 0 than the true one, and at most 0.8 % nearer;
// whole numbers up to 256 are exact. Where that would take more than 4096 buckets, two become one,
// which doubles the error (as UDDSketch does: Epicoco et al., 2020). Neither the order of the
// values nor how they are grouped changes a bit. Works on bytes that somebody else keeps: a level,
// then bucket and count of each, by value. Pure.
#include "engine/common/base/bytes.h"

#include <cstddef>
#include <cstdint>

namespace foreshard {

class QuantileSketch {
public:
    static constexpr std::size_t kBucketsMax = 4096;
    static constexpr double kRelativeError = 1.0 / 128;

    explicit QuantileSketch(BytesView bytes) : bytes_(bytes) {}

    // REQUIRES: no NaN.
    void add(double value);
    void add(const QuantileSketch& other);
    // The smallest value that at least `quantile` of all values do not exceed. REQUIRES: some value
    // was added, and 0 <= quantile <= 1.
    double valueAt(double quantile) const;
    bool empty() const { return bytes_.empty(); }

    // Counts `value` in the bytes themselves; false when its bucket is not among them.
    static bool addInPlace(char* bytes, std::size_t size, double value);

    const Bytes& bytes() const { return bytes_; }
    static bool isSketch(BytesView bytes);

private:
    void add(std::uint32_t bucket, std::uint64_t count);
    void coarsen();

    Bytes bytes_;
};

}  // namespace foreshard
