#pragma once
// JournalStore holds the command journal, and writes it to the control log. Lives on the machine's
// strand.
#include "engine/cluster/overview/command_journal.h"
#include "engine/cluster/partition/coordinator/coordinator_service.h"

namespace foreshard {

class JournalStore {
public:
    explicit JournalStore(const CoordinatorPort& port) : log_(port.log)
    {
        const auto& blobs = log_.state().blobs;
        if (const auto stored = blobs.find(CommandJournal::kKey); stored != blobs.end())
            journal_ = decodeCommandJournal(stored->second);
        // Another generation has other partitions and shards.
        const std::uint64_t generation = port.view.table().generation;
        if (journal_.generation != generation) journal_ = {generation};
    }

    CommandJournal& journal() { return journal_; }

    // Calls `then` once the journal is committed. A failure of the log ends the leader's term.
    void write(const std::function<void()>& then = {})
    {
        log_.propose(BlobWritten{CommandJournal::kKey, encodeCommandJournal(journal_)}, 0,
                     lifetime_.guard([then](const Result<ControlLog::Applied>& stored) {
                         if (stored.ok() && then) then();
                     }));
    }

private:
    ReplicatedLog& log_;
    CommandJournal journal_;
    Lifetime lifetime_;
};

}  // namespace foreshard
