#pragma once
// Shards rarely reach the ends of their intervals together, so the intervals for the loss of a
// machine are longer than that case would allow. ReplayGuard brings checkpoints forward when the
// recovery estimate nevertheless approaches the target. Pure.
#include "engine/common/base/ids.h"
#include "engine/common/base/time.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <span>
#include <utility>
#include <vector>

namespace foreshard {

class ReplayGuard {
public:
    static constexpr double kIntervalFactor = 1.8;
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
        for (const Shard& shard : shards) {
            Progress& progress = progress_[shard.id] = {shard.newest};
            const auto known = before.find(shard.id);
            if (known == before.end() || known->second.newest != shard.newest) continue;
            progress.share =
                known->second.share + toSeconds(elapsed) / toSeconds(std::max(shard.interval, 1ns));
            if (shard.targetUsed <= kCalmUse || progress.share < dueShare(shard.targetUsed))
                continue;
            progress.share = 0;
            due.push_back(shard.id);
        }
        return due;
    }

private:
    // The rest of the target is for the error of the estimate.
    static constexpr double kCalmUse = 0.72;
    static constexpr double kFullUse = 0.82;

    struct Progress {
        CheckpointId newest;
        double share = 0;  // of its interval, since that checkpoint or the last request
    };

    static double dueShare(double targetUsed)
    {
        return std::lerp(1.0, kEarliestShare,
                         std::min(1.0, (targetUsed - kCalmUse) / (kFullUse - kCalmUse)));
    }

    std::map<ShardId, Progress> progress_;
    Instant steppedAt_;
};

}  // namespace foreshard
