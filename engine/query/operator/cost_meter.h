#pragma once
// CostMeter finds out what records cost the operator, from what whole frames take: a clock around
// every record would cost more than most records. A least-squares fit over the recent frames, whose
// records are counted by class (record_cost.h), gives each class its part. Pure.
#include "engine/common/base/time.h"
#include "engine/common/model/rows/record.h"
#include "engine/common/model/rows/record_cost.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace foreshard {

class CostMeter {
public:
    // Of a frame, or of another try of it.
    void begin();
    void add(RecordClass recordClass, std::uint32_t records);
    // The frame's records are applied and have taken `cost`.
    void end(Nanos cost);

    // By class; never below zero, and together what was measured. Each call weighs what was seen
    // before it less, by a twentieth, once a thousand frames were. Empty before the first
    // record.
    std::vector<RecordCost> costs();

private:
    static constexpr std::size_t kClasses = kRecordClassesMax;
    static constexpr std::size_t kPlaces = 2 * kClasses;
    using Sums = std::array<double, kClasses>;

    std::size_t indexOf(RecordClass recordClass);
    Sums fit() const;
    void forget();
    void dropRare();

    // Index 0 is for all that found no place.
    std::array<RecordClass, kClasses> classes_{};
    std::size_t known_ = 1;
    std::array<std::uint8_t, kPlaces> places_{};  // open addressing: index of a class, 0 is free
    RecordClass lastClass_ = kOtherRecords;
    std::size_t lastIndex_ = 0;

    // This frame.
    std::array<std::uint32_t, kClasses> counts_{};
    std::vector<std::uint8_t> present_;  // indexes with a count
    std::uint32_t records_ = 0;

    // Over the frames, with n its records, x[i] its records of class i and y its cost:
    std::array<Sums, kClasses> products_{};  // x[i] x[j] / n
    Sums seen_{};                            // x[i]
    Sums costs_{};                           // x[i] y / n
    double allSeen_ = 0;                     // n
    double allCost_ = 0;                     // y
    double frames_ = 0;                      // 1
};

}  // namespace foreshard
