#pragma once
// A worker's part in finding data that the broker has lost (docs/internals/repair.md).
#include "engine/cluster/partition/log/partition_log.h"
#include "engine/common/base/atomic_shared_ptr.h"
#include "engine/common/model/cluster.h"
#include "engine/connectors/repository/copies/copied_repository.h"
#include "engine/server/host/partition_hooks.h"
#include "engine/server/partition/worker/worker_channel.h"

#include <atomic>

namespace foreshard {

// While a partition's repository has this object, its sink needs `foreshard resink`.
inline constexpr const char* kSinkAheadObject = "sink-ahead";

// Lives as long as the process. Any thread may call report() and takeReply().
class WorkerLosses {
public:
    // `disk` gets the partition's repository before openRepository().
    WorkerLosses(Disk& disk, Strand& strand, CopiedRepository::Options options)
        : disk_(disk), strand_(strand), options_(std::move(options))
    {
    }

    WorkerMessage report() const;
    void takeReply(const WorkerMessage& reply);

    // The repository for the node and the engine. Call once, before the rest.
    Result<std::shared_ptr<Repository>> openRepository(const Roster& roster);
    // Waits for the machine's first reply, and then calls PartitionLog::restore().
    Status restore(PartitionLog& log);
    Status addHooks(PartitionHooks& hooks);
    // Before any part starts.
    void addCopies(EdgeOptions& edge) const { edge.parcelCopy = parcelCopy_; }
    // After a failure of the engine. A sink that was ahead must stop the next workers too, whose
    // new frames would hide that it has the outputs of lost ones.
    void storeSinkMarker(BrokerLogs& logs);

private:
    static constexpr std::uint64_t kUnknown = UINT64_MAX;

    std::string markerPath() const;

    Disk& disk_;
    Strand& strand_;
    CopiedRepository::Options options_;
    std::atomic<std::uint64_t> logEnd_{kUnknown};
    std::atomic<PartitionLog*> log_{nullptr};
    AtomicSharedPtr<CopiedRepository> repository_;
    std::shared_ptr<ParcelCopy> parcelCopy_;
};

}  // namespace foreshard
