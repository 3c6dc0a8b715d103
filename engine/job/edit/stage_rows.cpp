#include "engine/job/edit/stage_rows.h"

#include "engine/job/archive/table_builder.h"
#include "engine/query/pipeline/operators/change_bucket.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/stage/compiled_stage.h"

namespace foreshard::sql {
namespace {

// operators/FORMAT.md describes the entries.
Status readUpsertedRows(const Stage& stage, const UpsertOperator& upsert, const KeyedState& state,
                        const std::function<void(const RowBatch&)>& take)
{
    constexpr std::size_t kBatchRows = 4096;
    FS_TRY(const StepChain steps, StepChain::compile(stage.steps));
    const std::size_t width = stage.emitted.size() - (upsert.changes ? 1 : 0);
    RowBatch rows(stage.emitted);
    ValueContext values;
    const auto pass = [&] {
        const Status computed = steps.run(rows, values);
        FS_CHECK(computed.ok());  // only a lookup can fail
        take(rows);
        rows = RowBatch(stage.emitted);
        values = {};
    };
    state.forEach([&](BytesView key, const KeyStateView& value) {
        if (tagOfKey(key) != 0 || value.rest.empty()) return;
        const TableRow row = upsert.changes && upsert.placeholders.empty()
                                 ? TableRow::decode(value.rest)
                                 : TableRow{.copies = 1, .cells = Bytes(value.rest)};
        for (std::int64_t copy = 0; row.isComplete() && copy < row.copies; ++copy) {
            BytesView cells = values.keep(row.cells);
            unpackRow(cells, std::span(rows.columns).first(width));
            if (upsert.changes) rows.columns.back().appendNull();
            rows.endRow(false, 0, 0);
            if (rows.size() == kBatchRows) pass();
        }
    });
    if (rows.size() > 0) pass();
    return {};
}

}  // namespace

bool holdsItsRows(const Plan& plan, const Stage& stage)
{
    if (stage.ttlMs != 0) return false;
    if (stage.output) return plan.outputs[*stage.output].materialized;
    const auto* const upsert = std::get_if<UpsertOperator>(&stage.operation);
    return viewsItsState(stage) || (upsert != nullptr && !upsert->emitsVersions && stage.retracts);
}

Status readStageRows(const Plan& plan, const Stage& stage, const SavedPartition& saved,
                     const KeyedState& state, const std::function<Status(const RowBatch&)>& take)
{
    Status status;
    const auto pass = [&](const RowBatch& rows) {
        if (status.ok() && rows.size() > 0) status = take(rows);
    };
    const auto* const upsert = std::get_if<UpsertOperator>(&stage.operation);
    if (upsert != nullptr && !stage.output) {
        FS_TRY_STATUS(readUpsertedRows(stage, *upsert, state, pass));
        return status;
    }
    const Output view = stage.output ? plan.outputs[*stage.output] : Output{{}, stage.columns};
    CompiledStage compiled(stage, &view, SIZE_MAX);
    FS_TRY_STATUS(compiled.compile(nullptr));
    for (const SpilledRows& file : state.finalRows().spilled()) {
        KeyedState part(state.keyed());
        FS_TRY_STATUS(loadSpilledRows(saved.disk(), saved.data(), file, part));
        compiled.readView(part, pass);
    }
    compiled.readView(state, pass);
    return status;
}

}  // namespace foreshard::sql
