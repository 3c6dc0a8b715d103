#pragma once
// What the console remembers of past snapshots, bounded: load samples per shard and node (10 min
// at 10 Hz), every checkpoint, event, recovery, move and log entry seen. Pure; no Qt, no clock.
#include "engine/model/interval_change.h"
#include "engine/model/snapshot.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <vector>

namespace foreshard::ui {

struct LoadSample {
    WallMillis wallMs = 0;
    Ppm predicted = 0;  // p50
    Ppm p10 = 0;
    Ppm p90 = 0;
    Ppm actual = 0;
    std::uint32_t intervalMs = 0;
    std::uint64_t bufferedBytes = 0;
    std::uint64_t bufferedRecords = 0;
    std::uint64_t behind = 0;  // records that had arrived and were not applied
    NodeId node;
    // Nothing where a file tells of the moment: it does not keep them.
    std::optional<LoadClass> loadClass = {};
    std::optional<ShardState> state = {};
    float recordsPerSecond = 0;
    float bytesPerSecond = 0;
    std::int32_t recoveryEstimateMs = 0;
    Ppm closing = 0;
};

struct NodeSample {
    WallMillis wallMs = 0;
    Ppm load = 0;
    Ppm predicted = 0;
    Ppm cpu = 0;
    NodeState state = NodeState::kUp;
};

// What changes of an OperatorSnapshot.
struct OperatorSample {
    std::int64_t watermarkMs = kNoTime;
    std::int64_t lagMs = 0;
    OperatorFigures figures;
};

struct ClusterSample {
    WallMillis wallMs = 0;
    double recordsPerSecond = 0;
    double bytesPerSecond = 0;
    std::uint64_t bufferedBytes = 0;  // of all shards
    LatencySnapshot latency;
    std::uint64_t term = 0;
    LogIndex commit = 0;
    std::uint32_t leader = 0;
    EngineState state = EngineState::kRunning;
    // A data directory does not keep these of past moments.
    Offset nextOffset = 0;
    std::uint64_t recordsFiltered = 0;
    std::int64_t streamTimeMs = kNoTime;
    std::vector<OperatorSample> operators = {};
    std::optional<IntervalPolicySetting> policy = {};
    std::uint64_t checkpoints = 0;  // so far
    std::int64_t awayMs = 0;        // the slowest shard, had its node died
};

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
    static constexpr std::size_t kSamples = 6000;  // per shard and per node
    static constexpr std::size_t kCheckpoints = 100'000;
    static constexpr std::size_t kEvents = 5000;
    static constexpr std::size_t kDecisions = 5000;
    static constexpr std::size_t kRecoveries = 5000;
    static constexpr std::size_t kMoves = 5000;
    static constexpr std::size_t kLogEntries = 5000;
    static constexpr std::size_t kPlans = 500;

    // Takes what is new. A snapshot seen before is ignored; a smaller sequence number means another
    // engine, whose ids start anew: all is forgotten first.
    void add(const ClusterSnapshot& snapshot);
    void clear();

    // Oldest first, all of them; empty for an unknown id.
    const std::deque<LoadSample>& samples(ShardId shard) const;
    const std::deque<NodeSample>& samples(NodeId node) const;
    const std::deque<ClusterSample>& cluster() const { return cluster_; }
    const std::deque<CheckpointInfo>& checkpoints() const { return checkpoints_; }  // ids grow
    const std::deque<EventSnapshot>& events() const { return events_; }             // seqs grow
    // Of intervals; the first one of a shard is how it was found.
    const std::deque<IntervalChange>& decisions() const { return decisions_; }
    const std::deque<RecoverySnapshot>& recoveries() const { return recoveries_; }  // seqs grow
    // Newest state of each move, in order of plan and shard.
    const std::deque<MoveSnapshot>& moves() const { return moves_; }
    const std::deque<AssignmentEntry>& logEntries() const { return logEntries_; }  // indices grow
    const std::deque<PlansSample>& plans() const { return plans_; }

    // How many of the oldest were dropped so far: position i of a deque is number dropped + i.
    std::uint64_t checkpointsDropped() const { return checkpointsDropped_; }
    std::uint64_t eventsDropped() const { return eventsDropped_; }
    std::uint64_t recoveriesDropped() const { return recoveriesDropped_; }
    std::uint64_t logEntriesDropped() const { return logEntriesDropped_; }
    // Grows with every clear(), so that a model knows when to begin anew.
    std::uint64_t generation() const { return generation_; }

    // A past moment's samples, as a file keeps them; call with growing times.
    void addPast(const ClusterSnapshot& snapshot) { addSamples(snapshot, false); }
    // The same of moments before all that is remembered, oldest first, as far as there is room; and
    // the events, recoveries and checkpoints of that time.
    void addBefore(const std::vector<std::shared_ptr<const ClusterSnapshot>>& past);
    // What happened, as add(), of a snapshot that measured nothing.
    void addWithoutSamples(const ClusterSnapshot& snapshot);

private:
    bool isNew(const ClusterSnapshot& snapshot);
    void addHappened(const ClusterSnapshot& snapshot);
    void addSamples(const ClusterSnapshot& snapshot, bool whole);
    void addMoves(const ClusterSnapshot& snapshot);
    static std::vector<ClusterSample> outage(WallMillis from, WallMillis to);
    void addHappenedBefore(const ClusterSnapshot& then, WallMillis watchedSince);
    void addPlans(const ClusterSnapshot& snapshot);
    void addDecisions(const ClusterSnapshot& snapshot);

    std::uint64_t lastSeq_ = 0;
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

}  // namespace foreshard::ui
