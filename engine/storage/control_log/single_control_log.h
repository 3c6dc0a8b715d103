#pragma once
// A control log on this disk: a journal below `control/` (FORMAT.md). With one member a commit is
// durable on this machine and nowhere else; of several, each has such a log, and an entry is
// written once a majority holds it (replicateBy). What is proposed close together is one append:
// what comes while a write is under way, and what may wait a moment (mayWait). When most of the
// journal is history, a snapshot of the state is written at the head of a new segment, and the old
// one goes. Lives on the control strand.
#include "engine/storage/control_log/control_log.h"
#include "engine/storage/control_log/letter_places.h"
#include "engine/common/env/env.h"
#include "engine/storage/journal/journal.h"
#include "engine/common/model/data_directory.h"

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

class SingleControlLog final : public ControlLog {
public:
    // The journal is written anew when it is this much larger than four times its snapshot.
    static constexpr std::uint64_t kSnapshotBytesMin = 1U << 20U;
    // How long a checkpoint that an interval has triggered waits for others.
    static constexpr Nanos kListedWait = 10ms;
    // How long the verdict "verified" waits for others; the scrub waits with it.
    static constexpr Nanos kVerifiedWait = 10ms;
    // Changes of the shard map that a snapshot keeps for people to see.
    static constexpr std::size_t kRecentMax = 64;

    // `keepCheckpoints`: listed per shard beyond the newest two verified ones, from now on.
    static Result<std::unique_ptr<SingleControlLog>> open(
        Env& env, const DataDirectory& dataDirectory, std::uint32_t keepCheckpoints = 0,
        std::uint64_t snapshotBytesMin = kSnapshotBytesMin);

    // The state that a data directory's log leads to, and every change of the shard map that it
    // still tells of; for tools, also beside a running engine.
    using Visit = std::function<void(const AssignmentEntry&)>;
    static Result<ControlState> read(Disk& disk, const DataDirectory& dataDirectory,
                                     const Visit& visit = {});
    // The same with every checkpoint that the log still tells of (see ManifestCore::history).
    static Result<ControlState> readHistory(Disk& disk, const DataDirectory& dataDirectory);
    // All dead letters whole, in the order of the log.
    static Result<std::vector<DeadLetter>> readLetters(Disk& disk,
                                                       const DataDirectory& dataDirectory);

    void propose(ControlChange change, LogIndex expectVersion, Done done) override;
    const ControlState& state() const override { return state_; }
    void watch(std::function<void(const ControlEntry&)> watcher) override
    {
        watchers_.push_back(std::move(watcher));
    }
    RaftSnapshot view() const override;
    // Of several members: `replicate` gets the entries of each append first. They come back through
    // takeCommitted() when a majority has them, here and at every other member.
    using Replicate = std::function<Status(const SharedBytes& entries)>;
    // `term`: of the leader, for the entries.
    void replicateBy(Replicate replicate, std::function<std::uint64_t()> term)
    {
        replication_ = {std::move(replicate), std::move(term)};
    }
    // Entries that are here already are left out. `done` once they are durable.
    void takeCommitted(const SharedBytes& entries, File::Done done);
    // state() holds everything that came through takeCommitted().
    bool isSettled() const { return storing_.empty(); }
    // Another member decides from now on: whatever is not committed may still be, or never, which
    // is kTimeout.
    void giveUpProposals();
    // Everything that is committed, as a journal would begin with it; kBusy while some of it is
    // being written. And back, in place of everything.
    Result<Bytes> snapshot() const;
    void install(const Bytes& snapshot, File::Done done);

    // See Journal.
    Status filesThere() const { return journal_->filesThere(); }
    // Removes checkpoint files that hold no listed checkpoint any more.
    Status collectGarbage();

private:
    // An entry is missing when the proposal was refused or changes nothing: `outcome` is final
    // then.
    struct Proposal {
        std::optional<ControlEntry> entry;
        Result<Applied> outcome = Applied{};
        Done done;
    };
    SingleControlLog(Env& env, DataDirectory dataDirectory)
        : env_(env), dataDirectory_(std::move(dataDirectory))
    {
    }
    Status cutUnfinishedSnapshot(bool unfinished, std::uint64_t newest);
    Status prepare(ControlChange& change, LogIndex expectVersion) const;
    void flushBy(Instant when);
    void flushWhenDue();
    void flush();
    void store(std::deque<Proposal> batch, const SharedBytes& entries, File::Done done);
    void written(const std::deque<Proposal>& batch, const Status& status);
    void goOn();
    void committed(const ControlEntry& entry);
    bool writeSnapshotWhenDue();
    Result<Bytes> encodeState(LetterPlaces& letters, bool replaces) const;

    Env& env_;
    DataDirectory dataDirectory_;
    std::uint32_t keepMin_ = 2;
    std::uint64_t snapshotBytesMin_ = kSnapshotBytesMin;
    std::uint64_t snapshotAt_ = 0;  // bytes of the journal at which the next one is due
    Lifetime lifetime_;
    std::unique_ptr<Journal> journal_;
    ControlState state_;
    ControlState ahead_;  // state_ and what was accepted since
    std::deque<AssignmentEntry> recent_;
    LetterPlaces letterAt_;
    std::deque<Proposal> waiting_;
    std::optional<Instant> flushAt_;  // an entry waits no longer than this
    struct Replication {              // empty: there are no others
        Replicate send;
        std::function<std::uint64_t()> term;
    } replication_;
    std::deque<Proposal> sent_;                 // to them
    SharedBytes sentBytes_;                     // of those entries
    bool busy_ = false;                         // a batch of proposals is under way, or a snapshot
    std::deque<std::deque<Proposal>> storing_;  // appends that are not durable
    std::optional<Error> broken_;  // why an append failed; every later proposal fails with it
    std::vector<std::function<void(const ControlEntry&)>> watchers_;
};

// kUnsupported when an earlier version, whose journals this one does not read, made the directory.
Status checkMadeByThisVersion(Disk& disk, const DataDirectory& dataDirectory);

}  // namespace foreshard
