#include "engine/job/archive/view_health.h"

#include "engine/dataflow/edge/stages/stage_progress.h"
#include "engine/job/archive/archive.h"
#include "engine/query/pipeline/failure_paths.h"
#include "engine/query/pipeline/plan_codec.h"

namespace foreshard {

Status countToleratedRows(const CompiledJob& job, const JobResult& view, const Archive& archive,
                          const CompiledJob::StateOfStage& stateOf, sql::OutputHealth& health)
{
    if (health.isInError() || !archive.lastFrame()) return {};
    FS_TRY(const sql::Plan plan, sql::decodePlan(job.description().storedPlan));
    FS_TRY(const Frame last, archive.read(*archive.lastFrame()));
    FS_TRY(const StageProgress progress,
           decodeProgress(last.header.sourceAfter.stageProgress, plan.stages.size()));
    const std::size_t own = view.stage - 1;
    std::vector<StageFigures> figures(plan.stages.size());
    for (const std::size_t i : sql::upstreamOf(plan, own).stages) {
        figures[i].valueErrors = progress.stages[i].valueErrors;
        if (i == own || !sql::mayTolerateOnNode(plan, plan.stages[i])) continue;
        FS_TRY(const auto state, stateOf(static_cast<std::uint32_t>(i + 1)));
        figures[i].valueErrors += state->finalRows().stageCounts().valueErrors;
    }
    std::vector<std::uint64_t> rejected;
    std::ranges::transform(progress.tables, std::back_inserter(rejected), &TableCounts::rejected);
    health.skippedRows += sql::toleratedRows(plan, own, figures, rejected);
    return {};
}

Status checkHealth(const ResultTable& table)
{
    if (!table.health().isInError()) return {};
    return sql::errorOfOutput("view " + table.view().name, table.health());
}

}  // namespace foreshard
