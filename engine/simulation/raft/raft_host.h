#pragma once
// RaftHost gives a RaftCore what it asks for: a disk that finishes later, and loses what it has not
// finished in a crash, and a state machine that can tell whether anything was lost, doubled or
// changed its place. For simulations and scripts.
#include "engine/storage/consensus/raft_core.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <variant>
#include <vector>

namespace foreshard {

// Applies the commands of clients, each once, whatever was proposed again.
struct ClientLedger {
    LogIndex index = 0;
    std::uint64_t chain = 0;                      // a hash over all entries so far
    std::map<std::uint32_t, std::uint64_t> done;  // the last command of each client

    void apply(const RaftEntry& entry);
    Bytes encode() const;
    static ClientLedger decode(BytesView bytes);
    friend bool operator==(const ClientLedger&, const ClientLedger&) = default;
};

struct ClientCommand {
    std::uint32_t client = 0;
    std::uint64_t number = 0;

    Bytes encode() const;
    static ClientCommand decode(BytesView bytes);
};

class RaftHost {
public:
    // `snapshotPart`: bytes that a message takes.
    RaftHost(Instant now, RaftCore::Options options, RaftMembers members, std::size_t snapshotPart);

    // Nothing after a crash.
    RaftCore* core() { return core_ ? &*core_ : nullptr; }
    const RaftCore* core() const { return core_ ? &*core_ : nullptr; }
    const ClientLedger& ledger() const { return ledger_; }

    // Takes what the core has asked for: the disk's part waits in pending(), committed entries are
    // applied; gives the messages, and the rest for whoever watches.
    RaftEffects take(RaftEffects effects);
    // Disk writes that are not finished.
    std::size_t pending() const { return pending_.size(); }
    // The first of them is durable now.
    void finishWrite(Instant now, RaftEffects& effects);
    // Asks the disk for a snapshot of everything applied.
    void makeSnapshot();

    // The first `survive` pending writes have reached the disk all the same.
    void crash(std::size_t survive);
    void restart(Instant now);

private:
    struct OwnSnapshot {
        LogPlace last;
        RaftMembers members;
        Bytes data;
    };
    using Write = std::variant<KeepVote, KeepEntries, KeepSnapshotPart, OwnSnapshot>;
    // What survives a crash.
    struct Files {
        RaftVote vote;
        RaftLog log;
        Bytes snapshot;  // of the ledger at the log's base
        Bytes arriving;
    };
    void write(const Write& write);
    void fillPart(SnapshotPart& part) const;

    RaftCore::Options options_;
    std::size_t snapshotPart_;
    Files files_;
    std::deque<Write> pending_;
    std::uint64_t finished_ = 0;  // of the core's own
    ClientLedger ledger_;
    Bytes arriving_;  // a snapshot on its way into the ledger
    std::optional<RaftCore> core_;
};

}  // namespace foreshard
