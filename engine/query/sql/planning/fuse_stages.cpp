#include "engine/query/sql/planning/fuse_stages.h"

#include "engine/query/pipeline/change_rows.h"
#include "engine/query/sql/planning/branch.h"

namespace foreshard::sql::planner {
namespace {

std::vector<StageInput*> consumersOf(Plan& plan, std::size_t producer)
{
    std::vector<StageInput*> consumers;
    for (Stage& stage : plan.stages)
        for (StageInput& input : stage.inputs)
            if (!input.fromSource && input.from == producer) consumers.push_back(&input);
    return consumers;
}

// Steps that repeat rows stay at the edge, so that fewer rows travel.
bool beginAlike(const std::vector<StageInput*>& consumers)
{
    for (const StageInput* const input : consumers) {
        if (input->steps.empty()) return false;
        const Step& first = consumers[0]->steps[0];
        if (input->steps[0].index() != first.index()) return false;
        const auto* const filter = std::get_if<FilterStep>(input->steps.data());
        const auto* const project = std::get_if<ProjectStep>(input->steps.data());
        if (filter != nullptr
                ? filter->condition != std::get<FilterStep>(first).condition
                : project == nullptr || project->columns != std::get<ProjectStep>(first).columns)
            return false;
    }
    return !consumers.empty();
}

bool handOverOutput(Plan& plan, const Stage& pass)
{
    const StageInput& input = pass.inputs[0];
    if (pass.inputs.size() > 1 || input.fromSource || consumersOf(plan, input.from).size() > 1)
        return false;
    if (input.isPortioned) return false;  // a node runs its steps on a whole frame
    for (const Step& step : input.steps)
        if (std::holds_alternative<ArrivalStep>(step)) return false;
    Stage& producer = plan.stages[input.from];
    if (changeTableOf(producer) != nullptr) return false;  // its faults must reach the edge
    producer.steps.insert(producer.steps.end(), input.steps.begin(), input.steps.end());
    producer.columns = pass.columns;
    producer.output = pass.output;
    return true;
}

}  // namespace

void fuseStages(Plan& plan)
{
    FS_CHECK(plan.outputs.size() <= plan.stages.size());
    for (auto pass = plan.stages.end() - std::ssize(plan.outputs); pass != plan.stages.end();)
        pass = handOverOutput(plan, *pass) ? plan.stages.erase(pass) : pass + 1;
    for (std::size_t i = 0; i < plan.stages.size(); ++i) {
        Stage& stage = plan.stages[i];
        const std::vector<StageInput*> consumers = consumersOf(plan, i);
        while (changeTableOf(stage) == nullptr && beginAlike(consumers)) {
            const StageInput& first = *consumers[0];
            stage.steps.push_back(first.steps[0]);
            stage.columns = first.steps.size() == 1 ? first.columns
                                                    : fieldsAfter(first.steps[0], stage.columns);
            for (StageInput* const input : consumers)
                input->steps.erase(input->steps.begin());
        }
    }
}

}  // namespace foreshard::sql::planner
