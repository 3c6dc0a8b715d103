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
    // The sealed frames of the next batch, in the order of their parts.
    Status add(Pieces frames);
    // Adds enough batches without records for a restore, all with this position.
    Status addPlaceholders(const SourcePosition& position);
    Status flush();

private:
    std::unique_ptr<BrokerLog> log_;
    FencedLog writer_;
    Mark start_;
    Cursor anchor_;
    Entry entry_;
    std::size_t bytes_ = 0;  // of entry_
};

}  // namespace foreshard::partition_log
