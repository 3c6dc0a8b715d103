#include "engine/query/pipeline/function_stage.h"

#include "engine/common/base/check.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql {

// The only other revised stage without an operator begins with a window step.
bool isFunctionStage(const Stage& stage)
{
    return stage.isRevised && std::holds_alternative<PassOperator>(stage.operation) && !stage.output
           && !stage.steps.empty() && !std::holds_alternative<WindowStep>(stage.steps.front());
}

bool dependsOnRowOrder(const Aggregation& call)
{
    return call.collects || call.function == "first_value" || call.function == "last_value";
}

FunctionReader readerOfFunctions(const Plan& plan, std::size_t index)
{
    const auto reads = [index](const StageInput& one) {
        return !one.fromSource && one.from == index;
    };
    const auto reader = std::ranges::find_if(
        plan.stages, [&reads](const Stage& one) { return std::ranges::any_of(one.inputs, reads); });
    FS_CHECK(reader != plan.stages.end());
    return {*reader, *std::ranges::find_if(reader->inputs, reads)};
}

Plan withoutFunctionStages(Plan plan)
{
    const std::vector<Stage> all = std::exchange(plan.stages, {});
    std::vector<std::size_t> places;
    for (Stage stage : all) {
        places.push_back(plan.stages.size());
        if (isFunctionStage(stage)) continue;
        for (StageInput& input : stage.inputs) {
            if (!input.fromSource && isFunctionStage(all[input.from])) {
                const Stage& calls = all[input.from];
                const StageInput& first = calls.inputs.front();
                input.steps.insert(input.steps.begin(), calls.steps.begin(), calls.steps.end());
                input.steps.insert(input.steps.begin(), first.steps.begin(), first.steps.end());
                input.fromSource = first.fromSource;
                input.from = first.from;
                input.isPortioned = first.isPortioned;
            }
            if (!input.fromSource) input.from = places[input.from];
        }
        plan.stages.push_back(std::move(stage));
    }
    return plan;
}

}  // namespace foreshard::sql
