#include "engine/query/pipeline/operators/stage_operator.h"

#include "engine/common/base/overloaded.h"
#include "engine/query/pipeline/function_stage.h"
#include "engine/query/pipeline/operators/operator_kinds.h"
#include "engine/query/pipeline/star_join.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

class PassThrough final : public StageOperator {
public:
    explicit PassThrough(bool keepsStreamTimes = false) : keepsStreamTimes_(keepsStreamTimes) {}

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 1);
        RowBatch& rows = sides.front();
        if (!keepsStreamTimes_) rows.watermarks.clear();
        if (work.out.size() == 0)
            std::swap(work.out, rows);
        else
            work.out.append(rows, allRows(rows.size()));
    }

private:
    bool keepsStreamTimes_;
};

// Precedes a step that repeats each row for its windows.
class PassInPortions final : public StageOperator {
public:
    explicit PassInPortions(std::int64_t copies) : copies_(static_cast<std::size_t>(copies)) {}

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 1);
        RowBatch& rows = sides.front();
        rows.watermarks.clear();
        std::uint32_t taken = 0;
        for (; taken < rows.size() && !work.budget.isSpent(); ++taken) {
            std::size_t bytes = sizeof(std::int64_t) * (rows.columns.size() + 3);
            for (const Column& column : rows.columns)
                bytes += column.type.isText() ? column.texts[taken].size() : 0;
            work.budget.bytes += copies_ * bytes;
        }
        work.out.append(rows, allRows(taken));
        while (taken < rows.size())
            work.budget.deferred.push_back({0, taken++});
    }

private:
    std::size_t copies_;
};

const WindowStep* leadingWindowStep(const Stage& stage)
{
    const bool passes = stage.isRevised && std::holds_alternative<PassOperator>(stage.operation);
    return passes && !stage.steps.empty() ? std::get_if<WindowStep>(stage.steps.data()) : nullptr;
}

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

bool rewritesRows(const Stage& stage)
{
    constexpr std::uint64_t kShortRankingMax = 10;
    if (!stage.isRevised) return false;
    if (const auto* const top = std::get_if<TopOperator>(&stage.operation))
        return !top->perWindow && top->emitsRank && top->limit > kShortRankingMax;
    return stage.retracts && std::holds_alternative<OverOperator>(stage.operation);
}

bool defersRows(const Stage& stage)
{
    const auto* const join = std::get_if<JoinOperator>(&stage.operation);
    return leadingWindowStep(stage) != nullptr || rewritesRows(stage)
           || starJoinOf(stage) != nullptr
           || (stage.isRevised && join != nullptr && (!join->isTemporal || join->corrects));
}

bool storesItsRows(const Stage& stage)
{
    if (!stage.retracts || stage.ttlMs != 0) return false;
    if (const auto* const upsert = std::get_if<UpsertOperator>(&stage.operation))
        return !upsert->emitsVersions;
    if (const auto* const top = std::get_if<TopOperator>(&stage.operation)) return !top->perWindow;
    return viewsItsState(stage) || std::holds_alternative<OverOperator>(stage.operation);
}

bool viewsItsState(const Stage& stage)
{
    const auto* const group = std::get_if<GroupOperator>(&stage.operation);
    return stage.isRevised && stage.retracts && stage.ttlMs == 0 && group != nullptr
           && !group->window && !group->partial;
}

MadeOperator makeStageOperator(const Stage& stage)
{
    if (const WindowStep* const step = leadingWindowStep(stage))
        return std::unique_ptr<StageOperator>(
            std::make_unique<PassInPortions>(step->window.overlap()));
    if (isFunctionStage(stage))
        return std::unique_ptr<StageOperator>(std::make_unique<PassThrough>(true));
    MadeOperator made = std::visit(
        Overloaded{
            [](const PassOperator& /*pass*/) { return makeStateless<PassThrough>(); },
            [](const WatermarkOperator& /*stamp*/) { return makeStateless<WatermarkStamp>(); },
            [&](const ClockOperator& clock) { return makeClockOperator(stage, clock); },
            [&](const RecallOperator& /*recall*/) { return makeRecallOperator(stage); },
            [&](const GroupOperator& group) { return makeGroupOperator(stage, group); },
            [&](const JoinOperator& join) { return makeJoinOperator(stage, join); },
            [&](const StarJoinOperator& star) { return makeStarJoin(stage, star); },
            [&](const TopOperator& top) { return makeTopOperator(stage, top); },
            [&](const OverOperator& over) { return makeOverOperator(stage, over); },
            [&](const UpsertOperator& upsert) { return makeUpsertOperator(stage, upsert); }},
        stage.operation);
    if (!made.ok() || stage.ttlMs == 0) return made;
    return expiringIdleKeys(stage, std::move(made).value());
}

}  // namespace foreshard::sql
