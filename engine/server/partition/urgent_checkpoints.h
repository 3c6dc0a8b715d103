#pragma once
// UrgentCheckpoints has all shards of a worker checkpointed ahead of their intervals, because the
// input that a successor would replay may be gone by then, or the broker may be full.
#include "engine/server/host/engine_host.h"

#include <atomic>

namespace foreshard {

class UrgentCheckpoints {
public:
    // Any thread.
    void request() { roundsLeft_ = kRoundsMax; }

    // Call with each status. Repeats the requests while shards work off a backlog.
    void update(EngineHost& engine, const ClusterSnapshot& status)
    {
        int left = roundsLeft_;
        if (left == 0 || status.state != EngineState::kRunning) return;
        for (const ShardSnapshot& shard : status.shards)
            if (shard.state != ShardState::kLive) return;
        for (const ShardSnapshot& shard : status.shards)
            engine.command({.actor = "worker", .body = CheckpointCommand{shard.id}});
        const bool settled = left < kRoundsMax && status.flow.unappliedRecords == 0;
        roundsLeft_.compare_exchange_strong(left, settled ? 0 : left - 1);
    }

private:
    static constexpr int kRoundsMax = 10;

    std::atomic<int> roundsLeft_{0};
};

}  // namespace foreshard
