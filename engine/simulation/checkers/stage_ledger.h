#pragma once
// What the parts of a pipeline have sent during a run, kept for checkStages(). Pure.
#include "engine/common/model/message.h"
#include "engine/common/model/rows/frame.h"
#include "engine/query/state/keyed_state.h"

#include <map>
#include <set>
#include <tuple>

namespace foreshard::sim {

// Covers entries, rows and counts, but not their order.
std::uint64_t digestOf(const KeyedState& state);

struct StageLedger {
    // A split creates `other`, and a merge ends it.
    struct Reshard {
        Kin at;
        ShardAssignment other;
    };

    void onRoutes(const RouteTable& routes);
    void onOutput(const OutputBatch& batch);
    // `state` is complete: of a full checkpoint, or of a whole chain.
    void onCheckpoint(const CheckpointInfo& info, const KeyedState& state);

    std::map<ShardId, ShardAssignment> shards;  // that ever existed
    std::vector<Reshard> reshards;              // oldest first
    std::vector<Frame> frames;                  // of stage 1 and later, as first delivered
    std::map<std::pair<ShardId, FrameNo>, std::set<Bytes>> outputs;
    // By shard, slotsSince and frame.
    std::map<std::tuple<ShardId, Epoch, FrameNo>, std::set<std::uint64_t>> digests;
    // The last frame of each shard in the sink's file: after a sync, and after a crash.
    std::set<std::map<ShardId, FrameNo>> commits;
    std::set<std::map<ShardId, FrameNo>> tornFiles;
    std::map<std::uint64_t, Offset> views;  // digests of the first view, and the input read then
    std::set<Offset> viewErrors;            // the input read when that view was in error
};

}  // namespace foreshard::sim
