#pragma once
// Shards rarely reach the ends of their intervals together, so the intervals for the loss of a
// machine are longer than that case would allow. ReplayGuard brings checkpoints forward when the
// recovery estimate nevertheless approaches the target. It takes one shard at a time while that
// suffices, which staggers the checkpoints and so halves the replay of the worst moment. Pure.
#include "engine/common/base/ids.h"
#include "engine/common/base/time.h"

#include <algorithm>
#include <map>
#include <span>
#include <utility>
#include <vector>

namespace foreshard {

class ReplayGuard {
public:
    static constexpr double kIntervalFactor = 2;
    // Of its interval, before which no shard is checkpointed. That bounds the extra checkpoints,
    // and leaves less replay than intervals without the factor.
    static constexpr double kEarliestShare = 0.5;

    struct Shard {
        ShardId id;
        CheckpointId newest;
        Nanos interval{0};
        double targetUsed = 0;  // the recovery estimate of its node, divided by the target
    };

    // `shards`: those with frames after their newest checkpoint. Returns the ones that are due.
    std::vector<ShardId> step(Instant now, std::span<const Shard> shards)
    {
        const Nanos elapsed = now - std::exchange(steppedAt_, now);
        std::map<ShardId, Progress> before = std::exchange(progress_, {});
        std::vector<ShardId> due;
        auto furthest = progress_.end();
        for (const Shard& shard : shards) {
            const auto progress = progress_.emplace(shard.id, Progress{shard.newest}).first;
            const auto known = before.find(shard.id);
            if (known == before.end() || known->second.newest != shard.newest) continue;
            const double share = progress->second.share =
                known->second.share + toSeconds(elapsed) / toSeconds(std::max(shard.interval, 1ns));
            if (shard.targetUsed <= kCalmUse || share < kEarliestShare) continue;
            if (shard.targetUsed > kFullUse)
                due.push_back(shard.id);
            else if (furthest == progress_.end() || share > furthest->second.share)
                furthest = progress;
        }
        if (furthest != progress_.end() && now >= nextSingleAt_) {
            due.push_back(furthest->first);
            nextSingleAt_ = now + kCheckpointShowsAfter;
        }
        for (const ShardId id : due)
            progress_.at(id).share = 0;
        return due;
    }

private:
    // The rest of the target is for the error of the estimate.
    static constexpr double kCalmUse = 0.9;
    static constexpr double kFullUse = 0.95;
    static constexpr Nanos kCheckpointShowsAfter = 1s;  // in the estimate

    struct Progress {
        CheckpointId newest;
        double share = 0;  // of its interval, since that checkpoint or the last request
    };

    std::map<ShardId, Progress> progress_;
    Instant steppedAt_;
    Instant nextSingleAt_;
};

}  // namespace foreshard
