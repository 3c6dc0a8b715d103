#pragma once
// StagingLog makes the rows of one partition durable until they are in Parquet
// files. Each entry is a file that only one writer can create, so an append succeeds only for a
// writer that knows the newest entry. FORMAT.md has the protocol. One thread at a time.
#include "engine/connectors/parquet/parquet_address.h"

namespace foreshard {

// Every entry has the whole state.
struct StagingState {
    std::uint64_t token = 0;      // random; tells entries with one number apart
    std::uint64_t published = 0;  // the rows up to this entry are in Parquet files
    std::uint64_t sealed = 0;     // those after `published` and up to this entry form a roll
    std::uint64_t rolls = 0;      // the number of that roll
    std::uint64_t stream = 0;     // in the names of the files
    std::int64_t stagedMs = 0;    // when the first row after `sealed` was staged; 0: there is none
    std::int64_t writtenMs = 0;
    std::uint8_t isClearing = 0;  // files are being deleted
    std::string progress = {};    // see progressText()
    std::string schema = {};      // see OutputSchema::fingerprint()

    bool hasUnpublishedRows() const { return sealed > published || stagedMs != 0; }
};

struct StagingEntry {
    static constexpr std::uint32_t kMagic = 0x53505346;  // "FSPS"

    // kCorrupt, kUnsupported.
    static Result<StagingEntry> decode(BytesView bytes);
    Bytes encode() const;

    StagingState state;
    Bytes packedRows = {};
};

// The wall clock of StagingState.
std::int64_t stagingNowMs();

class StagingLog {
public:
    static constexpr char kFolder[] = "_foreshard/";

    // `storage` outlives the log. `address` is the sink's.
    StagingLog(FileStorage& storage, const ParquetAddress& address, std::uint32_t partition);
    // The partitions that have a log.
    static Result<std::vector<std::uint32_t>> partitions(FileStorage& storage,
                                                         const std::string& root);
    // kUnavailable: the log must be loaded again.
    static Error overtaken();

    // Finds the newest entry.
    Status load();
    std::uint64_t newest() const { return newest_; }
    const StagingState& state() const { return state_; }
    FileStorage& storage() const { return *storage_; }
    std::uint32_t partition() const { return partition_; }
    // For FileStorage::create().
    std::string scratch() const { return folder_ + "tmp-"; }

    // After an error, the entry may or may not be in the log.
    Status append(StagingState state, Bytes packedRows = {});
    // These append the entries before and after a roll's files are written.
    Status seal();
    Status markPublished();
    // Gives up all staged rows.
    Status discard(StagingState state);

    // A log begins in the sink's folder, where Polars does not tolerate it, and then moves beside
    // it.
    bool hasMoved() const { return folder_ != inside_; }
    // kUnsupported: the new place cannot be written, and the log is unchanged.
    // REQUIRES: !hasMoved(), newest() > 0, and all rows are published.
    Status moveBeside();

    // REQUIRES: number > state().published.
    Result<Bytes> rowsOf(std::uint64_t number) const;
    // overtaken(): the entry was published or discarded.
    Status checkExists(std::uint64_t number) const;
    // Deletes the published entries.
    Status trim() const;
    Status removeScratch() const;
    // Deletes what is left from before the move. REQUIRES: hasMoved().
    Status removeEntriesInside() const;

private:
    std::string pathOf(std::uint64_t number) const;
    // Sets the folder, and returns the number of the newest entry, or 0.
    Result<std::uint64_t> locate();
    // In ascending order.
    Result<std::vector<std::uint64_t>> numbers() const;
    Result<StagingEntry> read(std::uint64_t number) const;

    FileStorage* storage_;
    std::string inside_;
    std::string beside_;  // without the id of the move
    std::string folder_;  // of the entries
    std::uint32_t partition_;
    std::uint64_t newest_ = 0;
    StagingState state_;
};

}  // namespace foreshard
