#pragma once
// Delivery serves the frames of the boxes to whoever has subscribed at a shard's current epoch, and
// gives up in the boxes what recovery does not need any more. What is sent next is DeliveryCore's.
// A subscriber that falls silent is served again, so every message may be lost. Lives on the edge's
// strand.
#include "engine/common/base/result.h"
#include "engine/storage/box/box_store.h"
#include "engine/dataflow/delivery/delivery_core.h"
#include "engine/dataflow/edge/backlog_core.h"
#include "engine/dataflow/edge/fence_gate.h"
#include "engine/common/env/env.h"
#include "engine/common/model/message.h"

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>

namespace foreshard {

class Delivery {
public:
    using Fail = std::function<void(const Error&)>;  // the edge cannot go on

    // All of them outlive it.
    Delivery(Env& env, BoxStore& boxes, BacklogCore& backlog, Fail fail);

    void assign(const RouteTable& routes);
    // `isHeld`: the owner gets its frames, but no answer yet, because that tells it where its
    // reshard boundary is at the latest.
    void onSubscribe(const Subscribe& subscribe, bool isHeld);
    void onApplied(const Applied& applied);
    void onTruncate(const Truncate& truncate);
    void onRetain(const Retain& retain);

    // These have more durable frames: sends them as far as the windows allow.
    void deliver(const std::vector<ShardId>& shards);
    void serveSilentAgain(Instant now);
    // A drill: nobody is sent frames of these shards until then.
    void holdBack(const std::vector<ShardId>& shards, Instant until);

    bool allConfirmed() const;
    std::uint64_t bytesInFlightMost() const { return core_.bytesInFlightMost(); }

private:
    void onFollower(const Subscribe& subscribe);
    // One segment per turn of the strand, so that the other shards are served in between.
    void continueSearch(ShardId shard);
    void answerRetain(const Retain& retain, Result<FoundFrames> found);
    // Retains truncated frames again for a subscriber that restores an older checkpoint.
    Status retainAgain(const Subscribe& subscribe);
    void deliver(ShardId shard);
    void deliver(ShardId shard, DeliveryCore& to);
    bool isHeldBack(ShardId shard);

    Env& env_;
    BoxStore& boxes_;
    BacklogCore& backlog_;
    Fail fail_;
    DeliveryCore core_;
    DeliveryCore followers_;  // one of a shard: for it, that one is the owner
    std::map<ShardId, std::pair<NodeId, std::uint32_t>> followedBy_;  // and its incarnation
    FenceGate fences_;
    std::size_t turns_ = 0;
    std::map<ShardId, Instant> held_;  // back, until then
    std::map<ShardId, std::pair<Retain, FrameSearch>> searches_;
    std::set<ShardId> restored_;  // their next subscriber replays from an older checkpoint
    Lifetime lifetime_;
};

}  // namespace foreshard
