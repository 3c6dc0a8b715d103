#pragma once
// PartitionRestore reads a partition log, claims it unless it makes a copy, and writes the
// directory. Its calls block; one thread at a time.
#include "engine/cluster/partition/log/box_restore.h"

namespace foreshard::partition_log {

// The claim under which a directory's buffer boxes were written; all zero if unknown.
struct LocalClaim {
    Cursor cursor;
    std::uint64_t startMs = 0;
};
LocalClaim readClaim(Disk& disk, const DataDirectory& data);
// Records that the directory's buffer boxes agree with the log up to the claimant's last batch.
Status noteClaim(Disk& disk, const DataDirectory& data, const Cursor& claim, std::uint64_t startMs);

class PartitionRestore {
public:
    explicit PartitionRestore(RestoreContext context) : context_(std::move(context)) {}

    // As PartitionLog::restore().
    Status run(std::uint64_t knownEnd = 0);
    // Changes whenever run() gets further.
    std::uint64_t progress() const { return cursor().position + (boxes_ ? boxes_->progress() : 0); }
    // The last run() has failed because the repository lacks checkpoints.
    bool lacksCheckpoints() const { return lacksCheckpoints_; }
    // The last run() has failed because the log lacks its start, which no repair appends.
    bool lacksStart() const { return lacksStart_; }
    // As PartitionLog::hasAllBatches().
    bool hasAllBatches() const { return hasAllBatches_; }
    // The worker's start, but not before an earlier one of this epoch and directory.
    std::uint64_t startMs() const { return startMs_; }
    const Cursor& cursor() const { return reader_.cursor(); }
    Summary takeSummary() { return std::move(summary_); }

private:
    Status advance();
    Status findEnd();
    Status readToEnd();
    Status checkNothingIsLost() const;
    Status followRestart();
    Status rewindTo(std::uint64_t batch);
    Status copyEntries();
    Status claim();
    Result<Bytes> reinstatements();
    Status reinstateRepaired();
    Status appendEntry(BytesView entry);
    Status prepareBoxes();
    Status writeControlLog() const;
    Status writeSourceFiles() const;
    void compareWith(const LocalClaim& local);
    LocalClaim localClaim() const { return readClaim(context_.disk, context_.data); }
    Status writeLocalClaim(const Cursor& claim) const;
    Status noteFollowedOwner();

    RestoreContext context_;
    std::optional<LogExtent> extent_;
    FencedLog reader_;
    Summary summary_;
    std::uint64_t knownEnd_ = 0;
    std::uint64_t copiedEnd_ = 0;
    Cursor entryStart_;
    Pieces uncopied_;          // the records of the entries from copiedEnd_ on
    std::uint64_t owner_ = 0;  // 0: no claim was sent
    std::uint64_t startMs_ = 0;
    bool hasAllBatches_ = false;
    bool lacksCheckpoints_ = false;
    bool lacksStart_ = false;
    Bytes reinstatement_;             // a log entry
    std::uint64_t reinstatedAt_ = 0;  // its number
    std::unique_ptr<BoxRestore> boxes_;
};

}  // namespace foreshard::partition_log
