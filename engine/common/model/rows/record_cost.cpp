#include "engine/common/model/rows/record_cost.h"

#include "engine/common/model/rows/key_hash.h"

#include <algorithm>
#include <bit>

namespace foreshard {
namespace {

constexpr RecordClass kSizes = 31;  // told apart, and one for all that are smaller
constexpr RecordClass kWithoutType = kSizes + 1;
constexpr double kRare = 0.01;  // of all records: too few to be a measure for the others
constexpr double kNanosMax = 1e15;

// Costs come in messages.
bool isSound(const RecordCost& cost)
{
    return cost.nanos >= 0 && cost.nanos <= kNanosMax && cost.records > 0
           && cost.records <= kNanosMax;
}

// From 64 bytes on: 1 for up to 95, 2 for up to 127, 3 for up to 191...
RecordClass sizeClassOf(std::uint64_t bytes)
{
    const auto octave = static_cast<unsigned>(std::bit_width(bytes >> 6U));
    if (octave == 0) return 0;
    const std::uint64_t upperHalf = bytes >> (octave + 4) & 1U;
    return std::min<RecordClass>(kSizes, 2 * octave - 1 + upperHalf);
}

}  // namespace

RecordClass recordClassOf(BytesView type, std::size_t rawBytes)
{
    const RecordClass hash = type.empty() ? kWithoutType : textHash(type) | kWithoutType;
    return (hash & ~kSizes) | sizeClassOf(rawBytes);
}

std::vector<RecordCost> mergeCosts(const std::map<NodeId, std::vector<RecordCost>>& byNode)
{
    std::map<RecordClass, RecordCost> merged;
    for (const auto& [node, costs] : byNode) {
        for (const RecordCost& cost : costs) {
            if (!isSound(cost)) continue;
            RecordCost& sum = merged[cost.recordClass];
            sum.recordClass = cost.recordClass;
            sum.nanos += cost.nanos * cost.records;
            sum.records += cost.records;
        }
    }
    std::vector<RecordCost> costs;
    for (auto& [recordClass, sum] : merged) {
        sum.nanos /= sum.records;
        costs.push_back(sum);
    }
    std::stable_sort(costs.begin(), costs.end(), [](const RecordCost& a, const RecordCost& b) {
        return a.records > b.records;
    });
    if (costs.size() > kRecordClassesMax) costs.resize(kRecordClassesMax);
    return costs;
}

int costBucketOf(double nanos, double cheapestNanos)
{
    if (nanos < cheapestNanos * 2) return 0;
    if (nanos < cheapestNanos * 16 / 3) return 1;
    return nanos < cheapestNanos * 40 / 3 ? 2 : 3;
}

CostTable::CostTable(const std::vector<RecordCost>& costs)
{
    double records = 0;
    double nanos = 0;
    for (const RecordCost& cost : costs) {
        if (!isSound(cost)) return;
        records += cost.records;
        nanos += cost.nanos * cost.records;
    }
    if (records == 0) return;
    const double mean = nanos / records;
    double cheapest = mean;
    for (const RecordCost& cost : costs)
        if (cost.records >= kRare * records) cheapest = std::min(cheapest, cost.nanos);
    const auto priced = [cheapest](double price) {
        const int bucket = cheapest > 0 ? costBucketOf(price, cheapest) : 0;
        return Cost{static_cast<float>(price), static_cast<std::uint8_t>(bucket)};
    };
    other_ = priced(mean);
    std::size_t known = 0;
    for (const RecordCost& cost : costs) {
        if (cost.recordClass == kOtherRecords) {
            other_ = priced(cost.nanos);
            continue;
        }
        if (known == kRecordClassesMax) break;
        std::size_t place = placeOf(cost.recordClass);
        while (entries_[place].recordClass != kOtherRecords
               && entries_[place].recordClass != cost.recordClass)
            place = (place + 1) % kPlaces;
        known += entries_[place].recordClass == kOtherRecords ? 1U : 0U;
        entries_[place] = {cost.recordClass, priced(cost.nanos)};
    }
}

}  // namespace foreshard
