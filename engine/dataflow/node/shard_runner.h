#pragma once
// ShardRunner carries out one shard on a node: it restores the state, applies frames, stores
// checkpoints and says what happened. The decisions are ShardCore's. Lives on the node's strand.
#include "engine/common/base/latency_histogram.h"
#include "engine/query/compiled/compiled_job.h"
#include "engine/storage/checkpoint/checkpoint_store.h"
#include "engine/common/env/env.h"
#include "engine/common/model/rows/frame.h"
#include "engine/common/model/message.h"
#include "engine/common/model/job/operator_spec.h"
#include "engine/dataflow/node/checkpoint_pack.h"
#include "engine/dataflow/node/managed_state.h"
#include "engine/dataflow/node/shard_core.h"
#include "engine/dataflow/node/shard_outputs.h"
#include "engine/dataflow/node/shard_restore.h"
#include "engine/dataflow/node/shard_seam.h"
#include "engine/dataflow/node/work_clock.h"
#include "engine/query/operator/cost_meter.h"
#include "engine/query/operator/operator_guard.h"

#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

// What a runner borrows from its node. The context outlives the runner.
struct NodeContext {
    Env& env;
    NodeId node;
    std::uint32_t incarnation = 0;
    std::string dataDirectory;
    OperatorSpec operatorSpec;
    const CompiledJob& job;
    std::uint64_t windowBytes = 0;
    OperatorWatch watch;
    CheckpointStore& store;
    LatencyHistogram& latency;        // from when records were due to when they were applied
    LatencyHistogram& outputLatency;  // and to when the sink had their outputs
    WorkClock& clock;
    CostMeter& costs;
    FrameApplier& applier;
    std::function<void(const char* to, const Message&)> send;
    std::function<void(const Error&)> fail;  // the node cannot go on
    // Queues a piece of a checkpoint, which gives way to frames until `deadline`: see PackQueue.
    std::function<void(std::function<void()> piece, Instant deadline)> packLater;
    OutputOptions outputs = {};
    std::size_t piecesOfBytes = 0;  // see NodeOptions
    NodeKin kin = {};
};

class ShardRunner {
public:
    ShardRunner(NodeContext& context, Assign assign);
    ~ShardRunner();

    // Begins with what the checkpoints of the Assign message lead to. REQUIRES: it has no failure.
    // After an error the runner is of no use. Nothing else may be called before, but onInterval()
    // and onCheckpointNow().
    Status restore(RestoredShard restored);
    const Assign& assigned() const { return assigned_; }
    // `mayCheckpoint`: there is time to begin one.
    void tick(Instant now, bool mayCheckpoint = true);
    void onFrame(const SharedFrame& frame);
    void onSubscribed(const Subscribed& subscribed);
    void onAnswer(const CheckpointAnswer& answer);
    // About the first state of another shard, which this one has stored. False: it has not.
    bool onBirthAnswer(const CheckpointAnswer& answer) { return seam_->onAnswer(answer); }
    // True when it goes on in the new epoch with the state it has: only the shard's slots have
    // changed, or it has followed the owner until now.
    bool goOn(const Assign& assign);
    // The same epoch again; see Assign.
    void onAssignedAgain(const Assign& assign);
    void onTaken(const OutputTaken& taken);
    // The poisoned record is in the dead-letter log; the frame that waited for that is applied
    // without it.
    void onQuarantined(const Quarantined& quarantined);
    void onInterval(std::uint32_t intervalMs);
    void onCheckpointNow(CheckpointReason reason);

    ShardId shard() const { return assigned_.shard; }
    Epoch epoch() const { return assigned_.epoch; }
    // It keeps the state of a shard that another node owns.
    bool follows() const { return assigned_.follows; }
    // As a follower it has failed on a record: the owner's word on that counts.
    bool gaveUp() const { return assigned_.follows && poisoned_.has_value(); }
    // The manifest refused our checkpoint: another node owns the shard at a newer epoch.
    bool fenced() const { return fenced_; }
    // A drill of the simulation hangs inside the operator. The node does nothing more, as a real
    // node would not return from a call that hangs.
    bool gone() const { return guard_.gone(); }
    // See NodeKin.
    const KeyedState* lastState(Epoch since) const;
    NodeShardReport report() const;
    const ManagedState& state() const { return state_; }

private:
    friend class ParkedShards;
    void setSeam();
    void subscribeAgain(Instant now);
    void startCheckpoint(Instant now, const ShardCore::Due& due);
    // A piece of the state, then of frames, and so on.
    void packSome();
    // Outputs that the receiver confirms before the checkpoint's deadline are not stored.
    void storeIfConfirmed();
    void storePacked();
    void stored(const Result<CheckpointInfo>& info);
    void listed(CheckpointId id, Instant now);
    // What is announced will not be listed, or no longer counts: the next checkpoint is full.
    void giveUpAnnounced();
    bool applyInTurn(const SharedFrame& frame);
    // Applies the whole frame or nothing of it: false when the frame has to wait until one of its
    // records is quarantined.
    bool applyRecords(const SharedFrame& frame);
    bool tryRecords(const SharedFrame& frame);
    void passTime(const FrameHeader& frame, std::uint32_t timers);
    void sayPoisoned(Instant now);
    void applyFrame(const SharedFrame& frame);
    bool passSeam();  // false: not yet
    void keepWaiting(const SharedFrame& frame);
    void applyWaiting();
    void reportRecovery(Instant now);

    NodeContext& context_;
    Assign assigned_;
    Lifetime lifetime_;
    ShardCore core_;
    ManagedState state_;
    OperatorGuard guard_;
    std::optional<ShardSeam> seam_;        // never empty
    std::optional<SharedFrame> poisoned_;  // the frame that cannot be applied for now
    Instant lastPoisoned_;
    ShardOutputs outputs_;
    // Frames that came while the outputs were full, a record was poisoned or the shard stood at a
    // seam; bounded by the window of the subscription.
    std::list<SharedFrame> waiting_;
    Offset appliedOffset_ = 0;
    std::uint64_t recordsApplied_ = 0;
    std::array<std::uint64_t, 2> savedCounts_{};  // see changeCounts()
    std::int64_t busyNanos_ = 0;
    std::int64_t checkpointNanos_ = 0;
    TimerReport timers_;
    struct {
        Instant due;
        Instant applied;
        Epoch epoch;
    } lastFrame_;
    Instant began_;
    Instant loaded_;
    Instant lastSubscribe_;
    bool subscribed_ = false;
    bool fenced_ = false;
    std::uint64_t replayed_ = 0;
    // A checkpoint is stored, and control has not said yet that it is listed: it is announced again
    // and again.
    bool announcing_ = false;
    CheckpointInfo announced_;
    std::unique_ptr<CheckpointPack> packed_;
    // The newest checkpoint of this runner that was invalidated before its answer came.
    CheckpointId invalidated_;
    Instant lastAnnounce_;
    Instant storeStarted_;
    std::optional<SharedFrame> late_;  // only for the planted bug kSwapFrames
};

}  // namespace foreshard
