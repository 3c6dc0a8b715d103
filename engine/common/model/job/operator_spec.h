#pragma once
// Which operator a stream runs. `aggregate` keeps count, sum, min and max per key; `work` does the
// same and uses up a cost per record (of its type and size, or its value), for drills, demos and
// benches. Either can be told to misbehave on the records of a key, to try out what then happens.
#include "engine/common/base/result.h"
#include "engine/common/base/time.h"
#include "engine/common/model/rows/record.h"

#include <string>
#include <vector>

namespace foreshard {

enum class PoisonKind : std::uint8_t {
    kThrow = 0,  // throws an exception
    kCrash = 1,  // ends the process (SIGSEGV)
    kHang = 2,   // never comes back
    kFlaky = 3,  // throws on the first two tries
};

// Drill: the operator misbehaves on every record of `key`.
struct PoisonDrill {
    PoisonKind kind = PoisonKind::kThrow;
    Bytes key;
};

struct OperatorSpec {
    std::string name = "aggregate";
    bool work = false;
    double workScale = 1.0;    // times the standard cost of a record
    bool workBusy = false;     // true: burn processor time; false: wait, as for a call to elsewhere
    bool workByValue = false;  // a record costs its value in microseconds, times the scale
    bool largeState = false;   // saving and loading a shard takes as long as if it had a large one
    std::vector<PoisonDrill> poison;

    // Time that the operator uses up for one record; zero for `aggregate`.
    Nanos declaredCost(const RecordView& record) const;
    // Time that a checkpoint of so many keys takes its node, and a shard takes to be loaded, beside
    // what they really take; zero unless the state is to seem large.
    Nanos declaredPacking(std::size_t keys) const;
    Nanos declaredLoading() const;
};

// "aggregate", "work", "work?scale=2&mode=busy&state=large", "aggregate?poison=throw:KEY" (or
// crash, hang, flaky; as often as wanted). kInvalid names what is wrong.
Result<OperatorSpec> parseOperator(const std::string& text);

}  // namespace foreshard
