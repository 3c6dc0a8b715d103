#pragma once
// FrameApplier applies frames to the shards of one node, on the node's strand. CompiledJob makes
// the applier, which owns the memory that is reused from frame to frame.
#include "engine/common/model/rows/frame.h"
#include "engine/query/compiled/frame_rows.h"

#include <optional>

namespace foreshard {

class KeyedState;
class OperatorGuard;

class FrameApplier {
public:
    struct Shard {
        KeyedState& state;
        OperatorGuard& guard;
        std::uint32_t stage = 0;
        FrameRows* rows = nullptr;  // null: the output has no receiver
    };
    struct Done {
        std::uint64_t records = 0;  // data records, or rows of a stage, that were applied
        Nanos declaredCost{0};      // see OperatorSpec
        std::uint64_t timersFired = 0;
        // The caller fires up to this many timers with KeyedState::passTime(), and so can measure
        // their cost separately.
        std::uint32_t timersLeft = 0;
    };

    virtual ~FrameApplier() = default;

    // Returns nothing if spilled state is unreadable, or if the guard has recorded the failure of a
    // record. In the second case, the caller rolls the frame back.
    virtual std::optional<Done> apply(const SharedFrame& frame, const Shard& shard) = 0;
    // How often the last frame counts in the latency. Rows that feed a later stage do not count.
    virtual std::uint32_t latencyWeight() const = 0;
};

}  // namespace foreshard
