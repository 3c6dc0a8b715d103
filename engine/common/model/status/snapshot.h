#pragma once
// The whole cluster at one moment, as plain values: the only thing a console or `ctl` ever sees.
#include "engine/common/base/ids.h"
#include "engine/common/base/names.h"
#include "engine/common/base/time.h"
#include "engine/common/model/assignment.h"
#include "engine/common/model/balance_mode.h"
#include "engine/common/model/checkpoint.h"
#include "engine/common/model/status/diagnosis.h"
#include "engine/common/model/drill.h"
#include "engine/common/model/status/event.h"
#include "engine/common/model/status/flow_snapshot.h"
#include "engine/common/model/status/interval_gain.h"
#include "engine/common/model/load.h"
#include "engine/common/model/status/machine_snapshot.h"
#include "engine/common/model/status/operator_figures.h"
#include "engine/common/model/rows/output.h"
#include "engine/common/model/proposal.h"
#include "engine/common/model/protocol.h"
#include "engine/common/model/raft_role.h"
#include "engine/common/model/status/raft_snapshot.h"
#include "engine/common/model/rows/record.h"
#include "engine/common/model/savepoint.h"
#include "engine/common/model/scaling/autoscale.h"
#include "engine/common/model/scaling/job_management.h"
#include "engine/common/model/scaling/milestone.h"
#include "engine/common/model/scaling/partition_snapshot.h"
#include "engine/common/model/status/source_snapshot.h"
#include "engine/common/model/status/stage_snapshot.h"

#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

enum class NodeState : std::uint8_t {
    kStarting = 0,
    kUp = 1,
    kDead = 2
};
enum class ShardState : std::uint8_t {
    kUnowned = 0,
    kRestoring = 1,  // loading its checkpoint
    kReplaying = 2,  // applying what the box holds
    kLive = 3,
    kMoving = 4,  // old owner finishing, or target restoring
};
enum class EngineState : std::uint8_t {
    kStarting = 0,
    kRunning = 1,
    kDraining = 2,
    kDone = 3,
    kFailed = 4
};
template <>
inline constexpr std::array kNames<NodeState> = {"starting", "up", "dead"};
template <>
inline constexpr std::array kNames<ShardState> = {"unowned", "restoring", "replaying", "live",
                                                  "moving"};
template <>
inline constexpr std::array kNames<EngineState> = {"starting", "running", "draining", "done",
                                                   "failed"};

// Why the owner of a shard had to restore it.
enum class RestoreCause : std::uint8_t {
    kStart = 0,       // of the engine
    kNodeKilled = 1,  // a drill
    kNodeSilent = 2,  // its node said nothing for too long, or came back by itself
    kMove = 3,
    kRestore = 4  // it was set back to an older checkpoint
};
template <>
inline constexpr std::array kNames<RestoreCause> = {"start", "node killed", "node silent", "move",
                                                    "restore"};

struct ShardSnapshot {
    ShardId id;
    std::vector<SlotRange> slots;
    NodeId node;
    BoxId box;
    Epoch epoch;
    ShardState state = ShardState::kUnowned;
    LoadClass loadClass = LoadClass::kLow;
    Ppm predicted = 0;  // p50 of the next second
    Ppm predictedP10 = 0;
    Ppm predictedP90 = 0;
    std::vector<LoadForecast> ahead;  // the same for each of kHorizonMs
    Ppm actual = 0;                   // mean of the last second
    std::uint32_t intervalMs = 1000;
    std::string intervalReason;  // "medium: predicted 42 % of a node"
    IntervalCode intervalCode = IntervalCode::kUnknown;
    std::uint64_t bufferedBytes = 0;  // behind the newest checkpoint: replayed if the node died now
    std::uint64_t bufferedRecords = 0;
    std::uint64_t recordsIn = 0;
    std::uint64_t recordsApplied = 0;
    FrameNo applied = 0;
    Offset appliedOffset = 0;
    bool hasCheckpoint = false;
    CheckpointInfo lastCheckpoint;
    std::int64_t recoveryEstimateMs = 0;
    double recordsPerSecond = 0;  // arrived, over the last second
    double bytesPerSecond = 0;
    double nanosPerRecord = 0;  // what one record has cost its node lately
    bool hasStandby = false;
    NodeId standby;             // keeps its state, to take over at once
    bool standbyReady = false;  // and has all of it
    Bytes hottestKey;           // the busiest one, or its beginning; empty: none stands out
    Ppm hottestShare = 0;       // of what arrives for the shard
    Ppm waiting = 0;  // work that lies in the buffer box undone; kOneNode: a second of one node
    bool promiseKept = true;  // false: the policy is `promise`, and it would be away for longer
    Ppm closing = 0;          // the part of `predicted` that is the closing of windows
    // The retained checkpoints whose later records are retained too, ascending.
    std::vector<CheckpointId> restorable = {};
    FrameNo delivered = 0;  // the sink has confirmed the outputs of all frames up to this one
    std::uint32_t stage = 0;  // above 0, the records of the shard are the stage's input rows
    friend bool operator==(const ShardSnapshot&, const ShardSnapshot&) = default;
};

