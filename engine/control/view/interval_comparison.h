#pragma once
// IntervalComparison estimates what one checkpoint interval for all shards would write. That
// interval is the longest whose worst replay within the last hour is no more than the job's. Pure.
#include "engine/common/model/status/interval_gain.h"
#include "engine/control/view/checkpoint_costs.h"

#include <deque>
#include <span>

namespace foreshard {

class IntervalComparison {
public:
    // Means over a few seconds.
    struct Shard {
        ShardId id;
        NodeId node;
        double load = 0;
        double recordsPerSecond = 0;
        double intervalSeconds = 0;
    };

    void update(Instant now, std::span<const Shard> shards, const CheckpointCosts& costs);
    // After a change that makes the past hour misleading.
    void clear() { *this = {}; }
    const IntervalGain& gain() const { return gain_; }

private:
    // Of any node within a minute.
    struct Peak {
        Instant since;
        double load = 0;
        double replay = 0;  // seconds of work
    };

    void notePeak(Instant now, std::span<const Shard> shards);

    std::deque<Peak> peaks_;
    IntervalGain gain_;
};

}  // namespace foreshard
