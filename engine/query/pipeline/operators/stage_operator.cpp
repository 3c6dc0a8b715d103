#include "engine/query/pipeline/operators/stage_operator.h"

#include "engine/common/base/overloaded.h"
#include "engine/query/pipeline/operators/operator_kinds.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

class PassThrough final : public StageOperator {
public:
    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 1);
        RowBatch& rows = sides.front();
        rows.watermarks.clear();
        if (work.out.size() == 0)
            std::swap(work.out, rows);
        else
            work.out.append(rows, allRows(rows.size()));
    }
};

class WatermarkStamp final : public StageOperator {
public:
    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 1);
        RowBatch& rows = sides.front();
        Column stamps{work.out.columns.back().type};
        for (std::size_t row = 0; row < rows.size(); ++row) {
            const std::int64_t ms = work.watermarkAt(rows, row) - 1;
            stamps.cells.push_back(isEventTime(ms) ? ms : kNullCell);
        }
        rows.columns.push_back(std::move(stamps));
        PassThrough().apply(sides, work);
    }
};

template <class Stateless>
MadeOperator makeStateless()
{
    return std::unique_ptr<StageOperator>(std::make_unique<Stateless>());
}

}  // namespace

StageInput unitedInput(const Stage& stage)
{
    FS_CHECK(!stage.inputs.empty());
    StageInput input = stage.inputs.front();
    input.retracts = std::ranges::any_of(stage.inputs, &StageInput::retracts);
    return input;
}

MadeOperator makeStageOperator(const Stage& stage)
{
    MadeOperator made = std::visit(
        Overloaded{
            [](const PassOperator& /*pass*/) { return makeStateless<PassThrough>(); },
            [](const WatermarkOperator& /*stamp*/) { return makeStateless<WatermarkStamp>(); },
            [&](const ClockOperator& clock) { return makeClockOperator(stage, clock); },
            [&](const RecallOperator& /*recall*/) { return makeRecallOperator(stage); },
            [&](const GroupOperator& group) { return makeGroupOperator(stage, group); },
            [&](const JoinOperator& join) { return makeJoinOperator(stage, join); },
            [&](const TopOperator& top) { return makeTopOperator(stage, top); },
            [&](const OverOperator& over) { return makeOverOperator(stage, over); },
            [&](const UpsertOperator& upsert) { return makeUpsertOperator(stage, upsert); }},
        stage.operation);
    if (!made.ok() || stage.ttlMs == 0) return made;
    return expiringIdleKeys(stage, std::move(made).value());
}

}  // namespace foreshard::sql
