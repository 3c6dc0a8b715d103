#pragma once
// What one member of a replicated log asks of its disk, its network and its state machine. Values
// only; the rules are in raft_core.h.
#include "engine/common/base/time.h"
#include "engine/common/model/raft.h"
#include "engine/common/model/raft_role.h"

#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

namespace foreshard {

// Why a member has changed its role, for people: "member 2 stood because it had not heard member 0
// for 312 ms".
struct RoleChange {
    enum class Why : std::uint8_t {
        kSilence,   // of the leader, for `silence`
        kHandover,  // `about` asked for it
        kElected,
        kNewerTerm,    // `about` is in it
        kNoMajority,   // answered the leader for `silence`
        kOtherLeader,  // `about` was elected
        kRemoved       // it is no voter any more
    };
    RaftRole role = RaftRole::kFollower;
    Term term = 0;
    Why why = Why::kSilence;
    std::optional<MemberId> about = {};
    Nanos silence{0};
};

// What a member asks for. The disk effects must take place one after the other, in this order,
// whatever else happens; persisted() counts them.
struct KeepVote {
    RaftVote vote;
};
struct KeepEntries {
    // The first takes the place of whatever the log had from its index on.
    std::vector<RaftEntry> entries;
};
struct KeepSnapshotPart {
    SnapshotPart part;  // position 0 begins anew; with `end` it replaces log and state machine
};
struct SendToMember {
    RaftMessage message;
};
// Committed: for the state machine, in the order of the log, each once.
struct Apply {
    std::vector<RaftEntry> entries;
};
// Everything that was committed before it was asked for is applied at `index`.
struct ReadReady {
    std::uint64_t read = 0;
    LogIndex index = 0;
};
using RaftEffect = std::variant<KeepVote, KeepEntries, KeepSnapshotPart, SendToMember, Apply,
                                ReadReady, RoleChange>;
using RaftEffects = std::vector<RaftEffect>;

}  // namespace foreshard
