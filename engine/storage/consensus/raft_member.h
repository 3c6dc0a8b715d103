#pragma once
// RaftMember is one member of a replicated log as it meets the world: it gives a RaftCore its
// clock, its journal and its network, and the committed commands to a state machine. Members talk
// over the network like strangers, at "raft/<id>". Lives on the strand of its Env.
#include "engine/storage/consensus/observed_terms.h"
#include "engine/storage/consensus/raft_core.h"
#include "engine/storage/consensus/raft_journal.h"
#include "engine/common/env/env.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>

namespace foreshard {

// What the log is for. Called on the strand of its member.
class RaftMachine {
public:
    virtual ~RaftMachine() = default;
    // The next committed command; each once, but for those that a crash makes it hear again: it
    // must know them. `done` when its effect is durable.
    virtual void apply(const SharedBytes& command, File::Done done) = 0;
    // Everything that was applied.
    virtual Result<Bytes> snapshot() = 0;
    // Takes the place of everything that was applied.
    virtual void install(Bytes snapshot, File::Done done) = 0;
    // From now on its member leads, and everything committed before is applied; or no longer.
    virtual void lead(bool leads) = 0;
};

class RaftMember {
public:
    struct Options {
        RaftCore::Options core;
        RaftBase first;         // where a new log begins
        std::string directory;  // of the journal
        // Bytes of the journal beyond which it begins anew behind what the machine has.
        std::uint64_t journalBytesMax = 4U << 20U;
        std::size_t snapshotPartBytes = 256U << 10U;
        // A change of role, for people; may be empty.
        std::function<void(const RoleChange&)> onRole = {};
        // The disk has failed: the member says nothing any more.
        std::function<void(const Error&)> onFailure = {};
    };

    RaftMember(Env& env, RaftMachine& machine, Options options);
    ~RaftMember();
    RaftMember(const RaftMember&) = delete;
    RaftMember& operator=(const RaftMember&) = delete;

    static std::string nameOf(MemberId id) { return "raft/" + std::to_string(id.value); }

    Status start();
    // See RaftCore.
    Status propose(SharedBytes command);
    Status changeMembers(RaftMembers members);
    Status handOver(MemberId to);
    void stretchTimeouts(double factor) { core_->stretchTimeouts(factor); }
    // Faults on purpose: nobody hears it, and it hears nobody; its writes take 900 ms.
    void isolate(Nanos span) { isolatedUntil_ = env_.strand.now() + span; }
    void slowDisk(Nanos span) { slowUntil_ = env_.strand.now() + span; }
    // REQUIRES: start() has succeeded.
    const RaftCore& core() const { return *core_; }
    const ObservedTerms& terms() const { return terms_; }

private:
    using Write = std::variant<KeepVote, KeepEntries, KeepSnapshotPart>;
    struct Sending {  // a snapshot to whoever asks for it
        LogPlace last;
        SharedBytes data;
    };

    void take(const std::string& from, BytesView bytes);
    void tick();
    void tickLater();
    void perform(RaftEffects effects);
    void send(RaftMessage message);
    bool fill(SnapshotPart& part);
    void apply(const Apply& apply);
    void applied(LogIndex index, const Status& status);
    void sayWhoLeads();
    void writeNext();
    void writePart(const KeepSnapshotPart& keep);
    void install();
    void written(const Status& status, std::uint64_t writes);
    void shortenJournal();
    void fail(const Error& error);

    Env& env_;
    RaftMachine& machine_;
    Options options_;
    std::unique_ptr<RaftJournal> journal_;
    std::optional<RaftCore> core_;
    ObservedTerms terms_;
    std::deque<Write> writes_;
    bool writing_ = false;
    std::uint64_t written_ = 0;
    Bytes arriving_;  // a snapshot
    RaftBase arrived_;
    std::optional<Sending> sending_;
    LogIndex durable_ = 0;  // of the machine
    bool leads_ = false;
    bool failed_ = false;
    std::optional<Instant> ticks_;  // when the next tick comes
    Instant isolatedUntil_;
    Instant slowUntil_;
    Lifetime lifetime_;
};

}  // namespace foreshard
