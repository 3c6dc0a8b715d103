#pragma once
// ManagedState owns the KeyedState of a ShardRunner. Under --state-memory it also drives eviction,
// and the background writes and compactions. Lives on the node's strand.
#include "engine/common/env/env.h"
#include "engine/common/model/message.h"

namespace foreshard {

class KeyedState;
struct NodeContext;

class ManagedState {
public:
    explicit ManagedState(NodeContext& context);
    ~ManagedState();

    void reset(std::unique_ptr<KeyedState> state);
    KeyedState& operator*() const { return *state_; }
    KeyedState* operator->() const { return state_.get(); }

    // Between frames. False: see failed(); the node has been told.
    bool maintain();
    // A state file is unusable, so the shard must not emit or store anything more.
    bool failed() const;
    // Frames have to wait for the disk.
    bool stalls() const;

    // Begins the pack, and completes `info`: a spilled state has only full checkpoints.
    void beginCheckpoint(CheckpointInfo& info);
    // Ends the pack, just before it is stored.
    Pieces takeCheckpoint(const Assign& assign);
    void noteCommitted(const CheckpointInfo& info);
    void noteAnswer(const CheckpointAnswer& answer);
    void addSizesTo(NodeReport& report) const;

private:
    void workInBackground();

    NodeContext& context_;
    std::unique_ptr<KeyedState> state_;
    std::unique_ptr<CheckpointInfo> committed_;  // the newest one, if there is a limit
    bool damaged_ = false;                       // a checkpoint since then
    bool working_ = false;
    bool failedInBackground_ = false;
    Instant retryAt_;
    Lifetime lifetime_;
};

}  // namespace foreshard
