#pragma once
// The durable state of one partition in its broker log (docs/internals/partitions.md). Nothing here
// sleeps, so the simulation runs the same code.
#include "engine/common/base/log.h"
#include "engine/common/env/broker_budget.h"
#include "engine/common/env/broker_log.h"
#include "engine/common/model/scaling/loss_report.h"
#include "engine/connectors/source/source_doors.h"
#include "engine/dataflow/edge/box_replica.h"
#include "engine/storage/control_log/replicated_log.h"

namespace foreshard {

class ParcelCopy;

struct PartitionLogOptions {
    std::string dataDirectory;  // of the partition
    std::uint32_t partition = 0;
    std::uint64_t epoch = 1;  // may equal that of the previous claim
    WallMillis startMs = 0;   // of this worker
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
    std::uint64_t copySegmentBytes = 4U << 20U;  // the unit of the local copy's bounds
    LogSink log;                                 // may be empty
    // Called for each batch whose records a restore gives up; may be empty.
    std::function<void(std::uint64_t records, const std::string& cause)> onLostInput;
    // Called for each batch that a restore fetches; may be empty.
    struct Fetched {
        std::uint64_t frames = 0;
        std::uint64_t loggedBytes = 0;
        std::uint64_t sourceRecords = 0;
    };
    std::function<void(const Fetched&)> onFetched;
    // When the log has more bytes than this after the newest checkpoints, the writer asks for
    // checkpoints and delays batches. Both may be empty; 0: no limit.
    std::function<std::uint64_t()> replayBytesMax;
    std::function<void()> requestCheckpoints;
    std::function<std::uint32_t()> replicas;  // of the log in the broker; empty or 0: unknown
    // A copy ends with this batch, at which the job has a savepoint.
    std::optional<std::uint64_t> lastBatch;
    // A copy reads only this many of the newest records from the source, unless recovery needs
    // more.
    Offset rereadRecordsMax = UINT64_MAX;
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
    // ErrorReason::kBrokerLoss: the log has lost entries, or ends before `knownEnd`; call again
    // if awaitsRepair(). Otherwise only another machine's directory can help.
    Status restore(std::uint64_t knownEnd = 0);
    bool awaitsRepair() const;
    // On the control strand, after restore() and before EngineParts::start(). `failed` is called
    // once, on that strand, when the log can never be written again; kStale: fenced.
    Status start(Env& control, std::function<void(const Error&)> failed);
    // For EdgeOptions::replica and ControlOptions::member. Valid from construction on.
    std::shared_ptr<BoxReplica> replica();
    ReplicatedLog& member();
    // After restore(): whether the directory proves that the broker has lost no earlier batch.
    bool hasAllBatches() const;
    // No batch is committed until releaseBatches(), because new frames would hide that a sink has
    // the outputs of lost ones. After start(), before the edge starts.
    void holdBatches();
    // Any thread may call these two.
    void releaseBatches();
    bool holdsBatches() const;
    // For EdgeOptions::parcelCopy. Usable after start().
    std::shared_ptr<ParcelCopy> parcelCopy();
    // For the machine's LossBoard. Any thread.
    LossReport losses() const;
    // Whether no worker has claimed the log since restore(). Blocks; any thread.
    Result<bool> isOwner(BrokerLogs& logs) const;
    // After restore(): higher than that of every earlier claim.
    std::uint64_t claimNumber() const;
    // After kStale: the epoch of the newest claim that this worker has seen.
    std::uint64_t fencedBy() const;

private:
    struct Parts;
    std::unique_ptr<Parts> parts_;
};

enum class RestoreDepth : std::uint8_t {
    kRecovery,  // what a new owner would restore
    kHistory,   // all that the log and the source's broker retain
    kLogged,    // all that the log retains, without the cuts that checkpoints cover
    kPosition,  // only the source position, for which no source has to answer
    kBoxes      // only the buffer boxes, which a later restore of the directory continues
};

// Restores a partition into a directory that no engine uses, without disturbing the owner. Blocks.
// kUnavailable: call again. kNotFound: the partition has never run. `knownEnd`: as in restore().
Status copyPartition(Disk& disk, Random& random, BrokerLogs& logs,
                     const PartitionLogOptions& options, RestoreDepth depth,
                     std::uint64_t knownEnd = 0);

}  // namespace foreshard
