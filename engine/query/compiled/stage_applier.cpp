#include "engine/query/compiled/stage_applier.h"

#include "engine/common/base/timed_work.h"
#include "engine/common/wire/column_codec.h"
#include "engine/query/pipeline/row_classes.h"
#include "engine/query/pipeline/table/output_rows.h"
#include "engine/query/state/state_spill.h"

namespace foreshard {

std::optional<FrameApplier::Done> StageApplier::apply(const SharedFrame& frame, const Shard& shard)
{
    if (shard.stage == 0) return countSourceRecords(frame.records);
    try {
        return applyToStage(frame, shard);
    } catch (const StateUnreadable&) {
        return std::nullopt;
    }
}

FrameApplier::Done StageApplier::countSourceRecords(BytesView payload)
{
    const Status decoded = decodeRecords(payload, records_);
    FS_CHECK(decoded.ok());
    auto count = static_cast<std::uint32_t>(records_.size());
    for (std::size_t row = 0; row < std::min(records_.size(), records_.kinds.stored()); ++row)
        if (!records_.isData(row)) --count;
    latencyWeight_ = 0;
    costs_.begin();
    costs_.add(kOtherRecords, count);
    return {count};
}

FrameApplier::Done StageApplier::applyToStage(const SharedFrame& frame, const Shard& shard)
{
    const TimedWork timed(WorkKind::kOperators, shard.stage);
    const sql::CompiledStage& stage = plan_.compiled(shard.stage);
    sql::StageFrame input;
    // The envelope's checksum held, so rows that do not decode were encoded wrongly here.
    const Status decoded = sql::decodeStageFrame(frame.records, stage.stage(), input);
    FS_CHECK(decoded.ok());
    costs_.begin();
    for (std::size_t i = 0; i < input.inputs.size(); ++i)
        for (const sql::RowClass& one : sql::classifyRows(shard.stage, i, input.inputs[i]))
            costs_.add(one.id(), one.rows);
    const auto outcome = stage.run(shard.state, std::move(input), frame.header);
    if (shard.rows != nullptr) shard.rows->set(packStageOutput(stage, outcome));
    const auto rows = static_cast<std::uint32_t>(outcome.rowsIn);
    latencyWeight_ = receiverOf(stage) == OutputRoute::To::kEdge ? 0 : rows;
    return {rows, spec_.declaredCost(RecordView{}) * rows, outcome.timersFired};
}

OutputRoute::To receiverOf(const sql::CompiledStage& stage)
{
    if (stage.output() == nullptr) return OutputRoute::To::kEdge;
    return sql::goesToSink(*stage.output()) ? OutputRoute::To::kSink : OutputRoute::To::kNowhere;
}

PackedOutput packStageOutput(const sql::CompiledStage& stage,
                             const sql::CompiledStage::Outcome& outcome)
{
    const sql::RowBatch& rows = outcome.rows;
    const sql::Failures& failures = outcome.values.failures;
    const OutputRoute::To to = receiverOf(stage);
    const auto count = static_cast<std::uint32_t>(rows.size() + failures.size());
    if (to == OutputRoute::To::kNowhere || count == 0) return {};
    if (to == OutputRoute::To::kEdge) {
        Bytes packed = sql::encodeBatch(rows);
        sql::appendFailures(packed, failures);
        return {count, std::move(packed)};
    }
    FS_CHECK(failures.empty());
    OutputPacker packer;
    sql::packSinkRows(*stage.output(), rows, packer);
    return {count, packer.take()};
}

}  // namespace foreshard
