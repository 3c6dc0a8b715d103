#pragma once
// How many different values there were: exact up to 256, then an estimate with a standard error of
// 1.6 % (HyperLogLog with 4096 registers; estimator: O. Ertl, "New cardinality estimation
// algorithms for HyperLogLog sketches", 2017). Neither the order of the values nor how they are
// grouped changes a bit. Works on bytes that somebody else keeps: sorted hashes, or the registers.
// Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"

#include <cstddef>
#include <cstdint>

namespace foreshard {

class DistinctSketch {
public:
    static constexpr std::size_t kExactMax = 256;
    static constexpr std::size_t kRegisters = 4096;

    explicit DistinctSketch(BytesView bytes) : bytes_(bytes) {}

    // Whether another value with this hash changes nothing of such bytes.
    static bool has(BytesView bytes, std::uint64_t hash);
    void add(std::uint64_t hash);
    void add(const DistinctSketch& other);
    std::uint64_t count() const;

    const Bytes& bytes() const { return bytes_; }
    static bool isSketch(BytesView bytes);

private:
    static bool isExact(BytesView bytes) { return bytes.size() < kRegisters; }
    bool exact() const { return isExact(bytes_); }
    void addRegister(std::uint64_t hash);

    Bytes bytes_;
};

}  // namespace foreshard
