#pragma once
// One checkpoint of a shard, from the start of its packing until it is handed to the store. A large
// one is written while it is packed. Lives on the node's strand.
#include "engine/dataflow/node/managed_state.h"
#include "engine/storage/checkpoint/checkpoint_store.h"

namespace foreshard {

class CheckpointPack {
public:
    // `lastOutputN`: the newest frame with outputs that the checkpoint covers.
    CheckpointPack(NodeContext& context, ManagedState& state, CheckpointInfo info,
                   FrameNo lastOutputN);

    // Returns isComplete().
    bool packPiece();
    bool isComplete() const { return isComplete_; }
    // The disk has to take the earlier pieces first.
    bool isBackedUp() const { return stream_ && stream_->isBackedUp(); }
    // Other checkpoints of the node wait for this one.
    bool delaysOthers() const { return stream_ && stream_->delaysOthers(); }
    const CheckpointInfo& info() const { return info_; }
    FrameNo lastOutputN() const { return lastOutputN_; }

    // REQUIRES: isComplete().
    void store(const Assign& assign, Bytes outputs,
               std::function<void(Result<CheckpointInfo>)> done);

private:
    NodeContext& context_;
    ManagedState& state_;
    CheckpointInfo info_;
    FrameNo lastOutputN_;
    Nanos toSpend_{0};  // see OperatorSpec::declaredPacking
    Nanos took_{0};
    bool isComplete_ = false;
    std::unique_ptr<CheckpointStore::Stream> stream_;
};

}  // namespace foreshard
