#pragma once
// What the frames of every shard hold, noted as the edge hands each out for the first time, and the
// keyed state they lead to: the reference that nodes and checkpoints are measured against. Calls
// the operator by itself, so a bug in the engine's keeping of state does not hide here. Pure.
#include "engine/common/model/rows/frame.h"
#include "engine/common/model/message.h"
#include "engine/query/compiled/compiled_job.h"
#include "engine/simulation/checkers/stage_ledger.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace foreshard::sim {

class FrameLedger {
public:
    struct Facts {
        std::uint32_t crc = 0;  // of the whole sealed frame
        Offset lastOffset = 0;
        std::uint64_t recordsThrough = 0;  // data records of the shard up to and with this frame
    };

    // Records of `deadKeys` are never applied: they count for nothing here.
    FrameLedger(const CompiledJob& job, const std::set<Bytes>& deadKeys)
        : job_(job), operator_(job.keyed()), deadKeys_(deadKeys)
    {
    }

    // The shard map that counts from now on.
    void onRoutes(const RouteTable& routes);
    // The shard's owner is through the seam in front of its slots of `since`; the same again does
    // nothing. What the ledger knows then stands on the other side, too.
    void passSeam(ShardId shard, Epoch since);
    // A first state of the shard is there, so the owner of its parent is through.
    void passSeamOfParent(ShardId shard);
    // REQUIRES: frame.header.n follows newest() of its shard, and its records parse.
    void add(const Frame& frame, std::uint32_t crc);

    // The newest frame handed out; 0 before the first.
    FrameNo newest(ShardId shard) const;
    // Null when that frame was never handed out.
    const Facts* find(ShardId shard, FrameNo n) const;
    // A shard that has had records of the key.
    std::optional<ShardId> shardOfKey(BytesView key) const;
    // What is wrong with `state` as that of the shard at frame `n`, or with the part of it that has
    // changed behind frame `since` (0: all of it); "" when nothing is.
    // `slotsSince`: see CheckpointInfo.
    std::string differs(ShardId shard, FrameNo n, FrameNo since, Epoch slotsSince,
                        const KeyedState& state) const;
    // Of a pipeline, whose states are checked at the end of the run instead.
    // With stages, checkStages() judges the states at the end, and this ledger computes none.
    bool hasStages() const { return !job_.description().stages.empty(); }
    StageLedger& stages() { return stages_; }

private:
    struct Change {
        FrameNo n = 0;
        Bytes fixed;
        Bytes rest;
    };
    using Keys = std::map<Bytes, std::vector<Change>, std::less<>>;
    struct Shard {
        std::vector<Facts> frames;  // frames[n - 1]
        // Behind a seam at which another shard's state is taken over, until all of that is there.
        std::vector<Frame> held;
        std::map<Epoch, FrameNo> seams;                 // the last frame in front of each
        std::map<Epoch, Keys> keys{{Epoch{}, Keys{}}};  // by the epoch its slots were given in
    };

    // It is that state, or becomes it as the time passes that some frame has brought.
    bool comesTo(Change change, const KeyStateView& state) const;
    bool takesOver(ShardId shard, Epoch epoch) const;
    void apply(const Frame& frame, Keys& keys) const;

    const CompiledJob& job_;
    const KeyedOperator& operator_;
    const std::set<Bytes>& deadKeys_;
    std::map<ShardId, Shard> shards_;
    std::map<ShardId, ShardAssignment> owners_;
    std::int64_t streamTimeMs_ = kNoTime;
    LogIndex version_ = 0;
    StageLedger stages_;
};

// A key's result, for people.
std::string describe(const KeyedOperator& keyed, const KeyStateView& state);

}  // namespace foreshard::sim
