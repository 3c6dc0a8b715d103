#pragma once
// StepPortions runs a StepChain depth first, so that the rows which its steps multiply are never
// all in memory. The portions depend only on the rows.
#include "engine/query/pipeline/steps/step_chain.h"

#include <deque>

namespace foreshard::sql {

class StepPortions {
public:
    // A step adds at most `addedMax` rows to a portion, unless they all come from one row. Value
    // errors, failures and added rows go to `totals`. The chain and `totals` are borrowed.
    StepPortions(const StepChain& chain, RowBatch rows, std::uint32_t addedMax,
                 ValueContext& totals);

    bool hasMore() const;
    // The next rows that StepChain::run() would give. Their texts live until the next call.
    // REQUIRES: hasMore().
    Result<RowBatch> next(std::int64_t arrivalMs);

private:
    // The input of the step with the same index.
    struct Level {
        RowBatch rows;
        ValueContext values = {};
        std::size_t left = rows.size();
        std::size_t sliceRows = rows.size();
    };

    // Runs the deepest level's step on a slice, and adds a level unless the slice was too large.
    Status runSlice(std::int64_t arrivalMs);

    const StepChain& chain_;
    std::size_t addedMax_;
    ValueContext& totals_;
    std::deque<Level> levels_;
};

}  // namespace foreshard::sql
