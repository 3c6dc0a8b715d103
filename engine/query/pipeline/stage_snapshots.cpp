#include "engine/query/pipeline/stage_snapshots.h"

#include <algorithm>

namespace foreshard::sql {

std::vector<StageSnapshot> stageSnapshots(const Plan& plan)
{
    std::vector<StageSnapshot> all;
    for (const Stage& stage : plan.stages) {
        StageSnapshot& shown = all.emplace_back();
        shown.number = static_cast<std::uint32_t>(all.size());
        shown.name = stage.name;
        shown.summary = stage.summary;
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
