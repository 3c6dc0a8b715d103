#pragma once
// RecordApplier gives the records of a frame to the operators of a flag-defined job. Built-in
// operators take the frame at once. Scripts, plug-ins, drills and frames with a suspect record go
// one record at a time through the guard, which can name the record that fails.
#include "engine/common/model/job/operator_spec.h"
#include "engine/common/model/rows/record_columns.h"
#include "engine/query/compiled/frame_applier.h"
#include "engine/query/operator/cost_meter.h"
#include "engine/query/state/keyed_state.h"

namespace foreshard {

class RecordApplier final : public FrameApplier {
public:
    RecordApplier(const OperatorSpec& spec, CostMeter& costs) : spec_(spec), costs_(costs) {}

    std::optional<Done> apply(const SharedFrame& frame, const Shard& shard) override;
    std::uint32_t latencyWeight() const override { return latencyWeight_; }

private:
    void begin(const FrameHeader& header, const Shard& shard);
    std::optional<Done> applyAtOnce(const Shard& shard);
    std::optional<Done> applyOneByOne(const Shard& shard);

    const OperatorSpec& spec_;
    CostMeter& costs_;
    RecordColumns records_;
    KeyedState::FrameScratch keys_;
    std::vector<RecordClass> classes_;
    Bytes moreValues_;
    std::uint32_t latencyWeight_ = 0;
};

// Applies a stored record. kBusy: the operator fails on the record, which is not yet a dead letter.
Status replayRecord(KeyedState& state, const RecordView& record);

}  // namespace foreshard
