#pragma once
// HistoryFeed decides what a partition's owner sends to the leader for the cluster's history.
// Entries wait until a leader confirms them. An idle partition sends nothing. Pure.
#include "engine/cluster/history/history_messages.h"

namespace foreshard {

// The time between two samples of a cluster with so many shards.
Nanos samplePeriod(std::size_t shards);

class HistoryFeed {
public:
    // These two are shared equally between the partitions.
    static constexpr std::size_t kShardsMax = 4096;
    static constexpr double kRoutinePerSecond = 256;  // periodic checkpoints, and also decisions
    static constexpr double kBurstSeconds = 16;
    static constexpr std::size_t kWaitingMax = 2048;

    struct Options {
        std::uint32_t partition = 0;
        std::uint32_t partitions = 1;
        std::uint64_t worker = 0;  // differs from that of every earlier owner
    };

    explicit HistoryFeed(Options options);

    void add(HistoryEntry entry);
    void heard(const FeedReceipt& receipt);
    // Takes each status of the engine. Empty: nothing is due.
    std::optional<Bytes> next(Instant now, const ClusterSnapshot& engine);

private:
    void refill(double seconds);
    std::vector<ShardSnapshot> samplesOf(const ClusterSnapshot& engine) const;

    Options options_;
    FeedBatch waiting_;
    std::size_t waitingCount_ = 0;
    FeedBatch sent_;
    bool isConfirmed_ = true;
    bool isAsked_ = true;
    std::optional<Instant> sampledAt_;
    double checkpointsLeft_ = 0;
    double decisionsLeft_ = 0;
};

}  // namespace foreshard
