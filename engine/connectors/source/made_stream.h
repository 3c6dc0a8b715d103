#pragma once
// MadeStream is a made-up stream: record i and its virtual time are pure functions of i, in
// integers, so that every run on every machine has the same bytes, and a run may go on anywhere.
// Pure and const: one may serve many readers.
#include "engine/common/base/bytes.h"
#include "engine/common/base/time.h"
#include "engine/connectors/format/parsed_batch.h"
#include "engine/common/model/rows/record.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>
#include <vector>

namespace foreshard {

class MadeStream {
public:
    virtual ~MadeStream() = default;
    // Virtual time of record i since the stream's start; never falls as i grows.
    virtual Nanos timeOf(std::uint64_t i) const = 0;
    // Record i with everything but its offset; its bytes go into `arena`.
    virtual RecordView record(std::uint64_t i, ByteArena& arena) const = 0;
    // The fields that can be asked for, in the order of a line.
    virtual std::span<const BytesView> columns() const = 0;
};

// Draws some things more often than others, by weights.
class Popularity {
public:
    // Of the rank-th most popular thing, from 1, by Zipf's law with exponent 1.
    static constexpr std::uint64_t weightOf(std::uint64_t rank)
    {
        return (std::uint64_t{1} << 40U) / rank;
    }
    void add(std::uint64_t weight) { sums_.push_back(total() + weight); }
    std::uint64_t total() const { return sums_.empty() ? 0 : sums_.back(); }
    // Number of the thing, in the order of the adds. REQUIRES: there is one with a weight.
    std::uint32_t drawn(std::uint64_t draw) const
    {
        const auto found = std::upper_bound(sums_.begin(), sums_.end(), draw % sums_.back());
        return static_cast<std::uint32_t>(found - sums_.begin());
    }

private:
    std::vector<std::uint64_t> sums_;
};

// Both write where there is room, and give the place behind.
inline char* putText(char* to, BytesView text)
{
    std::memcpy(to, text.data(), text.size());
    return to + text.size();
}
// With zeros in front, up to `digits` in all.
inline char* putNumber(char* to, std::int64_t number, int digits = 1)
{
    std::int64_t weight = 1;
    for (int i = 1; i < digits; ++i)
        weight *= 10;
    for (; weight > std::max<std::int64_t>(number, 1); weight /= 10)
        *to++ = '0';
    return std::to_chars(to, to + 20, number).ptr;
}

}  // namespace foreshard
