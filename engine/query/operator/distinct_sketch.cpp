#include "engine/query/operator/distinct_sketch.h"

#include "engine/common/wire/little_endian.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <limits>
#include <utility>

namespace foreshard {
namespace {

constexpr unsigned kIndexBits = 12;
static_assert(DistinctSketch::kRegisters == std::size_t{1} << kIndexBits);
constexpr unsigned kRankMax = 64 - kIndexBits + 1;  // of a hash whose other bits are all 0
constexpr std::size_t kHashBytes = sizeof(std::uint64_t);

struct Place {
    std::size_t index;
    unsigned rank;
};

Place placeOf(std::uint64_t hash)
{
    const std::uint64_t rest = hash << kIndexBits;
    const unsigned rank = rest == 0 ? kRankMax : static_cast<unsigned>(std::countl_zero(rest)) + 1;
    return {static_cast<std::size_t>(hash >> (64 - kIndexBits)), rank};
}

// Position of the first hash that is not below `hash`.
std::size_t findHash(BytesView hashes, std::uint64_t hash)
{
    std::size_t first = 0;
    std::size_t last = hashes.size() / kHashBytes;
    while (first < last) {
        const std::size_t middle = (first + last) / 2;
        if (loadNumber<std::uint64_t>(hashes.data() + middle * kHashBytes) < hash)
            first = middle + 1;
        else
            last = middle;
    }
    return first * kHashBytes;
}

// The two series of Ertl's estimator, for the registers that are 0 and for those that are full.
double sigma(double x)
{
    if (x == 1) return std::numeric_limits<double>::infinity();
    double sum = x;
    double before = -1;
    for (double y = 1; sum != before; y += y) {
        x *= x;
        before = sum;
        sum += x * y;
    }
    return sum;
}
double tau(double x)
{
    if (x == 0 || x == 1) return 0;
    double sum = 1 - x;
    double before = -1;
    for (double y = 0.5; sum != before; y *= 0.5) {
        x = std::sqrt(x);
        before = sum;
        sum -= (1 - x) * (1 - x) * y;
    }
    return sum / 3;
}

}  // namespace

bool DistinctSketch::has(BytesView bytes, std::uint64_t hash)
{
    if (!isExact(bytes)) {
        const Place place = placeOf(hash);
        return static_cast<unsigned char>(bytes[place.index]) >= place.rank;
    }
    const std::size_t at = findHash(bytes, hash);
    return at < bytes.size() && loadNumber<std::uint64_t>(bytes.data() + at) == hash;
}

void DistinctSketch::addRegister(std::uint64_t hash)
{
    const Place place = placeOf(hash);
    char& rank = bytes_[place.index];
    rank = static_cast<char>(std::max<unsigned>(static_cast<unsigned char>(rank), place.rank));
}

void DistinctSketch::add(std::uint64_t hash)
{
    if (has(bytes_, hash)) return;
    if (!exact()) return addRegister(hash);
    Bytes one;
    appendNumber(one, hash);
    bytes_.insert(findHash(bytes_, hash), one);
    if (bytes_.size() <= kExactMax * kHashBytes) return;
    const Bytes hashes = std::exchange(bytes_, Bytes(kRegisters, '\0'));
    for (std::size_t at = 0; at < hashes.size(); at += kHashBytes)
        addRegister(loadNumber<std::uint64_t>(hashes.data() + at));
}

void DistinctSketch::add(const DistinctSketch& other)
{
    if (other.exact()) {
        for (std::size_t at = 0; at < other.bytes_.size(); at += kHashBytes)
            add(loadNumber<std::uint64_t>(other.bytes_.data() + at));
        return;
    }
    if (exact()) {
        DistinctSketch all = other;
        all.add(*this);
        bytes_ = std::move(all.bytes_);
        return;
    }
    for (std::size_t i = 0; i < kRegisters; ++i) {
        const auto rank = static_cast<unsigned char>(other.bytes_[i]);
        bytes_[i] = static_cast<char>(std::max(static_cast<unsigned char>(bytes_[i]), rank));
    }
}

std::uint64_t DistinctSketch::count() const
{
    if (exact()) return bytes_.size() / kHashBytes;
    std::array<double, kRankMax + 1> registers{};  // by rank
    for (const char rank : bytes_)
        ++registers.at(static_cast<unsigned char>(rank));
    constexpr double kAll = kRegisters;
    double sum = kAll * tau(1 - registers[kRankMax] / kAll);
    for (unsigned rank = kRankMax - 1; rank > 0; --rank)
        sum = (sum + registers[rank]) / 2;
    sum += kAll * sigma(registers[0] / kAll);
    return static_cast<std::uint64_t>(std::llround(kAll * kAll / (2 * std::log(2.0) * sum)));
}

bool DistinctSketch::isSketch(BytesView bytes)
{
    if (bytes.size() == kRegisters) {
        return std::all_of(bytes.begin(), bytes.end(),
                           [](char rank) { return static_cast<unsigned char>(rank) <= kRankMax; });
    }
    if (bytes.size() % kHashBytes != 0 || bytes.size() > kExactMax * kHashBytes) return false;
    for (std::size_t at = kHashBytes; at < bytes.size(); at += kHashBytes) {
        if (loadNumber<std::uint64_t>(bytes.data() + at - kHashBytes)
            >= loadNumber<std::uint64_t>(bytes.data() + at))
            return false;
    }
    return true;
}

}  // namespace foreshard
