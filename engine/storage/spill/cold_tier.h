#pragma once
// ColdTier is the part of a shard's state that is in files: sorted runs with size-tiered
// compaction. It knows no operator. Used on one thread, except for Compaction::step().
#include "engine/storage/spill/merged_scan.h"
#include "engine/storage/spill/spill_store.h"

namespace foreshard {

// Merges adjacent runs into one.
class Compaction {
public:
    // Of the runs from `first` on.
    Compaction(std::shared_ptr<SpillStore> store, const SortedRuns& runs, std::size_t first);
    // Builds one more file, on any thread.
    Status step();

private:
    friend class ColdTier;

    std::shared_ptr<SpillStore> store_;
    std::size_t first_;
    std::size_t end_;
    MergedScan scan_;
    const StoredEntry* next_ = nullptr;  // the first entry of the next file
    RunWriter writer_;
    bool done_ = false;
};

class ColdTier {
public:
    const SortedRuns& runs() const { return runs_; }
    void append(SortedRun run);
    // Abandons the compactions in progress.
    void replace(SortedRuns runs);

    // The key's packed entry, valid until the next call. Empty if it is absent or deleted.
    Result<BytesView> find(BytesView key, std::uint64_t hash);

    // No timer in the files is earlier.
    TimerPosition nextTimer() const
    {
        return byTimer_.empty() ? kNoTimer : byTimer_.front()->timersFrom;
    }
    // Consumes one file's timers at nextTimer(), which may be none. They may be outdated.
    Status popTimers(const std::function<void(BytesView key)>& visit);

    // Installs a finished compaction, and returns the one to continue, or null. `keys` is the
    // number of live keys. REQUIRES: no step is running.
    std::shared_ptr<Compaction> nextCompaction(const std::shared_ptr<SpillStore>& store,
                                               std::uint64_t keys);
    // The runs that were added since the oldest unfinished compaction began. Runs inherited from a
    // checkpoint or a merge do not count: their compaction may rewrite the whole state.
    std::size_t compactionBacklog() const
    {
        return compactions_.empty() ? 0 : runs_.size() - compactions_.front()->end_;
    }

private:
    using Readers = std::map<const StateFile*, PageReader>;

    void reindex();
    void install(Compaction& done);
    // The first of the runs to merge; the number of runs if no merge is due.
    std::size_t planCompaction(std::uint64_t keys) const;

    SortedRuns runs_;
    std::vector<std::vector<std::uint64_t>> lastHashes_;  // of each file of each run
    std::vector<StateFileRef*> byTimer_;                  // a heap
    std::vector<const StateFileRef*> candidates_;         // scratch for find()
    Readers entryReaders_;
    Readers timerReaders_;
    const StateFile* holdsLargePage_ = nullptr;
    // Newer runs are merged while a long compaction of older ones waits.
    std::vector<std::shared_ptr<Compaction>> compactions_;
};

}  // namespace foreshard
