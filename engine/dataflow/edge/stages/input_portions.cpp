#include "engine/dataflow/edge/stages/input_portions.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

// A partition log rebuilds frames from their records, so this number is part of the format.
constexpr std::uint32_t kPortionAddedRowsMax = 65'536;

sql::RowBatch takeUpToOrigin(sql::RowBatch& rows, std::uint64_t last)
{
    if (rows.origins.empty() || rows.origins.back() <= last) return std::exchange(rows, {});
    const auto count = static_cast<std::size_t>(std::ranges::upper_bound(rows.origins, last)
                                                - rows.origins.begin());
    const std::vector<std::uint32_t> all = sql::allRows(rows.size());
    sql::RowBatch taken = rows.select(sql::RowList(all).first(count));
    rows = rows.select(sql::RowList(all).subspan(count));
    return taken;
}

}  // namespace

InputPortions::InputPortions(const sql::Stage& stage, bool inStreamOrder, bool tracksFailures)
    : stage_(stage), inStreamOrder_(inStreamOrder)
{
    if (!tracksFailures) return;
    totals_.tracking = std::ranges::any_of(stage.inputs, &sql::StageInput::retracts)
                           ? sql::FailureTracking::kAllRows
                           : sql::FailureTracking::kFirstRows;
}

void InputPortions::add(std::size_t input, const sql::StepChain& steps, sql::RowBatch rows)
{
    const std::uint32_t addedMax =
        stage_.inputs[input].isPortioned ? kPortionAddedRowsMax : UINT32_MAX;
    inputs_.push_back({input, {steps, std::move(rows), addedMax, totals_}});
}

bool InputPortions::hasMore() const
{
    return std::ranges::any_of(inputs_, [](const Input& input) {
        return !input.ready.origins.empty() || input.steps.hasMore();
    });
}

Result<std::vector<sql::RowBatch>> InputPortions::next(std::int64_t arrivalMs)
{
    std::uint64_t last = UINT64_MAX;
    for (Input& input : inputs_) {
        while (input.ready.origins.empty() && input.steps.hasMore()) {
            FS_TRY(input.ready, input.steps.next(arrivalMs));
        }
        if (inStreamOrder_ && input.steps.hasMore())
            last = std::min(last, input.ready.origins.back());
    }
    std::vector<sql::RowBatch> batches(stage_.inputs.size());
    for (Input& input : inputs_)
        batches[input.index] = takeUpToOrigin(input.ready, last);
    return batches;
}

}  // namespace foreshard
