#pragma once
// CheckpointCosts learns what each shard's checkpoints cost, from the ones that were listed. Pure.
#include "engine/common/model/checkpoint.h"
#include "engine/common/model/shard_table.h"
#include "engine/forecast/predict/replay_budget.h"

#include <optional>

namespace foreshard {

class CheckpointCosts {
public:
    void note(const CheckpointInfo& info);

    // The mean over a chain of a full checkpoint and its deltas.
    CheckpointCost of(ShardId shard) const;
    // Loading a state takes about as long as packing all of it.
    Nanos loadTime(ShardId shard) const;
    // What the shard would write with this interval; nothing before its first delta.
    std::optional<double> bytesPerSecond(ShardId shard, double recordsPerSecond,
                                         double intervalSeconds) const;

private:
    struct Size {
        double bytes = 0;
        double work = 0;  // seconds
        double keys = 0;
        double records = 0;  // since the previous checkpoint
    };
    struct Shard {
        std::optional<Size> full;
        std::optional<Size> delta;  // a moving average
        std::uint64_t recordsApplied = 0;
    };

    ShardTable<Shard> shards_;
    // Moving sums over all shards. Shards share syncs and uploads, and a single duration is mostly
    // noise, so the storage time is divided by bytes.
    double storeSeconds_ = 0;
    double storeBytes_ = 0;
};

}  // namespace foreshard
