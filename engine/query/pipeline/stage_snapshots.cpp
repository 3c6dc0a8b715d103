#include "engine/query/pipeline/stage_snapshots.h"

#include "engine/query/pipeline/star_join.h"

#include <algorithm>

namespace foreshard::sql {

bool accountsForRows(const Plan& plan)
{
    return std::ranges::any_of(plan.stages, &Stage::isRevised)
           || std::ranges::any_of(plan.outputs, &Output::isConsistent);
}

bool holdsRowsByTime(const Stage& stage)
{
    const auto* const group = std::get_if<GroupOperator>(&stage.operation);
    if (group != nullptr) return group->window && !group->partial;
    const auto* const join = std::get_if<JoinOperator>(&stage.operation);
    if (join != nullptr)
        return (join->isTemporal && !join->corrects)
               || (join->lowerMs && join->upperMs && join->kind != JoinKind::kInner);
    return stage.inputs.front().timeColumn
           && (std::holds_alternative<TopOperator>(stage.operation)
               || std::holds_alternative<OverOperator>(stage.operation));
}

std::vector<TableSnapshot> tableSnapshots(const Plan& plan)
{
    std::vector<TableSnapshot> all;
    for (const SourceTable& source : plan.sources) {
        TableSnapshot& table = all.emplace_back();
        table.name = source.name;
        if (source.timeColumn) table.timeColumn = source.columns.at(*source.timeColumn).name;
    }
    // The start of a window lags further than the table's own time, so that comes last.
    for (const bool isOwnTime : {false, true}) {
        for (const Stage& stage : plan.stages) {
            for (const StageInput& input : stage.inputs) {
                if (!input.fromSource || !input.timeColumn || input.clock != Clock::kEvent)
                    continue;
                TableSnapshot& table = all.at(input.from);
                if (isOwnTime == (input.columns.at(*input.timeColumn).name == table.timeColumn))
                    table.delayMs = std::max<std::int64_t>(0, input.delayMs);
            }
        }
    }
    return all;
}

std::vector<StageSnapshot> stageSnapshots(const Plan& plan)
{
    std::vector<StageSnapshot> all;
    for (const Stage& stage : plan.stages) {
        StageSnapshot& shown = all.emplace_back();
        shown.number = static_cast<std::uint32_t>(all.size());
        shown.name = stage.name;
        shown.summary = stage.summary;
        shown.joins = isJoinStage(stage);
        shown.holdsOutput = holdsRowsByTime(stage);
        shown.countsWaiting = accountsForRows(plan);
        for (const StageInput& input : stage.inputs) {
            if (input.isSeed) continue;
            const StageInputSnapshot from{
                input.fromSource ? plan.sources.at(input.from).name
                                 : plan.stages.at(input.from).name,
                input.fromSource ? 0 : static_cast<std::uint32_t>(input.from + 1)};
            if (std::ranges::count(shown.inputs, from) == 0) shown.inputs.push_back(from);
            shown.timed = shown.timed || input.timeColumn.has_value();
        }
        if (!stage.output) continue;
        shown.output = plan.outputs.at(*stage.output).name;
        shown.materialized = plan.outputs.at(*stage.output).materialized;
    }
    return all;
}

}  // namespace foreshard::sql
