#pragma once
// What evaluating expressions and aggregates needs besides the rows.
#include "engine/common/base/byte_arena.h"
#include "engine/common/model/rows/text_column.h"
#include "engine/query/pipeline/failure.h"

#include <string>

namespace foreshard::sql {

// A value that cannot be computed (overflow, a failed cast, division by zero) is NULL, and counted.
struct ValueErrors {
    std::uint64_t count = 0;
    std::string first = {};
    SqlState state = {};  // of the first

    void add(std::string_view what, SqlState condition = {})
    {
        if (count++ != 0) return;
        first = what;
        state = condition;
    }
    void add(const ValueErrors& more)
    {
        if (count == 0)
            *this = more;
        else
            count += more.count;
    }
};

// A failure for errors whose rows are unknown. No retraction ends it.
inline Failure failureOf(const ValueErrors& errors)
{
    Failure failure = failureOf(errors.first, errors.state);
    failure.rows = errors.count;
    return failure;
}

// For which value errors a Failure names the row.
enum class FailureTracking : std::uint8_t {
    kOff,
    kFirstRows,  // of each batch; the last one also stands for the others
    kAllRows     // because a retraction must find the failure of its row
};

// Lives as long as the batches that were computed with it.
struct ValueContext {
    ByteArena texts = {};
    ValueErrors errors = {};
    std::uint64_t addedRows = 0;  // further copies of rows that steps have made
    // A step that would make more rows sets `hasTooManyRows`, and leaves its batch unchanged.
    std::size_t rowsMax = SIZE_MAX;
    bool hasTooManyRows = false;
    ValueErrors tolerated = {};  // these are never failures, such as those of try_cast()
    FailureTracking tracking = FailureTracking::kOff;
    Failures failures = {};  // they replace `errors`; see steps/failed_rows.h
    // The positions of the aggregates that were out of range, in the columns that got them.
    std::vector<std::uint32_t> failedResults = {};

    // The values that are NULL without a failure.
    ValueErrors replacedValues() const
    {
        ValueErrors all = errors;
        all.add(tolerated);
        return all;
    }
    bool admitsRows(std::size_t count)
    {
        if (count > rowsMax) hasTooManyRows = true;
        return !hasTooManyRows;
    }

    // Unlike ByteArena::store(), this keeps an empty text apart from NULL.
    BytesView keep(BytesView text) { return text.empty() ? kZeroLengthText : texts.store(text); }
};

}  // namespace foreshard::sql
