#include "engine/query/operator/quantile_sketch.h"

#include "engine/common/wire/little_endian.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <utility>

namespace foreshard {
namespace {

constexpr unsigned kDroppedBits = 45;  // 11 bits of exponent and 7 of the mantissa are left
constexpr std::uint32_t kZero = 1U << 18U;
constexpr std::size_t kHeadBytes = sizeof(std::uint32_t);
constexpr std::size_t kBucketBytes = sizeof(std::uint32_t) + sizeof(std::uint64_t);

// Rises with the value.
std::uint32_t bucketOf(double value, std::uint32_t level)
{
    const auto size = static_cast<std::uint32_t>(std::bit_cast<std::uint64_t>(std::abs(value))
                                                 >> (kDroppedBits + level));
    return value < 0 ? kZero - 1 - size : kZero + size;
}

// The same value's bucket on the next level.
std::uint32_t coarser(std::uint32_t bucket)
{
    return bucket < kZero ? kZero - 1 - (kZero - 1 - bucket) / 2 : kZero + (bucket - kZero) / 2;
}

double valueOf(std::uint32_t bucket, std::uint32_t level)
{
    const bool negative = bucket < kZero;
    const std::uint64_t size = negative ? kZero - 1 - bucket : bucket - kZero;
    const auto value = std::bit_cast<double>(size << (kDroppedBits + level));
    return negative ? -value : value;
}

std::uint32_t levelOf(const char* bytes) { return loadNumber<std::uint32_t>(bytes); }
std::uint32_t bucketAt(const char* at) { return loadNumber<std::uint32_t>(at); }
std::uint64_t countAt(const char* at) { return loadNumber<std::uint64_t>(at + kHeadBytes); }
void setCount(char* at, std::uint64_t count) { std::memcpy(at + kHeadBytes, &count, sizeof count); }

// Position of the first bucket that is not below `bucket`.
std::size_t findBucket(BytesView bytes, std::uint32_t bucket)
{
    std::size_t first = 0;
    std::size_t last = (bytes.size() - kHeadBytes) / kBucketBytes;
    while (first < last) {
        const std::size_t middle = (first + last) / 2;
        if (bucketAt(bytes.data() + kHeadBytes + middle * kBucketBytes) < bucket)
            first = middle + 1;
        else
            last = middle;
    }
    return kHeadBytes + first * kBucketBytes;
}

}  // namespace

bool QuantileSketch::addInPlace(char* bytes, std::size_t size, double value)
{
    if (size == 0) return false;
    const std::uint32_t bucket = bucketOf(value, levelOf(bytes));
    const std::size_t at = findBucket({bytes, size}, bucket);
    if (at == size || bucketAt(bytes + at) != bucket) return false;
    setCount(bytes + at, countAt(bytes + at) + 1);
    return true;
}

void QuantileSketch::add(double value)
{
    if (bytes_.empty()) appendNumber(bytes_, std::uint32_t{0});
    add(bucketOf(value, levelOf(bytes_.data())), 1);
}

void QuantileSketch::add(std::uint32_t bucket, std::uint64_t count)
{
    const std::size_t at = findBucket(bytes_, bucket);
    if (at < bytes_.size() && bucketAt(bytes_.data() + at) == bucket) {
        setCount(bytes_.data() + at, countAt(bytes_.data() + at) + count);
        return;
    }
    Bytes one;
    appendNumber(one, bucket);
    appendNumber(one, count);
    bytes_.insert(at, one);
    while (bytes_.size() > kHeadBytes + kBucketsMax * kBucketBytes)
        coarsen();
}

void QuantileSketch::coarsen()
{
    const Bytes fine = std::exchange(bytes_, {});
    appendNumber(bytes_, levelOf(fine.data()) + 1);
    for (std::size_t at = kHeadBytes; at < fine.size(); at += kBucketBytes) {
        const std::uint32_t bucket = coarser(bucketAt(fine.data() + at));
        const std::uint64_t count = countAt(fine.data() + at);
        char* const last = bytes_.data() + bytes_.size() - kBucketBytes;
        if (bytes_.size() > kHeadBytes && bucketAt(last) == bucket) {
            setCount(last, countAt(last) + count);
            continue;
        }
        appendNumber(bytes_, bucket);
        appendNumber(bytes_, count);
    }
}

void QuantileSketch::add(const QuantileSketch& other)
{
    if (other.empty()) return;
    if (empty()) {
        bytes_ = other.bytes_;
        return;
    }
    const BytesView more = other.bytes_;
    const std::uint32_t level = levelOf(more.data());
    while (levelOf(bytes_.data()) < level)
        coarsen();
    for (std::size_t at = kHeadBytes; at < more.size(); at += kBucketBytes) {
        std::uint32_t bucket = bucketAt(more.data() + at);
        // This one may become coarser as it takes more.
        for (std::uint32_t i = level; i < levelOf(bytes_.data()); ++i)
            bucket = coarser(bucket);
        add(bucket, countAt(more.data() + at));
    }
}

double QuantileSketch::valueAt(double quantile) const
{
    std::uint64_t all = 0;
    for (std::size_t at = kHeadBytes; at < bytes_.size(); at += kBucketBytes)
        all += countAt(bytes_.data() + at);
    const double wanted = std::max(1.0, std::ceil(quantile * static_cast<double>(all)));
    const std::uint32_t level = levelOf(bytes_.data());
    std::uint64_t below = 0;
    std::size_t at = kHeadBytes;
    for (; at + kBucketBytes < bytes_.size(); at += kBucketBytes) {
        below += countAt(bytes_.data() + at);
        if (static_cast<double>(below) >= wanted) break;
    }
    return valueOf(bucketAt(bytes_.data() + at), level) + 0.0;  // turns -0 into 0
}

bool QuantileSketch::isSketch(BytesView bytes)
{
    if (bytes.empty()) return true;
    if (bytes.size() <= kHeadBytes || (bytes.size() - kHeadBytes) % kBucketBytes != 0) return false;
    const std::uint32_t level = levelOf(bytes.data());
    const std::uint32_t span = kZero >> std::min(level, 18U);
    if (level >= 18 || bytes.size() > kHeadBytes + kBucketsMax * kBucketBytes) return false;
    std::uint32_t least = kZero - span;
    for (std::size_t at = kHeadBytes; at < bytes.size(); at += kBucketBytes) {
        const std::uint32_t bucket = bucketAt(bytes.data() + at);
        if (bucket < least || bucket >= kZero + span || countAt(bytes.data() + at) == 0)
            return false;
        least = bucket + 1;
    }
    return true;
}

}  // namespace foreshard
