#pragma once
// RaftCore is one member of a replicated log: elections, replication, membership, snapshots. It has
// no threads, clock, disk or socket: time arrives with each call, and every effect leaves through
// `effects`, in the order in which it must take place. After Ongaro, "Consensus: Bridging Theory
// and Practice" (2014); each rule that departs from its plain form stands where it is applied.
//
// Whoever drives it sends the messages at once: the core itself holds back what promises something
// until the disk has it (persisted()).
#include "engine/common/base/result.h"
#include "engine/storage/consensus/election_clock.h"
#include "engine/storage/consensus/raft_effects.h"
#include "engine/storage/consensus/raft_leader.h"
#include "engine/storage/consensus/raft_log.h"

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

namespace foreshard {

class RaftCore {
public:
    struct Options {
        MemberId id;
        // A follower stands when it has not heard the leader for this long and up to a third more.
        Nanos electionTimeout = 300ms;
        Nanos heartbeat = 50ms;
        FollowerProgress::Limits limits = {};
        std::uint64_t seed = 0;  // of the moments of elections: another one for each member
    };
    // What the disk of the member had. A new log has members and nothing else.
    struct Kept {
        RaftVote vote;
        LogPlace base;  // of its snapshot
        RaftMembers members;
        std::vector<RaftEntry> entries;
    };

    RaftCore(Instant now, const Options& options, Kept kept);
    // Its parts know each other.
    RaftCore(const RaftCore&) = delete;
    RaftCore& operator=(const RaftCore&) = delete;

    // When tick() has something to do.
    Instant due() const { return due_; }
    void tick(Instant now, RaftEffects& effects);
    // Multiplies Options::electionTimeout. Safety does not depend on any timeout.
    void stretchTimeouts(double factor);
    // From anybody: what does not make sense is dropped.
    void receive(Instant now, const RaftMessage& message, RaftEffects& effects);
    // The first `count` of all KeepVote, KeepEntries and KeepSnapshotPart so far are durable.
    void persisted(Instant now, std::uint64_t count, RaftEffects& effects);
    // A snapshot of the state machine stands for everything up to `index`. REQUIRES: applied.
    void dropThrough(LogIndex index) { self_.log.dropThrough(index); }

    // These are for the leader; kUnavailable names whom to ask instead. Gives the place of the
    // first of `commands`; they are applied with these places, or, when another member leads by
    // then, perhaps never.
    Result<LogPlace> propose(Instant now, std::vector<SharedBytes> commands, RaftEffects& effects);
    // One voter at a time comes or goes (thesis, 4.1), and learns the log before it counts.
    Status changeMembers(Instant now, RaftMembers members, RaftEffects& effects);
    // ReadReady brings `read` back when the state machine has everything that was committed.
    Status read(Instant now, std::uint64_t read, RaftEffects& effects);
    Status handOver(Instant now, MemberId to, RaftEffects& effects);

    RaftRole role() const;
    Term term() const { return self_.term; }
    std::optional<MemberId> leader() const { return leaderId_; }
    const RaftSelf& self() const { return self_; }
    LogIndex applied() const { return applied_; }
    // Nothing while another member leads.
    const RaftLeader* leading() const { return leader_ ? &*leader_ : nullptr; }

private:
    struct Candidacy {
        bool trial = true;  // asks first whether it would be elected (thesis, 9.6)
        Term forTerm = 0;
        bool handover = false;
        std::uint64_t voted = 0;  // its own vote counts when so many disk effects are done
        std::set<MemberId> granted = {};
    };
    struct Arriving {  // a snapshot, of which there is so much
        LogPlace last;
        std::uint64_t position = 0;
    };

    enum class When : std::uint8_t {
        kNow,
        kKept  // once everything that was asked of the disk so far is there
    };
    void say(When when, MemberId to, RaftBody body, RaftEffects& effects);

    void follow(Instant now, Term term, RoleChange change, RaftEffects& effects);
    // False: whoever sent it cannot be the leader.
    bool hear(Instant now, const RaftMessage& message, RaftEffects& effects);
    void stand(Instant now, Candidacy candidacy, RoleChange change, RaftEffects& effects);
    void countVotes(Instant now, RaftEffects& effects);
    void lead(Instant now, RaftEffects& effects);
    // Gives the place of the first.
    LogPlace append(Instant now, std::vector<RaftEntry> entries, RaftEffects& effects);
    void advance(Instant now, RaftEffects& effects);
    void apply(RaftEffects& effects);
    Nanos patience();

    void take(Instant now, const RaftMessage& message, const VoteAsked& asked,
              RaftEffects& effects);
    void take(Instant now, const RaftMessage& message, const VoteAnswered& answer,
              RaftEffects& effects);
    void take(Instant now, const RaftMessage& message, const EntriesSent& sent,
              RaftEffects& effects);
    void take(Instant now, const RaftMessage& message, const SnapshotPart& part,
              RaftEffects& effects);

    Options options_;
    RaftSelf self_;
    LogIndex applied_ = 0;
    std::optional<MemberId> leaderId_;
    std::optional<RaftLeader> leader_;
    std::optional<Candidacy> candidacy_;
    std::optional<Arriving> arriving_;
    ElectionClock clock_;
    Instant due_;
};

}  // namespace foreshard
