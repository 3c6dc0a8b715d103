#pragma once
// What the members of a replicated log hold and say to each other. Values only; the rules are in
// engine/storage/consensus/raft_core.h.
#include "engine/common/base/ids.h"
#include "engine/common/base/shared_bytes.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace foreshard {

using MemberId = Id<struct MemberTag, std::uint32_t>;
inline std::string nameOf(MemberId id) { return "member " + std::to_string(id.value); }

// Number of a leadership: 1, 2, 3...; at most one leader each.
using Term = std::uint64_t;

// Names an entry: two logs with an entry of the same place are the same up to it.
struct LogPlace {
    LogIndex index = 0;
    Term term = 0;
    friend bool operator==(const LogPlace&, const LogPlace&) = default;
};

// Who belongs to the log from the entry on that holds it.
struct RaftMembers {
    std::vector<MemberId> voters;    // majorities are counted among them
    std::vector<MemberId> learners;  // get the log and count for nothing

    bool isVoter(MemberId id) const { return std::ranges::find(voters, id) != voters.end(); }
    bool has(MemberId id) const
    {
        return isVoter(id) || std::ranges::find(learners, id) != learners.end();
    }
    friend bool operator==(const RaftMembers&, const RaftMembers&) = default;
};

// Nothing: what a new leader begins its term with.
struct NoCommand {
    friend bool operator==(NoCommand, NoCommand) = default;
};

using RaftContent = std::variant<NoCommand, SharedBytes, RaftMembers>;
struct RaftEntry {
    LogPlace place;
    RaftContent what;
    friend bool operator==(const RaftEntry&, const RaftEntry&) = default;
};

// Asks for a vote in `forTerm`; as a trial it only asks whether it would be given.
struct VoteAsked {
    bool trial = false;
    Term forTerm = 0;
    LogPlace last;          // of the candidate's log
    bool handover = false;  // the leader itself has asked for this election
};
struct VoteAnswered {
    bool trial = false;
    Term forTerm = 0;
    bool granted = false;
};
struct EntriesSent {
    std::uint64_t number = 0;  // comes back with the answer
    LogPlace before;           // of the entry in front of the first
    std::vector<RaftEntry> entries;
    LogIndex commit = 0;  // within what this message proves to be the same
};
struct EntriesAnswered {
    std::uint64_t number = 0;
    bool taken = false;
    // Taken: the logs are the same and durable up to `match`. Refused: `retry` is the end of the
    // log, or the first entry of the term that stood in the way.
    LogIndex match = 0;
    LogPlace retry;
};
// A piece of the leader's snapshot. The core leaves `data` and `end` to whoever keeps the snapshot.
struct SnapshotPart {
    std::uint64_t number = 0;
    LogPlace last;  // the entry up to which it stands for the log
    RaftMembers members;
    std::uint64_t position = 0;
    SharedBytes data;
    bool end = false;
};
// Asks for the part at `position`.
struct SnapshotAnswered {
    std::uint64_t number = 0;
    LogPlace last;
    std::uint64_t position = 0;
};
// Stand for election now: the leader hands over.
struct StandNow {};

using RaftBody = std::variant<VoteAsked, VoteAnswered, EntriesSent, EntriesAnswered, SnapshotPart,
                              SnapshotAnswered, StandNow>;

struct RaftMessage {
    MemberId from;
    MemberId to;
    Term term = 0;  // that the sender is in
    RaftBody body;
};

// On disk: the term that a member is in, and whom it has voted for.
struct RaftVote {
    Term term = 0;
    bool given = false;
    MemberId to;
};
// On disk: whatever the log had up to `last` is in the state machine.
struct RaftBase {
    LogPlace last;
    RaftMembers members;
};

}  // namespace foreshard
