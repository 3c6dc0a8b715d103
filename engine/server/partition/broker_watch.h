#pragma once
// BrokerWatch runs a worker's SpaceKeeper on a thread of its own, also during the restore.
#include "engine/cluster/partition/log/space_keeper.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/dataflow/edge/edge_options.h"

namespace foreshard {

class BrokerWatch {
public:
    // Sets `edge.budget`.
    BrokerWatch(EdgeOptions& edge, const LogSink& log);

    // Any thread, as are the next three. For a partition log that has just been created.
    // Waits briefly for the result.
    void measureNow();
    // Of the partition log; 0: not known yet.
    std::uint32_t replicas() const { return replicas_; }
    std::uint64_t replayBytesMax() const { return replayBytesMax_; }
    // Recovery needs the newest batches, so a small broker needs small ones.
    std::uint64_t limitBatch(std::uint64_t bytes) const;

private:
    void tick();
    void measure();

    std::shared_ptr<BrokerLogs> logs_;
    std::shared_ptr<BrokerBudget> budget_ = std::make_shared<BrokerBudget>();
    SpaceKeeper keeper_;
    std::uint64_t refusals_ = 0;  // that were answered
    Instant measureAt_;
    std::atomic<std::uint32_t> replicas_{0};
    std::atomic<std::uint64_t> replayBytesMax_{0};
    StrandThread strand_{"fs-broker-watch"};
};

}  // namespace foreshard
