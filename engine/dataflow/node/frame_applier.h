#pragma once
// FrameApplier gives the records of a frame to a shard's state. Built-in operators take the frame
// at once. Scripts, plug-ins, drills and frames with a suspect record go one record at a time
// through the guard, which can name the record that fails. One applier serves all shards of a
// node, on its strand.
#include "engine/common/model/frame.h"
#include "engine/common/model/operator_spec.h"
#include "engine/dataflow/node/shard_outputs.h"
#include "engine/query/operator/cost_meter.h"
#include "engine/query/operator/operator_guard.h"

#include <memory>
#include <optional>

namespace foreshard {

class KeyedState;

class FrameApplier {
public:
    struct Shard {
        KeyedState& state;
        OperatorGuard& guard;
        ShardOutputs& outputs;
    };
    struct Done {
        std::uint64_t records = 0;      // data records, or rows of a stage, that were applied
        Nanos declaredCost{0};          // see OperatorSpec
        std::uint64_t timersFired = 0;  // only by a stage of a pipeline
    };

    // Both outlive it.
    FrameApplier(const OperatorSpec& spec, CostMeter& costs);
    ~FrameApplier();

    // Nothing: a record has failed, as the guard says; the caller takes the frame back.
    std::optional<Done> apply(const SharedFrame& frame, const Shard& shard);
    // How often the last frame counts in the latency. In a pipeline, only the rows of stages with
    // an output count.
    std::uint32_t latencyWeight() const;

private:
    struct Scratch;

    Done countSourceRecords();
    Done applyToStage(const SharedFrame& frame, const Shard& shard);
    void begin(const FrameHeader& header, const Shard& shard);
    std::optional<Done> applyAtOnce(const Shard& shard);
    std::optional<Done> applyOneByOne(const Shard& shard);

    const OperatorSpec& spec_;
    CostMeter& costs_;
    std::unique_ptr<Scratch> scratch_;
};

}  // namespace foreshard
