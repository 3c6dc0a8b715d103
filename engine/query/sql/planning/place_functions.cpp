#include "engine/query/sql/planning/place_functions.h"

#include "engine/query/pipeline/function_stage.h"
#include "engine/query/pipeline/operators/operator_kinds.h"
#include "engine/query/sql/explain.h"
#include "engine/query/sql/planning/branch.h"

namespace foreshard::sql::planner {
namespace {

// Nothing, unless the step is a filter or a projection.
std::optional<std::span<Scalar>> expressionsOfStep(Step& step)
{
    if (auto* const filter = std::get_if<FilterStep>(&step))
        return std::span(&filter->condition, 1);
    if (auto* const project = std::get_if<ProjectStep>(&step)) return std::span(project->columns);
    return std::nullopt;
}

// Removes the final filters and projections, from their first call on, and returns them.
std::vector<Step> takeCallingSteps(std::vector<Step>& steps)
{
    auto first = steps.end();
    for (auto step = steps.end(); step != steps.begin();) {
        const auto values = expressionsOfStep(*--step);
        if (!values) break;
        if (std::ranges::any_of(*values, callsLua)) first = step;
    }
    std::vector<Step> taken(first, steps.end());
    steps.erase(first, steps.end());
    return taken;
}

void gatherColumns(Scalar& value, Scalars& row)
{
    if (isColumn(value)) value = Scalar::column(placeIn(row, value), value.type);
    for (Scalar& argument : value.arguments)
        gatherColumns(argument, row);
}

// The input keeps only the columns that the stage's steps use.
void dropUnusedColumns(Stage& stage)
{
    const auto project = std::ranges::find_if(
        stage.steps, [](const Step& step) { return std::holds_alternative<ProjectStep>(step); });
    if (project == stage.steps.end()) return;
    Scalars row;
    for (Step& step : std::span(stage.steps.begin(), project + 1)) {
        const std::span<Scalar> values = expressionsOfStep(step).value_or(std::span<Scalar>());
        for (Scalar& value : values)
            gatherColumns(value, row);
    }
    stage.inputs.front().steps.emplace_back(ProjectStep{std::move(row)});
}

// The columns of `key` that the steps only copy, by their positions before the steps.
ColumnList copiedKeyColumns(ColumnList key, const std::vector<Step>& steps)
{
    for (auto step = steps.rbegin(); step != steps.rend(); ++step) {
        const auto* const project = std::get_if<ProjectStep>(&*step);
        if (project == nullptr) continue;
        std::erase_if(key, [project](std::size_t i) { return !isColumn(project->columns[i]); });
        for (std::size_t& column : key)
            column = idOf(project->columns[column]);
    }
    return key;
}

bool ignoresRowOrder(const Plan& plan, const Stage& stage)
{
    if (std::holds_alternative<PassOperator>(stage.operation))
        return stage.output && plan.outputs[*stage.output].primaryKey.empty();
    const auto* const group = std::get_if<GroupOperator>(&stage.operation);
    if (group == nullptr || std::ranges::any_of(group->calls, dependsOnRowOrder)) return false;
    // Any other window operator closes a key's windows at the stream time of its next row.
    return !group->window || hasOneEntryPerWindow(stage, *group);
}

// A stage merges the rows of several sources in their order, and judges lateness by all of them.
bool mayArriveLater(const Plan& plan, const Stage& reader, const StageInput& input)
{
    if (input.clock != Clock::kEvent || (input.fromSource && input.retracts)) return false;
    if (std::ranges::count(reader.inputs, false, &StageInput::isSeed) == 1) return true;
    return !input.timeColumn
           && (ignoresRowOrder(plan, reader)
               || std::holds_alternative<JoinOperator>(reader.operation));
}

std::optional<Stage> functionStageFor(const Plan& plan, const Stage& reader,
                                      const StageInput& input)
{
    Stage stage{{}, {}, {input}, PassOperator{}, {}, {}, input.columns, input.retracts};
    stage.isRevised = true;
    StageInput& own = stage.inputs.front();
    stage.steps = takeCallingSteps(own.steps);
    if (stage.steps.empty() || !mayArriveLater(plan, reader, input)) return std::nullopt;
    dropUnusedColumns(stage);
    own.columns = own.fromSource ? plan.sources[own.from].columns : plan.stages[own.from].columns;
    for (const Step& step : own.steps)
        own.columns = fieldsAfter(step, own.columns);
    stage.emitted = own.columns;
    own.timeColumn.reset();
    own.delayMs = own.side = 0;
    own.key.clear();
    if (ignoresRowOrder(plan, reader)) return stage;
    // The rows of one key of the reader pass one shard, and stay in order.
    own.key = copiedKeyColumns(input.key, stage.steps);
    if (own.key.empty()) return std::nullopt;
    return stage;
}

// If a cluster adds a sender for every side.
std::size_t stagesWithShuffles(const Plan& plan)
{
    std::size_t count = 0;
    for (const Stage& stage : plan.stages)
        count += std::holds_alternative<JoinOperator>(stage.operation) ? 3U : 2U;
    return count;
}

}  // namespace

void placeFunctions(Plan& plan)
{
    std::size_t count = stagesWithShuffles(plan);
    std::vector<std::size_t> places;
    for (Stage& stage : std::exchange(plan.stages, {})) {
        for (StageInput& input : stage.inputs) {
            if (!input.fromSource) input.from = places[input.from];
            std::optional<Stage> calls = functionStageFor(plan, stage, input);
            if (!calls || ++count > Plan::kStagesMax) continue;
            input.fromSource = input.isPortioned = false;
            input.from = plan.stages.size();
            input.steps.clear();
            plan.stages.push_back(std::move(*calls));
        }
        places.push_back(plan.stages.size());
        plan.stages.push_back(std::move(stage));
    }
    nameStages(plan);
}

}  // namespace foreshard::sql::planner
