#pragma once
// Starts the log of a new partition with the state of a savepoint, as if an earlier owner had
// written it (FORMAT.md). Calls block; one thread.
#include "engine/cluster/partition/log/log_summary.h"

namespace foreshard::partition_log {

struct LogStart {
    Bytes control;  // a control log journal
    std::vector<SourceAid> files;
    std::uint64_t lastBatch = 0;  // before the first that the log gets
    FrameNumbers frames;          // likewise
    WallMillis wallMs = 0;
};

class LogSeed {
public:
    LogSeed(BrokerLogs& logs, std::uint32_t partition);

    // `owner`: a random number. kInvalid: the log is in use.
    Status begin(const LogStart& start, std::uint64_t owner);
    // In place of begin(), for a log that another machine may have begun with the same batches.
    // Claims with epoch 0, and so can displace no worker. kStale: a worker has claimed the log.
    Status resume(const LogStart& start, std::uint64_t owner);
    // In place of begin(), to add batches to a log whose worker has stopped. `stopped` is that
    // worker's claim. False: another worker has continued the stream, so nothing may be added.
    Result<bool> extend(const Cursor& stopped, std::uint64_t owner);
    // The newest batch that the log had then, or that was added.
    std::uint64_t lastBatch() const { return summary_.end.batch + entry_.batches.size(); }
    const Cursor& claim() const { return claim_; }
    // The sealed frames of the next batch, in the order of their parts.
    Status add(Pieces frames, std::vector<SourceAid> files = {});
    // Adds enough batches without records for a restore, all with this position.
    Status addPlaceholders(const SourcePosition& position);
    Status flush();

private:
    Status readAll();
    Status readUntil(std::uint64_t end);
    Status claimAfter(const LogStart& start, std::uint64_t owner, std::uint64_t epoch);

    std::unique_ptr<BrokerLog> log_;
    FencedLog writer_;
    Summary summary_;  // of the entries in the log
    Cursor claim_;
    Cursor anchor_;
    Entry entry_;
    std::size_t bytes_ = 0;  // of entry_
};

}  // namespace foreshard::partition_log
