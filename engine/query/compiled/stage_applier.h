#pragma once
// StageApplier applies the frames of a SQL job: it runs a stage on its rows, and only counts the
// source records of stage 0.
#include "engine/common/model/job/operator_spec.h"
#include "engine/common/model/rows/record_columns.h"
#include "engine/query/compiled/compiled_job.h"
#include "engine/query/operator/cost_meter.h"
#include "engine/query/pipeline/stage/compiled_plan.h"

namespace foreshard {

class StageApplier final : public FrameApplier {
public:
    StageApplier(const sql::CompiledPlan& plan, const OperatorSpec& spec, CostMeter& costs)
        : plan_(plan), spec_(spec), costs_(costs)
    {
    }

    std::optional<Done> apply(const SharedFrame& frame, const Shard& shard) override;
    std::uint32_t latencyWeight() const override { return latencyWeight_; }

private:
    Done countSourceRecords(BytesView payload);
    Done applyToStage(const SharedFrame& frame, const Shard& shard);

    const sql::CompiledPlan& plan_;
    const OperatorSpec& spec_;
    CostMeter& costs_;
    RecordColumns records_;
    std::uint32_t latencyWeight_ = 0;
};

OutputRoute::To receiverOf(const sql::CompiledStage& stage);
// Encodes the rows that a stage has emitted in the format of their receiver.
PackedOutput packStageOutput(const sql::CompiledStage& stage,
                             const sql::CompiledStage::Outcome& outcome);

}  // namespace foreshard
