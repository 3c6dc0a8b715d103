#include "engine/query/pipeline/stage/compiled_plan.h"

#include "engine/query/pipeline/operators/top_candidates.h"
#include "engine/query/pipeline/stage_snapshots.h"

namespace foreshard::sql {

Result<std::unique_ptr<CompiledPlan>> CompiledPlan::make(Plan plan, std::size_t frameOutputBytes)
{
    auto pipeline = std::make_unique<CompiledPlan>();
    pipeline->plan_ = std::move(plan);
    for (const Stage& stage : pipeline->plan_.stages) {
        const Output* const output =
            stage.output ? &pipeline->plan_.outputs.at(*stage.output) : nullptr;
        pipeline->stages_.push_back(
            std::make_unique<CompiledStage>(stage, output, frameOutputBytes));
        if (pipeline->plan_.failsOnErrors()) pipeline->stages_.back()->trackFailures();
        const Stage* const consumer = soleConsumer(pipeline->plan_, pipeline->stages_.size() - 1);
        FS_TRY_STATUS(pipeline->stages_.back()
                          ->compile(consumer, accountsForRows(pipeline->plan_))
                          .during("prepare stage " + stage.name));
    }
    return pipeline;
}

}  // namespace foreshard::sql
