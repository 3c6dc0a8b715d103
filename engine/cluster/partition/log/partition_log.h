#pragma once
// The durable state of one partition in its broker log (docs/internals/partitions.md). Nothing here
// sleeps or takes a lock, so the simulation runs the same code.
#include "engine/common/base/log.h"
#include "engine/common/env/broker_budget.h"
#include "engine/common/env/broker_log.h"
#include "engine/connectors/source/source_doors.h"
#include "engine/dataflow/edge/box_replica.h"
#include "engine/storage/control_log/replicated_log.h"

namespace foreshard {

struct PartitionLogOptions {
    std::string dataDirectory;  // of the partition
    std::uint32_t partition = 0;
    std::uint64_t epoch = 1;  // may equal that of the previous claim
    // The partition is known to have run, so a missing or empty log is an error.
    bool mustExist = false;
    StreamSchema schema;  // the edge's, as are the doors: cuts are read again with them
    SourceDoors doors;
    std::uint64_t retainBytes = 0;  // as in BoxStore::Options; both 0: a bounded default
    Nanos retainAge{};
    std::shared_ptr<const BrokerBudget> budget = std::make_shared<BrokerBudget>();
    std::uint32_t keepCheckpoints = 0;  // these two as in ControlOptions
    std::uint64_t logSnapshotBytesMin = SingleControlLog::kSnapshotBytesMin;
    std::uint64_t snapshotBytes = 1U << 20U;  // of the log between snapshots; small in simulations
    LogSink log;                              // may be empty
    // Called for each batch whose records a restore gives up; may be empty.
    std::function<void(std::uint64_t records, const std::string& cause)> onLostInput;
};

class PartitionLog {
public:
    // `disk` outlives this object. Waits for nothing.
    PartitionLog(Disk& disk, Random& random, BrokerLogs& logs, PartitionLogOptions options);
    // After the engine's parts are closed, and while the strand of start() still exists: on that
    // strand, or after it has stopped.
    ~PartitionLog();

    // Claims the log, then makes the control log, buffer boxes and source aid files of the
    // directory agree with it. Blocks; any thread. kUnavailable: call again, which resumes.
    // kStale: another worker owns the partition. REQUIRES: nothing has those files open.
    Status restore();
    // On the control strand, after restore() and before EngineParts::start(). `failed` is called
    // once, on that strand, when the log can never be written again; kStale: fenced.
    Status start(Env& control, std::function<void(const Error&)> failed);
    // For EdgeOptions::replica and ControlOptions::member. Valid from construction on.
    std::shared_ptr<BoxReplica> replica();
    ReplicatedLog& member();
    // After kStale: the epoch of the newest claim that this worker has seen.
    std::uint64_t fencedBy() const;

private:
    struct Parts;
    std::unique_ptr<Parts> parts_;
};

enum class RestoreDepth : std::uint8_t {
    kRecovery,  // what a new owner would restore
    kHistory    // all that the log and the source's broker retain
};

// Restores a partition into a directory that no engine uses, without disturbing the owner. Blocks.
// kUnavailable: call again. kNotFound: the partition has never run.
Status copyPartition(Disk& disk, Random& random, BrokerLogs& logs,
                     const PartitionLogOptions& options, RestoreDepth depth);

}  // namespace foreshard
