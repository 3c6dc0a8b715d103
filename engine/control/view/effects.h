#pragma once
// What the parts of control decide, as values: a part takes (now, event) and appends effects, the
// driver performs them in their order and brings the outcome of an append back as an event with the
// ticket that it was given. So no part has a thread, a clock, a disk or a socket, and a test reads
// what was decided. (The shape is that of etcd-io/raft's Ready.)
#include "engine/common/base/crash_point.h"
#include "engine/common/base/ids.h"
#include "engine/common/base/result.h"
#include "engine/common/model/assignment.h"
#include "engine/common/model/checkpoint.h"
#include "engine/common/model/rows/dead_letter.h"
#include "engine/common/model/message.h"
#include "engine/common/model/status/snapshot.h"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace foreshard {

// Whose append it is: its outcome comes back to that part.
enum class ControlPart : std::uint8_t {
    kBegin,  // the first shard map of a start
    kOwnership,
    kListing,  // CheckpointCore
    kJudging,
    kRestoreFence,  // RestoreCore
    kRestoreOwner,
    kRestoreListing,
    kSavepoints,
    kCommands,
    kLetters,
    kBlobs,
    kReshard,
    kPool,
    kPlans
};
struct Ticket {
    ControlPart part = ControlPart::kOwnership;
    std::uint64_t number = 0;  // the part knows what it stands for
    friend auto operator<=>(const Ticket&, const Ticket&) = default;
};

struct Send {
    std::string to;
    Message message;
    std::optional<CrashPoint> passed = {};  // reported once the message is sent
};
struct Say {  // to people: an event
    EventSeverity severity = EventSeverity::kInfo;
    EventCode code = EventCode::kUnknown;
    std::string text;
};
// Appends. The driver keeps count of those under way by shard; see PendingAppends.
struct ProposeAssignment {
    AssignmentEntry entry;
    LogIndex expectVersion = 0;  // not 0: only if the shard map is at this version
    Ticket ticket;
};
struct ListCheckpoint {
    CheckpointInfo info;
    Ticket ticket;
};
struct JudgeCheckpoints {
    ShardId shard;
    std::vector<CheckpointId> ids;
    CheckpointState state = CheckpointState::kVerified;
    Ticket ticket;
};
struct ReinstateCheckpoints {
    ShardId shard;
    std::vector<CheckpointId> chain;
    Ticket ticket;
};
struct WriteLetter {
    DeadLetter letter;
    Ticket ticket;
};
struct WriteBlob {
    std::string key;
    Bytes value;
    Ticket ticket;
};
struct ChangeSavepoint {
    SavepointChanged change;
    Ticket ticket;
};
struct AcquitSuspect {
    Offset offset = 0;
};
// Frames up to and including n are in a listed checkpoint: nothing of them is under suspicion.
struct ClearSuspects {
    ShardId shard;
    FrameNo n = 0;
};
// Raises the shard's truncation fence: every Truncate from before is void.
struct RaiseFence {
    ShardId shard;
    Ticket ticket;
};
struct SendSnapshot {
    std::string to;
};
struct BeginStop {};
// Does nothing when the engine is in that state, or has ended.
struct SetState {
    EngineState state = EngineState::kRunning;
};
// The loads and intervals have been decided anew.
struct NoteLoads {};
struct RestartNode {
    NodeId node;
};
struct CallProvider {  // see NodeProvider
    enum class Kind : std::uint8_t {
        kScale,
        kDismiss,
        kRemove
    };
    Kind kind = Kind::kScale;
    std::uint32_t value = 0;  // the scale, or the node
};
// A fault on purpose: in the control log's replication, or a node or box that stands still.
struct CauseFault {
    DrillKind kind = DrillKind::kKillLeader;
    std::uint32_t member = 0;
    StandStill still = {};  // of a node or a buffer box
};
struct ChangeMember {  // of the control log
    MemberCommand change;
};
// For snapshots and the history; the driver adds the time of day, which no part knows.
struct NoteCheckpoint {
    CheckpointInfo info;
};
struct NoteMove {
    MoveSnapshot move;
};
struct NoteRecovery {
    RecoverySnapshot recovery;
};
struct NoteProposal {
    ProposalSnapshot proposal;
};
struct NoteDrill {
    DrillSnapshot drill;
};
// The engine ends with this error. What comes behind it is not performed.
struct Fail {
    Error error;
};

using Effect = std::variant<Send, Say, ProposeAssignment, ListCheckpoint, JudgeCheckpoints,
                            ReinstateCheckpoints, RaiseFence, WriteLetter, WriteBlob, AcquitSuspect,
                            ClearSuspects, SendSnapshot, BeginStop, SetState, RestartNode,
                            CallProvider, CauseFault, ChangeMember, NoteLoads, NoteCheckpoint,
                            NoteMove, NoteRecovery, NoteProposal, NoteDrill, Fail, ChangeSavepoint>;

// Nothing that moves or ends an Effect is inline: every part would compile all kinds of them.
class Effects {
public:
    Effects();
    Effects(const Effects& other);
    Effects(Effects&& other) noexcept;
    Effects& operator=(Effects other) noexcept;
    ~Effects();

    void send(std::string to, Message message);
    void send(std::string to, Message message, CrashPoint passed);
    void say(EventSeverity severity, EventCode code, std::string text);
    void fail(Error error);
    void add(Effect effect);

    const std::vector<Effect>& list() const { return list_; }
    bool empty() const { return list_.empty(); }
    std::vector<Effect> take();

private:
    std::vector<Effect> list_;
};

}  // namespace foreshard
