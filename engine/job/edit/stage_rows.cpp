#include "engine/job/edit/stage_rows.h"

#include "engine/job/archive/table_builder.h"
#include "engine/query/pipeline/stage/compiled_stage.h"

namespace foreshard::sql {

bool holdsItsRows(const Plan& plan, const Stage& stage)
{
    if (stage.ttlMs != 0) return false;
    if (stage.output) return plan.outputs[*stage.output].materialized;
    const auto* const upsert = std::get_if<UpsertOperator>(&stage.operation);
    return viewsItsState(stage) || (upsert != nullptr && !upsert->emitsVersions && stage.retracts);
}

Status readStageRows(const Plan& plan, const Stage& stage, const SavedPartition& saved,
                     KeyedState& state, const std::function<Status(const RowBatch&)>& take)
{
    Status status;
    const auto pass = [&](const RowBatch& rows) {
        if (status.ok() && rows.size() > 0) status = take(rows);
    };
    const Output view = stage.output ? plan.outputs[*stage.output] : Output{{}, stage.columns};
    CompiledStage compiled(stage, &view, SIZE_MAX);
    FS_TRY_STATUS(compiled.compile(nullptr));
    for (const SpilledRows& file : state.finalRows().spilled()) {
        KeyedState part(state.keyed());
        FS_TRY_STATUS(loadSpilledRows(saved.disk(), saved.data(), file, part));
        compiled.readView(part, pass);
    }
    compiled.readRows(state, pass);
    return status;
}

}  // namespace foreshard::sql
