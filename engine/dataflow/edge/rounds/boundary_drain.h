#pragma once
// A split or merge forces a sink to commit. BoundaryDrain first lets the shards of that output
// finish the work that their frames have left, so that the commit has whole steps. See
// docs/internals/rounds.md. Pure.
#include "engine/common/model/message.h"
#include "engine/common/model/rows/frame.h"
#include "engine/dataflow/edge/rounds/round_rules.h"
#include "engine/dataflow/edge/stages/stage_progress.h"

#include <functional>
#include <set>

namespace foreshard {

class BoundaryDrain {
public:
    // Both outlive the drain.
    BoundaryDrain(const RoundRules& rules, StageProgress& progress);

    void assign(const RouteTable& routes);
    void heard(const Applied& applied);
    // Call this for every batch that the drain does not fill.
    void noteBatch();
    // A shard whose Applied was lost gets another frame.
    void probeSilent(const std::function<FrameNo(ShardId)>& confirmedN);

    // The edge has routes that it may not use yet, and writes only the drain's frames.
    bool isActive() const { return routes_.has_value(); }
    // The shard may get further frames before its boundary.
    bool holds(ShardId id) const;
    // The shards that need an empty frame.
    std::vector<ShardId> waiting() const;
    // Sets the number, epoch and watermark of such a frame.
    void stamp(FrameHeader& header);
    // Returns the newest routes once, when no shard is held.
    std::optional<RouteTable> finish();

private:
    struct Shard {
        std::uint32_t stage = 0;
        Applied heard = {};
        std::optional<Epoch> before = {};  // an epoch before its boundary, if it has a new one
        bool drains = false;
        bool needsProbe = false;
    };

    bool isBeingMerged(const ShardAssignment& owner) const;

    const RoundRules& rules_;
    StageProgress& progress_;
    std::vector<std::int64_t> watermarksMs_;  // of the newest batch, as Plan::stages
    std::map<ShardId, Shard> shards_;
    std::optional<RouteTable> routes_;
};

}  // namespace foreshard
