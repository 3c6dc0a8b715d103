#pragma once
// The state of a partition's shuffles within a source position (dataflow/shuffle/FORMAT.md). Pure.
#include "engine/dataflow/edge/shuffle/record_sender.h"

namespace foreshard {

// The cursor of a job made of flags that shuffles.
struct ShuffleCursor {
    ShuffleProgress progress;
    RecordSender::State sender = {};

    Bytes encode() const;
    static bool isIn(const SourcePosition& position);
    static Result<ShuffleCursor> of(const SourcePosition& position, std::size_t partitions);
};

// Calls `change` with the progress of each shuffle, and returns the position with the results.
// `stages` is 0 for a job made of flags.
Result<SourcePosition> changeShuffles(SourcePosition position, std::size_t stages,
                                      std::size_t partitions,
                                      const std::function<void(ShuffleProgress&)>& change);

}  // namespace foreshard