struct NodeSnapshot {
    NodeId id;
    NodeState state = NodeState::kStarting;
    std::uint32_t incarnation = 0;
    Ppm cpu = 0;                 // busy share of its strand
    Ppm load = 0;                // sum of its shards' actual
    Ppm predicted = 0;           // sum of its shards' predicted
    std::uint64_t rssBytes = 0;  // of its process
    std::uint64_t netBytes = 0;  // received so far
    std::uint32_t shards = 0;
    std::int64_t lastHeardMs = 0;
    bool cordoned = false;  // gets no shard unless somebody names it
    NodePlace place = {};
    Ppm speed = 0;  // measured; kOneNode: it takes for a record what nodes usually do; 0: unknown
    std::uint64_t residentBytes = 0;  // memory that the state of its shards uses
    std::uint64_t spilledBytes = 0;   // size of their state files
};

struct RecoverySnapshot {
    std::uint64_t seq = 0;
    WallMillis wallMs = 0;
    ShardId shard;
    RestoreCause cause = RestoreCause::kStart;
    std::int64_t detectMs = 0;
    std::int64_t loadMs = 0;
    std::int64_t replayMs = 0;
    std::int64_t totalMs = 0;
    std::uint64_t recordsReplayed = 0;
    friend bool operator==(const RecoverySnapshot&, const RecoverySnapshot&) = default;
};

enum class MovePhase : std::uint8_t {
    kFollowing = 0,   // the target gets the same state, while the source goes on
    kCommitting = 1,  // the new owner is on its way into the control log
    kRestoring = 2,   // the target takes over
    kDone = 3,
    kFailed = 4
};
template <>
inline constexpr std::array kNames<MovePhase> = {"following", "committing", "restoring", "done",
                                                 "failed"};
constexpr bool isOver(MovePhase phase)
{
    return phase == MovePhase::kDone || phase == MovePhase::kFailed;
}

struct PlanSnapshot {
    LogIndex index = 0;  // for `undo` and `cancel`
    std::string actor;
    std::string reason;
    WallMillis wallMs = 0;
    std::string obstacle = {};    // why it cannot be undone now; empty: it can
    std::uint32_t steps = 1;      // that it has; one for a plan without any of its own
    std::uint32_t left = 0;       // still to be made: it is under way
    std::string outcome = {};     // why it ended before its last step
    std::int64_t tookMs = 0;      // until the newest step
    std::int64_t pauseMs = 0;     // of the shard that paused longest
    std::int64_t expectedMs = 0;  // both as forecast; 0: nobody did
    std::int64_t expectedPauseMs = 0;
    bool undoes = false;  // it reverts another plan
    friend bool operator==(const PlanSnapshot&, const PlanSnapshot&) = default;
};

struct MoveSnapshot {
    PlanId plan;
    ShardId shard;
    NodeId from;
    NodeId to;
    MovePhase phase = MovePhase::kFollowing;
    WallMillis startedWallMs = 0;
    std::int64_t pauseMs = 0;  // so far, or in all once done
    LogIndex committedAt = 0;
    friend bool operator==(const MoveSnapshot&, const MoveSnapshot&) = default;
};

struct LatencySnapshot {  // microseconds from when a record was due at the source; all 0: none
    std::int64_t p50 = 0, p90 = 0, p99 = 0, p999 = 0, max = 0;
};

struct SinkSnapshot {
    std::string uri;  // empty: no sink
    SinkMode mode = SinkMode::kCommitted;
    std::uint64_t rows = 0;  // taken durably since the sink was started
    std::uint64_t bytes = 0;
    std::uint64_t pendingBytes = 0;  // made, but not confirmed by the sink
    std::string problem;             // "the sink does not answer: ..."
    ProblemCode problemCode = ProblemCode::kUnknown;
    bool isSlow = false;  // the problem is a write that takes long, and not an error
};

