#pragma once
// What an operator may ask of the engine, from the console or the command line alike.
#include "engine/common/base/bytes.h"
#include "engine/common/base/ids.h"
#include "engine/common/base/large_variant.h"
#include "engine/common/base/names.h"
#include "engine/common/base/result.h"
#include "engine/common/model/assignment.h"
#include "engine/common/model/balance_mode.h"
#include "engine/common/model/status/diagnosis.h"
#include "engine/common/model/drill.h"
#include "engine/common/model/plan_forecast.h"
#include "engine/common/model/protocol.h"
#include "engine/common/model/reply_parts.h"
#include "engine/common/model/savepoint.h"
#include "engine/common/model/scaling/autoscale.h"
#include "engine/common/model/scaling/job_management.h"
#include "engine/common/model/scaling/partition_snapshot.h"

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace foreshard {

// As the target of a split or an isolation: control chooses the least loaded node.
inline constexpr NodeId kAnyNode{UINT32_MAX};

struct StatusCommand {};  // answer: a snapshot
struct MoveCommand {
    std::vector<ShardId> shards;
    NodeId to;
};
// Some of the shard's slots go to a new shard.
struct SplitCommand {
    ShardId shard;
    NodeId to;                          // where the new one lives
    std::vector<SlotRange> slots = {};  // empty: the upper half
};
// The key's slot, with the few other keys in it, gets a shard of its own, or several that get its
// records in turn.
struct IsolateCommand {
    std::string key;
    NodeId to;
    std::uint32_t over = 1;   // so many shards
    std::uint32_t stage = 0;  // of a SQL job; 0: the only one in which the key is hot
};
// All shards of the node move to the others, and it gets none until it is let in again.
struct DrainCommand {
    NodeId node;
};
// The node gets no shard that nobody has named it for; or may again.
struct CordonCommand {
    NodeId node;
    bool lift = false;
};
// Shards move until the nodes have about as much to do as each other.
struct RebalanceCommand {};
// There are to be so many shards: the busiest are split, or the idlest merged.
struct RescaleCommand {
    std::uint32_t shards = 0;
};
// Steps that somebody has put together.
struct PlanCommand {
    std::vector<PlanStep> steps;
};
// The same for a coordinator, with moves of whole partitions after the steps.
struct ClusterPlanCommand {
    std::vector<PlanStep> steps = {};
    std::vector<PartitionStep> partitions = {};
};
// A plan ends where it is; `plan` is its index, 0 the newest that is under way. Or the move of one
// shard, which has changed nothing yet.
struct CancelCommand {
    LogIndex plan = 0;
    ShardId shard = kNoShard;
};
// A move, split or merge is taken back; `plan` is the index of its entry, 0 the newest that can be.
struct UndoCommand {
    LogIndex plan = 0;
};
// `ends` gives its slots and its state to `shard`, and is no more.
struct MergeCommand {
    ShardId shard;
    ShardId ends;
};
struct IntervalCommand {
    ShardId shard;
    std::uint32_t intervalMs = 0;  // 0: automatic
};
// A second node follows the shard all the time and owns it at once when its node dies; or none
// does.
struct StandbyCommand {
    ShardId shard;
    StandbyWish standby = StandbyWish::kOn;
};
struct CheckpointCommand {
    ShardId shard;
};
// Sets a shard back to a listed checkpoint: its state is that one's, the frames behind it are
// applied again, and the newer checkpoints are no longer listed.
struct RestoreCommand {
    ShardId shard;
    CheckpointId checkpoint;
};
struct PolicyCommand {
    IntervalPolicySetting policy;
};
struct DrillCommand {
    DrillKind kind = DrillKind::kKillNode;
    NodeId node;  // or the number of the member, box or shard, as the kind says
    ModelFault fault = ModelFault::kConstant;  // of break-model
    bool worker = false;  // with kKillNode: `node` is a partition, whose worker process is killed
};
// What becomes of a proposal of the planner; 0: of the newest open one.
struct DecideCommand {
    std::uint64_t proposal = 0;
    bool accept = true;
};
// Who of the control log's members counts. `run --members` says how many there can be.
enum class MemberChange : std::uint8_t {
    kAdd = 0,
    kRemove = 1,
    kReplace = 2  // its copy is given up, and it gets a new one from the others
};
template <>
inline constexpr std::array kNames<MemberChange> = {"add", "remove", "replace"};
struct MemberCommand {
    MemberChange change = MemberChange::kAdd;
    std::uint32_t member = 0;
};
// The leader of the control log hands over to this member.
struct TransferLeaderCommand {
    std::uint32_t member = 0;
};
// Creates a token with which machines can join as nodes; the answer is CommandReply::joinToken.
struct InviteMachineCommand {};
// Drains the machine's node, then removes the machine from the cluster permanently.
struct RemoveMachineCommand {
    std::string name;
};
// "Which shard, box, segment, checkpoint holds it?" One of offset or key.
struct LocateCommand {
    bool byKey = false;
    Offset offset = 0;
    std::string key;
    std::uint32_t partition = kNoPartition;  // whose offset it is; for the coordinator
    Bytes trails = {};                       // from a reply: look for these shuffled rows instead
    Bytes inquiry = {};  // replaces the other members; see engine/job/archive/tracing/inquiry.h
};
// Asks for the rows of a view or an operator; the answer is CommandReply::results.
struct ResultsCommand {
    static constexpr std::uint64_t kAll = UINT64_MAX;
    static constexpr std::uint64_t kBytesMax = 16U << 20U;

    std::string name = {};  // empty: the first one
    bool isView = false;    // `name` is that of a view
    bool byKey = false;
    std::string key = {};
    std::string where = {};
    std::string orderBy = {};
    std::uint64_t limit = kAll;
    Offset asOf = kAll;
    std::int64_t streamTimeMs = INT64_MIN;  // of the whole cluster
    std::uint64_t bytesMax = kBytesMax;
    bool withOpenWindows = false;
};
// Asks for the end of a machine's log; the answer is CommandReply::log. For operators only.
struct MachineLogCommand {
    std::string machine = {};  // ignored by an engine in one process
    std::string filter = {};   // only lines that contain it, in any case
    std::uint32_t lines = 500;
};
// Creates an invitation, which is returned in CommandReply::joinToken, or revokes one.
struct InvitationCommand {
    std::string name = {};
    bool isOperator = false;
    bool revoke = false;
};
// Asks for the newest input records and output rows; the answer is CommandReply::tail.
struct TailCommand {};
// Snapshots to this peer from now on; ends when the peer is silent for 5 s.
struct SubscribeCommand {};
// The same, but after a whole one only what has changed since: see SnapshotChange. To be repeated
// like the other. `has`: number of the newest snapshot that the peer has; 0: it needs a whole one.
struct FollowCommand {
    std::uint64_t has = 0;
};
// Reads a period of the history file, downsampled to at most `moments` samples.
struct HistoryCommand {
    WallMillis fromMs = 0;
    WallMillis toMs = 0;
    std::uint32_t moments = 600;
    std::uint32_t version = 2;  // the newest encoding that the client reads; 0 stands for 1
};
struct BalanceCommand {
    BalanceMode mode = BalanceMode::kPropose;
};
// The outputs continue without the rows that have put them in error.
struct SetAsideCommand {
    std::string output = {};  // empty: all
};
struct StopCommand {};  // checkpoint, close

using CommandAlternatives =
    std::variant<StatusCommand, MoveCommand, IntervalCommand, CheckpointCommand, PolicyCommand,
                 DrillCommand, LocateCommand, SubscribeCommand, StopCommand, RestoreCommand,
                 SplitCommand, MergeCommand, IsolateCommand, DrainCommand, UndoCommand,
                 CordonCommand, RebalanceCommand, RescaleCommand, CancelCommand, MemberCommand,
                 PlanCommand, FollowCommand, BalanceCommand, DecideCommand, StandbyCommand,
                 AutoscaleCommand, ExpectCommand, SeedLoadCommand, LoadHistoryCommand,
                 HistoryCommand, TransferLeaderCommand, InviteMachineCommand, RemoveMachineCommand,
                 TailCommand, SavepointCommand, MovePartitionCommand, ResultsCommand,
                 ClusterPlanCommand, ManageJobCommand, JobVersionsCommand, MachineLogCommand,
                 InvitationCommand, TestAlertCommand, SetAsideCommand>;
using CommandBody = LargeVariant<CommandAlternatives>;

struct Command {
    std::uint64_t id = 0;  // of the sender; answers carry it back
    bool dryRun = false;
    LogIndex expectVersion = 0;  // 0: any; else refused with kStale when the log has moved on
    std::string actor = "operator";
    CommandBody body;
    std::uint32_t protocol = kProtocol;  // of the sender: with another one it may only ask
    // Set: the coordinator relays the command to the engine of this partition.
    std::uint32_t partition = kNoPartition;
    // A machine that hears no leader may answer StatusCommand and MachineLogCommand itself.
    bool withoutLeader = false;
    std::string job = {};  // one that a statement has created; empty: the deployed job
};

// Where one record (or the records of one key) may be or is.
struct LocateHit {
    bool verified = false;  // read and compared; false: only the filter says maybe
    ShardId shard;
    BoxId box;
    std::string file;
    std::uint64_t position = 0;  // of the frame in the file
    FrameNo n = 0;
    Offset firstOffset = 0;  // of the matching records in that frame
    Offset lastOffset = 0;
    std::uint64_t records = 0;  // matching records in that frame
    CheckpointId checkpoint;    // the oldest checkpoint that contains the frame; 0: none yet
    Bytes line = {};            // of each, as it was read; cut at kLineBytes
    // Not 0: the hit is rows that the record caused in the input of this stage of a pipeline.
    std::uint32_t stage = 0;
    std::string stageName = {};
    static constexpr std::size_t kLineBytes = 400;
};

struct CommandReply {
    std::uint64_t id = 0;
    bool ok = true;
    Errc code = Errc::kInvalid;  // when !ok
    std::string message;         // what happened or what failed: likely cause: next step
    LogIndex version = 0;        // of the shard map after it
    std::vector<LocateHit> hits;
    SegmentCounts segments = {};
    PlanForecast forecast = {};        // of a dry run
    std::vector<PlanStep> steps = {};  // that a dry run of a plan would take
    LoadSeries series = {};            // for LoadHistoryCommand
    Bytes history = {};                // for HistoryCommand; see engine/storage/history/FORMAT.md
    std::string joinToken = {};        // a secret: never log or record it
    Tail tail = {};
    // The values of several partitions may be concatenated; see engine/job/archive/FORMAT.md.
    Bytes results = {};
    Bytes trails = {};  // for locate: the rows that have entered a shuffle
    std::vector<PartitionStep> partitions = {};  // that a dry run would move
    LogIndex plan = 0;                           // that the command has started; 0: not reported
    Bytes job = {};  // may contain passwords: never log or record it
    Bytes log = {};  // for MachineLogCommand
    RefusalParts refusal = {};

    void refuse(const Error& error);
    Error error() const;  // REQUIRES: !ok
};

}  // namespace foreshard
