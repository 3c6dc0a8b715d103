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

MadeOperator makePassOperator()
{
    return std::unique_ptr<StageOperator>(std::make_unique<PassThrough>());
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
    return std::visit(
        Overloaded{[](const PassOperator& /*pass*/) { return makePassOperator(); },
                   [&](const GroupOperator& group) { return makeGroupOperator(stage, group); },
                   [&](const JoinOperator& join) { return makeJoinOperator(stage, join); },
                   [&](const TopOperator& top) { return makeTopOperator(stage, top); },
                   [&](const OverOperator& over) { return makeOverOperator(stage, over); },
                   [&](const UpsertOperator& upsert) { return makeUpsertOperator(stage, upsert); }},
        stage.operation);
}

}  // namespace foreshard::sql