struct ClusterSnapshotFields {
    std::uint64_t seq = 0;
    WallMillis wallMs = 0;
    double uptimeSeconds = 0;
    EngineState state = EngineState::kStarting;
    std::string failure;  // the error, when kFailed
    std::string dataDirectory;
    RoutingMode routing = RoutingMode::kKeyed;
    IntervalPolicySetting policy;
    SourceSnapshot source;
    std::uint64_t recordsApplied = 0;
    double recordsPerSecond = 0;       // applied for the first time, over the last second
    double bytesPerSecond = 0;         // read, over the last second
    double recordsPerSecondOfRun = 0;  // applied since this start, over uptimeSeconds
    LatencySnapshot latency;           // until it was applied; over the last 10 s
    LatencySnapshot latencyOfRun;      // since this start
    LatencySnapshot outputLatency;     // until the sink had its output; over the last 10 s
    LatencySnapshot outputLatencyOfRun;
    std::vector<ShardSnapshot> shards;  // by id
    std::vector<NodeSnapshot> nodes;    // by id
    RaftSnapshot raft;
    std::uint64_t checkpointCount = 0;
    std::uint64_t checkpointBytes = 0;
    double checkpointOverhead = 0;  // share of node time spent on checkpoints
    std::vector<CheckpointInfo>
        checkpoints;  // newest last, at most 512; ids grow, so a reader keeps its own history
    std::vector<EventSnapshot> events;         // newest last, at most 256
    std::vector<RecoverySnapshot> recoveries;  // newest last, at most 256; moves among them
    std::uint64_t recoveriesDone = 0;          // without moves
    std::uint64_t restoresDone = 0;            // shards taken up again behind a clean end
    std::vector<MoveSnapshot> moves;           // newest last, at most 64
    std::uint64_t movesDone = 0;
    PredictorStatus predictor;
    std::uint64_t boxBytes = 0;  // on disk
    std::uint64_t diskFreeBytes = 0;
    SinkSnapshot sink;
    std::uint64_t deadLetters = 0;      // records in the dead-letter log
    std::uint64_t refusedMessages = 0;  // said by somebody who may not say that
    std::vector<PlanSnapshot> plans;    // newest last
    BalanceMode balance = BalanceMode::kOff;
    std::vector<ProposalSnapshot> proposals;  // newest last, at most 32
    std::vector<DrillSnapshot> drills;        // newest last, at most 32
    std::vector<OperatorSnapshot> operators;
    std::vector<MachineSnapshot> machines;  // empty: the engine is one process
    std::uint32_t protocol = kProtocol;
    CapacitySnapshot capacity;
    bool servesHistory = false;  // the engine answers HistoryCommand
    FlowSnapshot flow;
    std::vector<SavepointSnapshot> savepoints = {};  // oldest first
    bool listsRestorable = false;  // false: an older engine, which has no savepoints either
    std::vector<StageSnapshot> stages = {};  // empty: the job is not a pipeline
    std::vector<PartitionSnapshot> partitions = {};  // not empty: a whole partitioned cluster
    std::uint32_t partition = kNoPartition;          // set: the engine of this partition
    bool servesResults = false;                      // the engine answers ResultsCommand
    IntervalGain intervalGain = {};
    std::uint32_t movePauseMs = 0;  // the estimated pause of a shard that moves; 0: unknown
    JobSnapshot job = {};
    std::vector<Milestone> milestones = {};  // of a cluster, oldest first
    MachineUsage usage = {};                 // of an engine in one process
    std::vector<ClientInvitation> invitations = {};
    bool servesLogs = false;  // answers MachineLogCommand, and in a cluster InvitationCommand
    std::vector<TimeShare> time = {};
    std::vector<HotKey> hotKeys = {};
    Diagnosis diagnosis = {};
    std::vector<CatalogEntry> catalog = {};  // each after those that it reads
    std::string jobName = {};                // set: the status is of this job of the catalog
};

// Its special members are compiled once, in message.cpp.
struct ClusterSnapshot : ClusterSnapshotFields {
    ClusterSnapshot();
    ClusterSnapshot(const ClusterSnapshot& other);
    ClusterSnapshot(ClusterSnapshot&& other) noexcept;
    ClusterSnapshot& operator=(const ClusterSnapshot& other);
    ClusterSnapshot& operator=(ClusterSnapshot&& other) noexcept;
    ~ClusterSnapshot();
};

}  // namespace foreshard
