#pragma once
// RaftLeader is what a member knows and does only while it leads: how far the others are, what goes
// to them, what a majority holds, and whether it is still heard by one. Pure; see raft_core.h.
#include "engine/storage/consensus/follower_progress.h"
#include "engine/storage/consensus/raft_disk.h"
#include "engine/storage/consensus/raft_effects.h"
#include "engine/storage/consensus/raft_log.h"

#include <cstdint>
#include <deque>
#include <map>
#include <optional>

namespace foreshard {

// What a member is in every role.
struct RaftSelf {
    MemberId id;
    Term term = 0;
    std::optional<MemberId> vote = {};  // in this term
    RaftLog log;
    LogIndex commit = 0;
    RaftDisk disk = RaftDisk(0);
};

// More than half of the voters are in `count`.
bool isMajority(const RaftMembers& members, std::size_t count);

class RaftLeader {
public:
    struct Handover {
        MemberId to;
        Instant until;
    };

    // Its term's first entry is the next one of the log.
    RaftLeader(Instant now, const RaftSelf& self, FollowerProgress::Limits limits);

    // Sends what there is to send and room for.
    void replicate(Instant now, RaftEffects& effects);
    void heartbeat(Instant now, RaftEffects& effects);
    void take(Instant now, MemberId from, const EntriesAnswered& answer, RaftEffects& effects);
    void take(Instant now, MemberId from, const SnapshotAnswered& answer, RaftEffects& effects);
    // Follows the members of the log; whoever has left is told until that is committed.
    void adoptMembers(Instant now);

    // The last entry that may count as committed: a majority has it, and it is of this term. Older
    // ones count with it (thesis, 3.6.2).
    LogIndex committed() const;
    // Since when a majority, itself included, has been silent.
    Instant heardByMajority(Instant now) const;

    // The answer needs a majority that still takes this member for the leader, asked later than now
    // (thesis, 6.4).
    void read(std::uint64_t read, RaftEffects& effects);
    void finishReads(RaftEffects& effects);

    // Asks `to` to stand as soon as it has the whole log; nothing may be added to it meanwhile.
    void handOver(Handover handover, RaftEffects& effects);
    const std::optional<Handover>& handover() const { return handover_; }
    void endHandover() { handover_.reset(); }

    const std::map<MemberId, FollowerProgress>& followers() const { return followers_; }
    LogIndex begin() const { return begin_; }

private:
    struct Read {
        std::uint64_t read = 0;
        LogIndex index = 0;        // 0: the first entry of the term is not committed yet
        std::uint64_t number = 0;  // answers to messages from it on confirm
    };
    void send(MemberId to, RaftBody body, RaftEffects& effects) const;
    void finishHandover(RaftEffects& effects) const;
    bool confirmed(const Read& read) const;

    const RaftSelf& self_;
    FollowerProgress::Limits limits_;
    LogIndex begin_;  // the first entry of the term
    std::map<MemberId, FollowerProgress> followers_;
    std::uint64_t number_ = 1;  // of the next message
    std::deque<Read> reads_;
    std::optional<Handover> handover_;
};

}  // namespace foreshard
