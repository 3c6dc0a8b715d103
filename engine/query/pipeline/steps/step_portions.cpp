#include "engine/query/pipeline/steps/step_portions.h"

#include <algorithm>
#include <numeric>

namespace foreshard::sql {

StepPortions::StepPortions(const StepChain& chain, RowBatch rows, std::uint32_t addedMax,
                           ValueContext& totals)
    : chain_(chain), addedMax_(addedMax), totals_(totals)
{
    levels_.push_back({std::move(rows)});
}

bool StepPortions::hasMore() const
{
    return std::ranges::any_of(levels_, [](const Level& level) { return level.left > 0; });
}

Result<RowBatch> StepPortions::next(std::int64_t arrivalMs)
{
    FS_CHECK(hasMore());
    while (levels_.back().left == 0)
        levels_.pop_back();
    while (levels_.size() <= chain_.steps_.size())
        FS_TRY_STATUS(runSlice(arrivalMs));
    levels_.back().left = 0;
    return std::move(levels_.back().rows);
}

Status StepPortions::runSlice(std::int64_t arrivalMs)
{
    Level& level = levels_.back();
    const std::size_t count = std::min(level.left, level.sliceRows);
    const bool isWhole = count == level.rows.size();
    std::vector<std::uint32_t> slice(isWhole ? 0 : count);
    std::iota(slice.begin(), slice.end(),
              static_cast<std::uint32_t>(level.rows.size() - level.left));
    RowBatch rows = isWhole ? std::move(level.rows) : level.rows.select(slice);
    ValueContext values{.errors = totals_.errors,
                        .rowsMax = count > 1 ? count + addedMax_ : SIZE_MAX,
                        .tracking = totals_.tracking};
    FS_TRY_STATUS(chain_.steps_[levels_.size() - 1](rows, values, arrivalMs));
    if (values.hasTooManyRows) {
        if (isWhole) level.rows = std::move(rows);
        level.sliceRows = (count + 3) / 4;
        return {};
    }
    totals_.errors = values.errors;
    totals_.tolerated.add(values.tolerated);
    std::ranges::move(values.failures, std::back_inserter(totals_.failures));
    totals_.addedRows += values.addedRows;
    level.left -= count;
    if (2 * values.addedRows < addedMax_) level.sliceRows = 2 * count;
    levels_.push_back({std::move(rows), std::move(values)});
    return {};
}

}  // namespace foreshard::sql
