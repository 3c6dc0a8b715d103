#pragma once
// StateSpill keeps a KeyedState within the memory budget of its process. Once it is *active*, the
// KeyTable is a write-back cache of a ColdTier: a changed entry is dirty, and a checkpoint writes
// the dirty entries to files and stores a manifest. Entries are loaded at any time, but leave or
// move only between frames. Used on the state's thread.
//
// Every timer of a clean or evicted key has an unconsumed record in a file. Consuming a record
// therefore makes its key resident and dirty.
#include "engine/query/state/keyed_state.h"
#include "engine/storage/spill/cold_tier.h"

namespace foreshard {

// Thrown by an EntryStore when StateSpill::status() has failed.
struct StateUnreadable : std::exception {};

// Estimates the memory that the resident keys use.
std::uint64_t residentBytesOf(const KeyedState& state);

class StateSpill {
public:
    // Does nothing if `store` is null. REQUIRES: the state is empty.
    static void attach(KeyedState& state, const std::shared_ptr<SpillStore>& store, Disk& disk);
    StateSpill(KeyedState& state, std::shared_ptr<SpillStore> store, Disk& disk);
    ~StateSpill();

    bool isActive() const { return state_.spilled_; }
    // After a failure the state is wrong, and nothing derived from it since may be used.
    const Status& status() const { return status_; }
    const std::shared_ptr<SpillStore>& store() const { return store_; }
    ColdTier& cold() { return cold_; }
    // Evicts keys if memory is short. The last frame cannot be taken back afterwards.
    void relieve();
    // The same for bulk loads, which nothing compacts in the background.
    void relieveAndCompact();
    // A step of a pack that is written at once. With smaller steps, every shard that takes a
    // checkpoint would hold a partly filled buffer.
    std::size_t packStepBytes() const { return store_->options().fileBytes / 4 * 3; }

    // The rest is for KeyedState.
    // Loads a key that is not resident. Null: it does not exist.
    KeyEntry* fetch(BytesView key, std::uint64_t hash);
    // Loads keys until the earliest timer of all is that of a resident key.
    void fetchTimers();
    // Visits the keys in the files, which may be deleted by now. False after a failure.
    bool forEachStoredKey(const std::function<void(BytesView key)>& visit);
    void noteDeleted(BytesView key);
    Status adopt(BytesView manifest);
    void beginPack();
    // Writes what the pack has gathered, if that fills a file or the pack is complete.
    void drainPack(bool complete);

private:
    friend class SpillReshard;

    void activate();
    void account();
    void evict();
    void compactTable();
    // Erases the entry from memory, after appending it to `dirty` if it is.
    void release(KeyEntry& entry, Bytes& dirty);
    // Empty if the key does not exist. REQUIRES: it is not resident.
    std::optional<KeyStateView> lookUp(BytesView key, std::uint64_t hash);
    KeyEntry& install(BytesView key, std::uint64_t hash, const KeyStateView& value);
    // Valid until the next call.
    KeyStateView viewOf(const StoredEntry& entry);
    // Packs the tombstones; they stay visible until the next writeRun().
    Bytes takeTombstones();
    // Of packed entries in any order; the last one of a key counts.
    SortedRun writeRun(BytesView packed);
    // Keeps the files from being deleted until the next pack.
    Bytes pinManifest(const KeyTotals& totals, SortedRuns runs);
    void note(const Status& status);

    KeyedState& state_;
    std::shared_ptr<SpillStore> store_;
    Disk& disk_;
    ColdTier cold_;
    Status status_;
    std::unique_ptr<KeyTable> deleted_;   // keys whose tombstones are in no file yet
    std::unique_ptr<KeyTable> flushing_;  // see takeTombstones(); may be null
    std::size_t deletedBytes_ = 0;
    KeyTable::Place hand_;  // of the CLOCK algorithm
    std::uint64_t residentBytes_ = 0;
    std::size_t accountedSize_ = 0;  // changes whenever residentBytes_ may have
    KeyTotals packTotals_;           // the snapshot of the pack in progress
    SortedRuns packRuns_;
    std::vector<SortedRuns> pinned_;
    std::vector<double> aligned_;
};

}  // namespace foreshard
