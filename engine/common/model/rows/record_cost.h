#pragma once
// What the records of a stream cost the nodes, as they measure it. Records are told apart by type
// and size alone, so that the edge knows the cost of a record before an operator has seen it. Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/ids.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

namespace foreshard {

// Hash of the type, with the half octave of the size in the low five bits; never 0.
using RecordClass = std::uint64_t;
RecordClass recordClassOf(BytesView type, std::size_t rawBytes);

inline constexpr std::size_t kRecordClassesMax = 64;  // told apart; all others are one class
inline constexpr RecordClass kOtherRecords = 0;

struct RecordCost {
    RecordClass recordClass = kOtherRecords;
    double nanos = 0;    // processor time that one record takes, waiting of the operator included
    double records = 0;  // seen lately: its weight beside others
};

// What the nodes say, in one list: the mean of each class by records, the most frequent classes
// first and no more than kRecordClassesMax.
std::vector<RecordCost> mergeCosts(const std::map<NodeId, std::vector<RecordCost>>& byNode);

// How dear a record is beside the cheapest ones: below 2, 5.3 and 13.3 times as much, or above.
int costBucketOf(double nanos, double cheapestNanos);

// The costs of a stream's classes, to be asked once a record.
class CostTable {
public:
    struct Cost {
        float nanos = 0;
        std::uint8_t bucket = 0;  // costBucketOf(), beside the cheapest class that is not rare
    };

    // Without a measurement every record costs nothing.
    CostTable() = default;
    explicit CostTable(const std::vector<RecordCost>& costs);

    // A class that was not measured costs as much as the mean record.
    Cost of(RecordClass recordClass) const
    {
        for (std::size_t i = placeOf(recordClass);; i = (i + 1) % kPlaces) {
            if (entries_[i].recordClass == recordClass) return entries_[i].cost;
            if (entries_[i].recordClass == kOtherRecords) return other_;
        }
    }

private:
    // Open addressing, at most half full.
    static constexpr std::size_t kPlaces = 2 * kRecordClassesMax;
    struct Entry {
        RecordClass recordClass = kOtherRecords;
        Cost cost;
    };
    static std::size_t placeOf(RecordClass recordClass)
    {
        return (recordClass * 0x9E3779B97F4A7C15U) >> 57U;  // Fibonacci hashing: 7 bits
    }

    std::array<Entry, kPlaces> entries_{};
    Cost other_;
};

}  // namespace foreshard
