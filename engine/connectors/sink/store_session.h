#pragma once
// StoreSession brings each output into a Store once. It believes nothing but the progress that the
// store holds, and reads that again after every doubt. Of two sessions the later one writes; the
// earlier one ends with kStale. Calls block, and are of one thread; errors are as of Store.
#include "engine/connectors/sink/store.h"

#include <memory>
#include <vector>

namespace foreshard {

// Whose rows a stream may replace.
struct StoreClaim {
    std::uint64_t stream = 0;  // 0: a job that has not started, and replaces nothing
    std::uint64_t owner = 0;   // the same stream, or an earlier one of its data directory
    bool force = false;        // anybody's
};

// Connects, and returns Store::preview() for that claim.
Result<std::string> previewClaim(Store& store, const StoreClaim& claim);

// For the user, if `count` rows have been set aside.
std::string refusedRowsNote(std::uint64_t count);

class StoreSession {
public:
    // `writer`: a number that no other session has.
    StoreSession(std::unique_ptr<Store> store, const StreamDescription& description,
                 std::uint64_t writer);

    // Opens the store if need be, and commits those of the batches that it has not. Without any, it
    // looks whether the store is as it was left. After kUnavailable the same may be asked again.
    // REQUIRES: the batches are sound, and each is the next one of its shard.
    Status write(std::vector<OutputBatch>& batches);

    // Opens the store without its rows. The arguments are those of StoreClaim.
    Status openAnew(std::uint64_t owner, bool force);
    // Commits the batches, whatever their frames are. REQUIRES: it is open.
    Status commit(std::span<const OutputBatch> batches);

    // What is committed.
    const ShardFrames& frames() const { return progress_.frames; }
    std::uint64_t refusedRows() const;
    std::vector<std::string> takeWarnings() { return store_->takeWarnings(); }

private:
    Status open();
    // The store's progress, if this session may go on from it; without a stream if there is none.
    Result<StoreProgress> readOwn();
    Status look();
    Status claim(StoreProgress found);

    std::unique_ptr<Store> store_;
    std::function<void(ProgressMarks&)> noteInput_;
    StoreProgress progress_;         // the least that the store must hold
    std::uint64_t predecessor_ = 0;  // the writer before this one
    bool claimed_ = false;
    bool open_ = false;
};

}  // namespace foreshard
