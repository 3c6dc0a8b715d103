#pragma once
// RoundGate collects the outputs of one stage, and passes them to their target in whole rounds. See
// docs/internals/rounds.md. Lives on the sink's strand.
#include "engine/connectors/sink/sink_target.h"

#include <deque>

namespace foreshard {

class RoundGate {
public:
    // Beyond this, only the shards that the next round waits for may send more.
    static constexpr std::uint64_t kAheadBytesMax = 8U << 20U;
    // A larger round is committed in parts.
    static constexpr std::uint64_t kRoundBytesMax = 256U << 20U;

    explicit RoundGate(std::uint64_t aheadBytesMax = kAheadBytesMax,
                       std::uint64_t roundBytesMax = kRoundBytesMax)
        : aheadBytesMax_(aheadBytesMax), roundBytesMax_(roundBytesMax)
    {
    }

    // Null before the first batch.
    SinkTarget* target() const { return target_; }
    std::uint64_t bytes() const { return bytes_; }
    // The newest frame of the shard that waits here; 0: none.
    FrameNo newest(ShardId shard) const { return frameOf(newest_, shard); }
    // Up to which frame the shard's outputs need not count against its limits.
    FrameNo credit(ShardId shard) const;

    // REQUIRES: the batch is the next one of its shard.
    void add(OutputBatch batch, SinkTarget& target);
    void add(OutputRound round);
    // Passes on the complete rounds. False: it had to pass on a part of a round.
    bool release();

private:
    bool isComplete(const OutputRound& round) const;
    void pass(const ShardFrames& ends);

    std::uint64_t aheadBytesMax_;
    std::uint64_t roundBytesMax_;
    SinkTarget* target_ = nullptr;
    std::vector<OutputBatch> batches_;  // by arrival
    std::uint64_t bytes_ = 0;
    ShardFrames newest_;
    std::deque<OutputRound> rounds_;  // that the shards have applied, oldest first
    OutputRound announced_;
};

}  // namespace foreshard
