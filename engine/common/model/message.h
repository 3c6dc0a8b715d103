#pragma once
// What edge, nodes, control, predictor and consoles say to each other. Any of it may be lost, late
// or doubled: every message is idempotent, and what matters is said again until it is answered.
#include "engine/common/base/ids.h"
#include "engine/common/base/large_variant.h"
#include "engine/common/base/time.h"
#include "engine/common/model/assignment.h"
#include "engine/common/model/checkpoint.h"
#include "engine/common/model/command.h"
#include "engine/common/model/rows/dead_letter.h"
#include "engine/common/model/load.h"
#include "engine/common/model/rows/output.h"
#include "engine/common/model/producer_messages.h"
#include "engine/common/model/rows/record_cost.h"
#include "engine/common/model/scaling/offered_load.h"
#include "engine/common/model/status/snapshot_change.h"

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace foreshard {

// node -> edge: deliver frames of `shard` from `fromN` on, at most `window` bytes unapplied.
struct Subscribe : Tenure {
    NodeId node;
    std::uint32_t incarnation = 0;
    FrameNo fromN = 1;
    std::uint64_t window = 4U << 20U;
    std::uint64_t fence = 0;  // as Assign said it
    bool follows = false;     // as well
};
// edge -> node: heard you; at this moment the box ends at `lastN`. The node is live once it is
// there.
struct Subscribed : Tenure {
    FrameNo lastN = 0;
    FrameNo appended = 0;  // every frame behind this one is of the epoch in force, or a later one
};
// node -> edge: everything up to n is in the state (not yet in a checkpoint).
struct Applied : Tenure {
    NodeId node;
    FrameNo n = 0;
    std::int64_t wakeMs = kNeverMs;  // the earliest stream time that a key waits for, behind n
    FrameNo outputN = 0;             // the newest frame up to n that had outputs for the edge
    FrameNo sinkN = 0;               // the same for a sink that commits by rounds
    bool hasFailures = false;        // the shard is an output's, and has an open failure after n
};
// control -> edge: the table or its changes (route_changes.h). The newest version wins.
struct RouteTable {
    LogIndex version = 0;
    RoutingMode routing = RoutingMode::kKeyed;
    std::vector<ShardAssignment> shards;
    LogIndex base = 0;  // not 0: only the shards that changed or were removed after this version
    std::vector<ShardId> removed = {};
};
// control -> edge: recovery needs nothing up to and including n any more, and the newest checkpoint
// contains everything up to and including savedN.
struct Truncate {
    ShardId shard;
    FrameNo n = 0;
    FrameNo savedN = 0;
    std::uint64_t fence = 0;  // newest Retain or invalidation of the shard that control knows of;
                              // below the edge's: late
};
// control -> edge: recovery will need the frames of `shard` from `fromN` on again, though they were
// truncated. Said again until Retained comes.
struct Retain {
    ShardId shard;
    std::uint64_t fence = 0;  // grows per shard; a Truncate with a lower one is of before
    FrameNo fromN = 1;
    bool dryRun = false;  // only look whether they are there
};
// edge -> control: they are retained, or which are gone.
struct Retained {
    ShardId shard;
    std::uint64_t fence = 0;
    FrameNo lastN = 0;         // the box ends there for now
    FrameNo missingFirst = 0;  // not 0: these are gone, and nothing is retained
    FrameNo missingLast = 0;
    std::optional<Error> failure;  // why it could not be found out
};
// edge -> control, every tick.
struct EdgeShardReport {
    ShardTick tick;
    std::uint64_t recordsIn = 0;
    FrameNo lastN = 0;  // durable
    Offset nextOffset = 0;
    std::uint64_t bufferedBytes = 0;  // behind the newest checkpoint
    std::uint64_t bufferedRecords = 0;
    // Half of what arrives lately lies in its slots from this one on; 0: unknown, or there is none.
    std::uint32_t middleSlot = 0;
    std::uint32_t hottestSlotPpm = 0;  // of that, how much is in one slot alone
    Bytes hottestKey;  // of that slot, or its beginning; empty: unknown, or not worth a word
    FrameNo deletedN = 0;  // the newest frame that retention has deleted
    std::uint32_t hottestSlot = 0;  // of `hottestKey`
};
struct EdgeReport {
    LogIndex routeVersion = 0;
    std::uint64_t tick = 0;
    SourceSnapshot source;
    std::uint64_t boxBytes = 0;
    std::uint64_t diskFreeBytes = 0;
    bool drained =
        false;  // the source has ended, every frame is durable and applied by a subscriber
    std::optional<Error> failure;  // why the edge had to stop
    std::vector<EdgeShardReport> shards;
    SourceOffer offer = {};
    LogIndex holdsVersion = 0;
    std::vector<HeldFrames> held = {};
    std::vector<EdgeStageReport> stages = {};
    bool awaitsInput = false;  // see RoundCore::Standing
};
// Where a shard's slots change: between its last frame of an epoch before `since` and the first
// behind that. A state from in front of it is worked on there, whoever replays the frames.
struct Seam {
    Epoch since;  // 0: the slots have never changed
    std::vector<SlotRange> slots = {};
    // New shards that get a part of the state, and are owned by nobody before they have it.
    std::vector<ShardAssignment> births = {};
    ShardId takesFrom = kNoShard;            // this one's state is taken over
    Epoch takesSince = {};                   // from which that one gets no more records
    std::vector<CheckpointInfo> taken = {};  // it, in its end; empty: it is not there yet
    // Slots that another shard of this seam has, too: what a new shard takes of them is gone here,
    // and what is taken over is merged.
    std::vector<SlotRange> shared = {};
};
// control -> node: you own the shard at this epoch; restore `chain` (full first) and subscribe
// behind it. Said again when `seam.taken` is there.
struct Assign : Tenure {
    std::uint32_t intervalMs = 1000;
    std::vector<CheckpointInfo> chain;  // empty: start from nothing at n = 1
    RestoreCause cause = RestoreCause::kStart;
    std::vector<RecordPlace> dead;  // behind the chain: to be left out
    std::vector<Suspect> suspects;  // behind the chain: have ended processes before
    std::uint64_t fence = 0;  // see Truncate: what was sent before the last invalidation is void
    Seam seam = {};
    // Another node owns the shard in this epoch: keep the same state as that one, without a
    // checkpoint or an output, until a later Assign gives the shard to you.
    bool follows = false;
    // Meant for the node's life with this number. An epoch is of one life: a later one that took it
    // over would be served by nobody. 0: any.
    std::uint32_t incarnation = 0;
    std::uint32_t stage = 0;
    // No checkpoint has the state that the shard took over from others: replay their frames.
    bool replaysAncestors = false;
};
// control -> node: forget the shard at once; a newer epoch lives elsewhere.
struct Revoke : Tenure {};
struct SetInterval : Tenure {
    std::uint32_t intervalMs = 1000;
};
struct CheckpointNow : Tenure {
    CheckpointReason reason = CheckpointReason::kCommand;
};
// control -> node: what has become of a checkpoint; a node repeats CheckpointDone until it hears
// that.
enum class CheckpointOutcome : std::uint8_t {
    kListed = 0,       // `id` is in the log
    kFenced = 1,       // the epoch is over: the node drops the shard
    kFullWanted = 2,   // what the node builds on is invalidated: an announced delta is not listed,
                       // the next one must be full and is due now
    kInvalidated = 3,  // `id` was listed, and has been invalidated since; the next one must be full
};
template <>
inline constexpr std::array kNames<CheckpointOutcome> = {"listed", "fenced", "full wanted",
                                                         "invalidated"};
struct CheckpointAnswer : Tenure {
    CheckpointOutcome outcome = CheckpointOutcome::kListed;
    CheckpointId id = {};  // of kListed and kInvalidated; with kFullWanted: it answers none
};
// node -> control: stored and synced, please list it.
struct CheckpointDone {
    NodeId node;
    CheckpointInfo info;
};
struct Recovered : Tenure {
    NodeId node;
    RestoreCause cause = RestoreCause::kStart;
    std::int64_t loadMicros = 0;
    std::int64_t replayMicros = 0;
    std::uint64_t recordsReplayed = 0;
};
// node -> control: the operator has failed on this record too often; the shard waits, and says it
// again until it hears Quarantined.
struct Poisoned {
    NodeId node;
    Epoch epoch;
    DeadLetter letter;
};
// control -> node: the record is in the dead-letter log; go on without it.
struct Quarantined : Tenure {
    Offset offset = 0;
};
struct NodeShardReport : Tenure {
    ShardState state = ShardState::kUnowned;
    FrameNo applied = 0;
    Offset appliedOffset = 0;  // one past the last applied
    std::uint64_t recordsApplied = 0;
    std::int64_t busyNanos = 0;  // what its records took so far: Strand::used()
    std::int64_t checkpointNanos = 0;
    std::uint32_t intervalMs = 0;
    std::uint64_t outputsPending = 0;  // batches that no sink has confirmed yet
    std::uint64_t outputBytes = 0;     // of them, in memory
    bool outputsFull = false;          // so many that nothing is applied
    FrameNo outputFloor = 0;           // the sink has confirmed everything up to here
    std::int64_t lagMicros = 0;        // from when its newest records were due to when it had them
    bool unborn =
        false;  // it applies its records, and has not heard that its first state is listed
    std::vector<OperatorFigures> operators = {};
    TimerReport timers = {};
    StageFigures stage = {};
};
// node -> control, every 50 ms: also the heartbeat.
struct NodeReport {
    NodeId node;
    std::uint32_t incarnation = 0;
    std::int64_t uptimeNanos = 0;
    std::int64_t busyNanos = 0;
    std::uint64_t rssBytes = 0;
    std::uint64_t netBytes = 0;
    std::vector<std::uint64_t> latencyBuckets;  // see base/latency_histogram.h; cumulative
    std::vector<NodeShardReport> shards;
    std::optional<Error> failure;                     // why the node had to stop
    std::vector<RecordCost> costs;                    // once a second; empty in the reports between
    std::vector<std::uint64_t> outputLatencyBuckets;  // likewise; empty without a sink
    std::vector<NodeShardReport> followers;           // live: as far as the owner was when it began
    std::uint64_t residentBytes = 0;                  // memory that the state of its shards uses
    std::uint64_t spilledBytes = 0;                   // size of their state files
    std::vector<TimeShare> time = {};  // with `costs`, of a process that has no control
};
// control -> edge: what records cost, from what all nodes have measured.
struct RecordCosts {
    std::vector<RecordCost> costs;
};
// control -> predictor: one batch per tick; rows in the order of `shards`.
struct PredictRequest {
    std::uint64_t tick = 0;
    std::vector<ShardTick> shards;
};
struct PredictReply {
    std::uint64_t tick = 0;
    std::string model;
    double batchMs = 0;
    std::string failure;  // not empty: no forecast, and why
    std::vector<LoadForecast> loads;
};
struct LocateRequest {
    std::uint64_t id = 0;
    std::string replyTo;
    LocateCommand what;
};
struct LocateReply {
    std::uint64_t id = 0;
    CommandReply reply;
};
// node -> control: the shard cannot be restored, because this checkpoint of the chain does not
// hold.
struct RestoreFailed : Tenure {
    NodeId node;
    CheckpointId id;
    Errc code = Errc::kCorrupt;
    std::string text;  // names file and offset
};
// control -> query: read `chain` back and check it.
struct ScrubRequest {
    std::uint64_t id = 0;
    std::vector<CheckpointInfo> chain;
};
// query -> control: all of it holds, or `bad` is the first that does not.
struct ScrubReply {
    std::uint64_t id = 0;
    CheckpointId bad;  // 0: none
    Errc code = Errc::kCorrupt;
    std::string text;
};
struct Stop {};

using MessageAlternatives =
    std::variant<Subscribe, Subscribed, Applied, RouteTable, Truncate, EdgeReport, Assign, Revoke,
                 SetInterval, CheckpointNow, CheckpointAnswer, CheckpointDone, Recovered,
                 NodeReport, PredictRequest, PredictReply, LocateRequest, LocateReply, Command,
                 CommandReply, ClusterSnapshot, Stop, OutputBatch, OutputTaken, SinkAsk, SinkStatus,
                 Poisoned, Quarantined, Retain, Retained, RestoreFailed, ScrubRequest, ScrubReply,
                 RecordCosts, Produce, Produced, SnapshotChange, CapacityRequest, CapacityReply,
                 HoldFrames, OutputRound>;
using Message = LargeVariant<MessageAlternatives>;

}  // namespace foreshard
