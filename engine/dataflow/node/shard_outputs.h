#pragma once
// ShardOutputs makes the outputs of one shard while its frames are applied, and hands them to the
// sink, or to the edge if they feed a later stage. OutputCore decides what is sent and when.
// Without a receiver every call does nothing. Lives on the node's strand, inside its ShardRunner.
#include "engine/common/base/ids.h"
#include "engine/common/base/latency_histogram.h"
#include "engine/common/env/env.h"
#include "engine/common/model/message.h"
#include "engine/dataflow/node/output_core.h"
#include "engine/query/compiled/compiled_job.h"

#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace foreshard {

struct OutputOptions {
    bool on = false;
    SinkMode mode = SinkMode::kCommitted;
    std::uint64_t stream = 0;
    std::uint64_t pendingBytesMax = 4U << 20U;  // per shard; when full, it applies no frame
    std::uint64_t windowBytes = OutputCore::kWindowBytes;  // per shard, on the way to the sink
};

class ShardOutputs {
public:
    using Send = std::function<void(const char* to, const Message&)>;

    // `latency`: from when records were due to when the sink had their outputs; outlives it.
    ShardOutputs(const OutputOptions& options, const CompiledJob& job, NodeId node,
                 const Assign& assign, Send send, LatencyHistogram& latency);

    // Loads the outputs that the checkpoint at frame n holds: the sink had not confirmed them.
    Status restore(BytesView packed, FrameNo n, Instant now);
    // Collects the output of a frame until applied(). Null without a receiver.
    FrameRows* rows() { return owed_ ? &owed_->rows : nullptr; }
    std::uint32_t stage() const { return stage_; }
    // `dueAt`: when the frame's first record was due; 0: nobody measures it.
    void applied(FrameNo n, Instant now, Instant dueAt = {});

    void checkpointed(FrameNo n, Instant now);
    // The shard has a new epoch, and the same owner.
    void goOn(Epoch epoch)
    {
        if (!owed_) return;
        owed_->head.epoch = epoch;
        owed_->core.sendAgain();  // the receiver may be a new one, and drops those of other epochs
    }
    // While it follows another node's shard nothing leaves: that one sends the same, and what the
    // sink has taken of that is taken.
    void setMute(bool mute) { mute_ = mute; }
    // An error (kGap and others): the sink can never take the outputs that are next.
    Status onTaken(const OutputTaken& taken, Instant now);
    void tick(Instant now) { sendMore(now); }

    bool full() const { return owed_ && owed_->core.full(); }
    bool wantsCheckpoint() const;
    // The shard is at a reshard boundary. A pipeline's shard passes it only when all its outputs
    // are confirmed, so that the next owner of a key cannot overtake them.
    bool drainForBoundary();
    // Applied::outputN.
    FrameNo newestForEdge() const { return owed_ && owed_->toEdge ? owed_->core.last() : 0; }
    // Applied::sinkN.
    FrameNo newestInRounds() const { return owed_ && owed_->head.roundStage != 0 ? last() : 0; }
    // A commit at a reshard boundary needs every shard's Applied, also of those that cannot
    // answer a new frame.
    bool repeatsApplied(Instant now, bool isBlocked);
    void describe(NodeShardReport& report) const;
    // The newest frame with outputs.
    FrameNo last() const { return owed_ ? owed_->core.last() : 0; }
    // Whether a checkpoint should wait for the receiver instead of storing these outputs.
    bool expectsConfirmation(FrameNo last) const
    {
        return owed_ && stage_ > 0 && owed_->core.expectsConfirmation(last);
    }
    Bytes pack(FrameNo last) const { return owed_ ? owed_->core.pack(last) : Bytes{}; }

private:
    void sendMore(Instant now);
    void measureTaken(Instant now);

    struct Measured {
        FrameNo n = 0;
        std::uint32_t rows = 0;
        Instant dueAt;
    };
    // All that only a stream with a sink needs.
    struct Owed {
        OutputBatch head;  // the fields that are the same in every batch
        OutputCore core;
        bool toEdge = false;
        bool draining = false;
        bool ordered = false;  // see OutputRoute
        Instant repeatAt = {};
        FrameRows rows = {};
        std::deque<Measured> measured = {};  // those of core that were applied here
    };

    Send send_;
    LatencyHistogram& latency_;
    std::unique_ptr<Owed> owed_;
    std::uint32_t stage_;
    bool mute_ = false;
};

}  // namespace foreshard
