#pragma once
// FollowerProgress decides what the leader sends one other member next: entries ahead of the
// answers while all goes well, one question at a time while it is not known where the two logs
// part, a snapshot when the log does not go back that far. Pure.
//
// Every message has a number that comes back with its answer. A refusal that answers a message from
// before the last turn says nothing new; without the number, late refusals would turn the member to
// and fro and multiply the traffic.
#include "engine/storage/consensus/raft_effects.h"
#include "engine/storage/consensus/raft_log.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>

namespace foreshard {

class FollowerProgress {
public:
    struct Limits {
        std::size_t messageBytes = 256U << 10U;
        std::size_t unansweredMax = 32;
        Nanos resendAfter = 100ms;  // without an answer that brings it further
    };

    FollowerProgress(Instant now, LogIndex next) : next_(next), heard_(now), moved_(now) {}

    // The next body to send, with number `number`; nothing when it must wait for answers or has
    // all.
    std::optional<RaftBody> next(Instant now, const RaftLog& log, LogIndex commit,
                                 std::uint64_t number, const Limits& limits);
    // Says no more than that the leader is there, and what is committed.
    EntriesSent heartbeat(const RaftLog& log, LogIndex commit, std::uint64_t number) const;

    // `number`: of the next message to anybody.
    void take(Instant now, const EntriesAnswered& answer, const RaftLog& log, std::uint64_t number);
    void take(Instant now, const SnapshotAnswered& answer);

    // Up to here its log is known to be the same, and durable.
    LogIndex match() const { return match_; }
    Instant heard() const { return heard_; }
    // The highest number that it has answered.
    std::uint64_t answered() const { return answered_; }
    bool getsSnapshot() const { return snapshot_.has_value(); }

private:
    struct Snapshot {
        LogPlace last;
        std::uint64_t position = 0;
    };
    EntriesSent ask(Instant now, const RaftLog& log, LogIndex commit, std::uint64_t number);
    SnapshotPart part(Instant now, const RaftLog& log, std::uint64_t number);
    void turnTo(LogIndex next, std::uint64_t number);
    void note(Instant now, std::uint64_t number);

    LogIndex match_ = 0;
    LogIndex next_;           // the first entry that was not sent
    bool asking_ = false;     // where the logs part
    bool waiting_ = false;    // for the answer to a question or a part
    std::uint64_t turn_ = 0;  // the first number since `next_` was last set back
    std::deque<std::uint64_t> unanswered_;
    std::uint64_t answered_ = 0;
    Instant heard_;
    Instant moved_;  // when it last got further, or was last tried anew
    std::optional<Snapshot> snapshot_;
};

}  // namespace foreshard
