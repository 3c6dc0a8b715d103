#pragma once
// A period of an engine's history as plain values. Every list is ordered by time.
#include "engine/common/model/status/interval_change.h"
#include "engine/common/model/status/snapshot.h"

#include <map>
#include <optional>
#include <vector>

namespace foreshard {

// Includes both ends.
struct WallRange {
    WallMillis fromMs = 0;
    WallMillis toMs = 0;
    bool has(WallMillis at) const { return at >= fromMs && at <= toMs; }
    WallMillis lengthMs() const { return toMs - fromMs; }
    friend bool operator==(const WallRange&, const WallRange&) = default;
};

struct LoadSample {
    WallMillis wallMs = 0;
    Ppm predicted = 0;  // p50
    Ppm p10 = 0;
    Ppm p90 = 0;
    Ppm actual = 0;
    std::uint32_t intervalMs = 0;
    std::uint64_t bufferedBytes = 0;
    std::uint64_t bufferedRecords = 0;
    std::uint64_t behind = 0;  // lag: records read but not yet applied
    NodeId node;
    // Empty in history written by an earlier release.
    std::optional<LoadClass> loadClass = {};
    std::optional<ShardState> state = {};
    float recordsPerSecond = 0;
    float bytesPerSecond = 0;
    std::int32_t recoveryEstimateMs = 0;
    Ppm closing = 0;
    std::uint32_t stage = 0;
};

struct NodeSample {
    WallMillis wallMs = 0;
    Ppm load = 0;
    Ppm predicted = 0;
    Ppm cpu = 0;
    NodeState state = NodeState::kUp;
};

// The changing part of an OperatorSnapshot.
struct OperatorSample {
    std::int64_t watermarkMs = kNoTime;
    std::int64_t lagMs = 0;
    OperatorFigures figures;
};

// The changing part of a PartitionSnapshot.
struct PartitionSample {
    std::int32_t node = -1;  // of its owner; -1: none
    PartitionState state = PartitionState::kUnassigned;
    Ppm load = 0;
    float recordsPerSecond = 0;
    std::uint64_t lagRecords = 0;
    std::int64_t lagMs = 0;
};

// The running totals of a ClusterSnapshot.
struct CounterSample {
    std::uint64_t recordsIn = 0;
    std::uint64_t recordsApplied = 0;
    std::uint64_t recordsRejected = 0;
    std::uint64_t sinkRows = 0;
    std::uint64_t checkpoints = 0;
    std::uint64_t checkpointBytes = 0;
    std::uint64_t recoveries = 0;
    std::uint64_t moves = 0;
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
    Offset nextOffset = 0;
    std::uint64_t recordsFiltered = 0;
    std::int64_t streamTimeMs = kNoTime;
    std::vector<OperatorSample> operators = {};
    std::optional<IntervalPolicySetting> policy = {};  // not stored
    std::uint64_t checkpoints = 0;                     // so far
    std::int64_t awayMs = 0;                           // worst-case recovery time
    std::uint64_t behind = 0;                          // of all shards
    std::uint64_t sourceLag = 0;                       // in the source's unit
    FlowSnapshot flow = {};
    Ppm load = 0;  // of all shards
    std::uint32_t nodesUp = 0;
    std::vector<StageSample> stages = {};
    std::vector<PartitionSample> partitions = {};
    std::vector<std::uint32_t> silentMembers = {};  // of the control log
    std::optional<CounterSample> counters = {};     // not stored by earlier releases
};

enum class OutageKind : std::uint8_t {
    kEngineDown = 0,
    kNotRecorded = 1,  // the process was frozen, or another machine led the cluster
    kNoContact = 2     // the console received nothing
};
template <>
inline constexpr std::array kNames<OutageKind> = {"engine-down", "not-recorded", "no-contact"};

// A period without samples. Excludes both ends.
struct Outage {
    static constexpr WallMillis kSilenceMs = 6000;  // a shorter pause of a running engine is none

    WallMillis fromMs = 0;
    WallMillis toMs = 0;
    OutageKind kind = OutageKind::kEngineDown;
    friend bool operator==(const Outage&, const Outage&) = default;
};

struct HistoryPeriod {
    std::vector<ClusterSample> cluster;
    std::map<NodeId, std::vector<NodeSample>> nodes;
    std::map<ShardId, std::vector<LoadSample>> shards;  // at some of the moments of `cluster`
    std::vector<Outage> outages;
    std::vector<EventSnapshot> events;
    std::vector<CheckpointInfo> checkpoints;
    std::vector<RecoverySnapshot> recoveries;
    std::vector<MoveSnapshot> moves;
    std::vector<IntervalChange> decisions = {};
};

LoadSample sampleOf(WallMillis wallMs, const ShardSnapshot& shard);
NodeSample sampleOf(WallMillis wallMs, const NodeSnapshot& node);
ClusterSample sampleOf(const ClusterSnapshot& snapshot);

// The time of a sample and the work that the engine had then: records applied in that second plus
// records waiting.
struct SampleMoment {
    WallMillis wallMs = 0;
    double work = 0;
};
// Downsamples the moments within `range` to at most `count`: the first, the last, and the busiest
// of each step. REQUIRES: `moments` is ordered by time, count >= 4.
std::vector<SampleMoment> busiestMoments(const std::vector<SampleMoment>& moments, WallRange range,
                                         std::size_t count);

}  // namespace foreshard
