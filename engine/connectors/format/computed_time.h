#pragma once
// ComputedTime gives the event times of a SQL table whose time is not simply one of its fields. The
// parsers need it because sources are merged by time. For any number of threads.
#include "engine/common/base/result.h"
#include "engine/common/model/rows/record.h"
#include "engine/common/model/rows/text_column.h"

#include <memory>
#include <span>

namespace foreshard {

class ComputedTime {
public:
    virtual ~ComputedTime() = default;
    // SQL is above the formats, so query/pipeline/steps/computed_times.cpp defines this.
    // REQUIRES: TableFields::computesTime.
    static Result<std::shared_ptr<const ComputedTime>> of(const StreamSchema& schema,
                                                          std::size_t source);

    // The positions among TableFields::names that the time depends on.
    virtual const std::vector<std::size_t>& fields() const = 0;
    // False: a record without a time is kept, as a deletion in a changelog must be.
    virtual bool isRequired() const = 0;
    // Takes a column for each of fields(). kNoTime: the row has no time.
    virtual std::vector<std::int64_t> timesOf(std::span<const TextColumn> texts) const = 0;
};

}  // namespace foreshard
