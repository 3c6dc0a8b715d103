#pragma once
// The history that the console holds in memory, bounded: live snapshots merged with periods read
// from the engine. Samples are ordered by time but unevenly spaced, so only outages() marks a gap.
// Pure; no Qt, no clock.
#include "engine/common/model/status/history_period.h"
#include "engine/common/model/status/interval_change.h"
#include "engine/common/model/status/snapshot.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <vector>

namespace foreshard::ui {

using foreshard::ClusterSample;
using foreshard::LoadSample;
using foreshard::WallRange;

// What was under way, and how far: each time that it changed.
struct PlansSample {
    WallMillis wallMs = 0;
    std::vector<PlanSnapshot> plans;
    std::vector<MoveSnapshot> moves;
    std::vector<ProposalSnapshot> proposals;
    std::vector<DrillSnapshot> drills;
};

class SnapshotHistory {
public:
    static constexpr std::size_t kSamples = 3600;          // of the cluster and of each node
    static constexpr std::size_t kShardSamples = 450'000;  // of all shards together
    static constexpr WallMillis kRecentMs = 600'000;       // kept besides the retained range
    static constexpr std::size_t kOutages = 1000;
    static constexpr std::size_t kCheckpoints = 100'000;
    static constexpr std::size_t kEvents = 5000;
    static constexpr std::size_t kDecisions = 5000;
    static constexpr std::size_t kRecoveries = 5000;
    static constexpr std::size_t kMoves = 5000;
    static constexpr std::size_t kLogEntries = 5000;
    static constexpr std::size_t kPlans = 500;

    // Ignores a snapshot seen before. A restart of the engine becomes an outage; samples, events
    // and recoveries outlive it.
    void add(const ClusterSnapshot& snapshot);
    // Adds the part of `period` that is not known yet. Its events and recoveries get seq 0.
    void merge(const HistoryPeriod& period);
    // When memory is full, samples within `range` are thinned instead of dropped.
    void retain(WallRange range) { retained_ = range; }
    void clear();

    // Oldest first, all of them; empty for an unknown id.
    const std::deque<LoadSample>& samples(ShardId shard) const;
    const std::deque<NodeSample>& samples(NodeId node) const;
    const std::map<ShardId, std::deque<LoadSample>>& shardSamples() const { return shards_; }
    const std::map<NodeId, std::deque<NodeSample>>& nodeSamples() const { return nodes_; }
    const std::deque<ClusterSample>& cluster() const { return cluster_; }
    const std::deque<CheckpointInfo>& checkpoints() const { return checkpoints_; }
    const std::deque<EventSnapshot>& events() const { return events_; }
    // Of intervals; the first one of a shard is how it was found.
    const std::deque<IntervalChange>& decisions() const { return decisions_; }
    const std::deque<RecoverySnapshot>& recoveries() const { return recoveries_; }
    // Newest state of each move, in order of plan and shard.
    const std::deque<MoveSnapshot>& moves() const { return moves_; }
    const std::deque<AssignmentEntry>& logEntries() const { return logEntries_; }  // indices grow
    const std::deque<PlansSample>& plans() const { return plans_; }
    const std::vector<Outage>& outages() const { return outages_; }

    // How many of the oldest were dropped so far: position i of a deque is number dropped + i.
    std::uint64_t checkpointsDropped() const { return checkpointsDropped_; }
    std::uint64_t eventsDropped() const { return eventsDropped_; }
    std::uint64_t recoveriesDropped() const { return recoveriesDropped_; }
    std::uint64_t logEntriesDropped() const { return logEntriesDropped_; }
    // Grows when entries are cleared or inserted before the end: a model must then start over.
    std::uint64_t generation() const { return generation_; }

    // What happened, as add(), of a snapshot that measured nothing.
    void addWithoutSamples(const ClusterSnapshot& snapshot);

private:
    bool isNew(const ClusterSnapshot& snapshot);
    void addHappened(const ClusterSnapshot& snapshot);
    void restart();
    void addSamples(const ClusterSnapshot& snapshot);
    void dropSamplesFrom(WallMillis at);
    void thin();
    bool mergeSamples(const HistoryPeriod& period);
    bool mergeHappened(const HistoryPeriod& period);
    void addCheckpoints(const ClusterSnapshot& snapshot);
    void addRecoveries(const ClusterSnapshot& snapshot);
    void addMoves(const ClusterSnapshot& snapshot);
    void addPlans(const ClusterSnapshot& snapshot);
    void addDecisions(const ClusterSnapshot& snapshot);

    struct {
        std::uint64_t snapshot = 0;
        std::uint64_t event = 0;
        std::uint64_t recovery = 0;
        // The highest id and time of each shard's checkpoints. Ids repeat between partitions.
        std::map<ShardId, std::pair<CheckpointId, WallMillis>> checkpoints = {};
    } lastSeq_;
    WallRange retained_;
    std::vector<Outage> outages_;
    std::vector<SampleMoment> shardMoments_;  // at which shards_ has samples
    std::uint64_t generation_ = 0;
    std::map<ShardId, std::deque<LoadSample>> shards_;
    std::map<NodeId, std::deque<NodeSample>> nodes_;
    std::deque<ClusterSample> cluster_;
    std::deque<CheckpointInfo> checkpoints_;
    std::deque<EventSnapshot> events_;
    std::deque<IntervalChange> decisions_;
    std::deque<RecoverySnapshot> recoveries_;
    std::deque<MoveSnapshot> moves_;
    std::deque<AssignmentEntry> logEntries_;
    std::deque<PlansSample> plans_;
    std::uint64_t checkpointsDropped_ = 0;
    std::uint64_t eventsDropped_ = 0;
    std::uint64_t recoveriesDropped_ = 0;
    std::uint64_t logEntriesDropped_ = 0;
};

// The period that a recording's snapshots cover. REQUIRES: oldest first.
HistoryPeriod periodOf(const std::vector<std::shared_ptr<const ClusterSnapshot>>& snapshots);

}  // namespace foreshard::ui
