#pragma once
// EventCounter counts records by the minute of their event time. Streams are mostly ordered, so it
// searches for the ends of minutes instead of reading every row; disordered or sparse blocks are
// sampled, except at the start, where a sample could miss most of a small input.
// Pure and bounded.
#include "engine/common/model/rows/record_columns.h"
#include "engine/common/model/scaling/offered_load.h"

#include <array>
#include <map>

namespace foreshard {

class EventCounter {
public:
    // `dataRecords`: the rows that are neither filtered nor rejected.
    void add(const RecordColumns& rows, std::uint64_t dataRecords);
    // The newest six weeks, without the incomplete first and last minutes. Resets the counter.
    EventCounts take();

private:
    static constexpr Minute kHour = 60;

    std::map<Minute, std::array<float, kHour>> hours_;
    std::uint64_t rows_ = 0;
};

}  // namespace foreshard
