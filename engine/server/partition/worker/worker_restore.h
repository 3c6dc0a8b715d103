#pragma once
// WorkerRestore fills a worker's directory from the partition log: ahead of time while the worker
// is the target of a move, and with a claim when it has become the owner. Lives as long as the
// process.
#include "engine/control/view/failover_model.h"
#include "engine/server/partition/broker_watch.h"
#include "engine/server/partition/urgent_checkpoints.h"
#include "engine/server/partition/worker/worker_losses.h"

namespace foreshard {

class WorkerRestore {
public:
    // Borrows the first three. `disk` gets the partition's repository before the first call.
    WorkerRestore(PosixDisk& disk, const Strand& clock, WorkerLosses& losses, LogSink log)
        : disk_(disk), clock_(clock), losses_(losses), say_(std::move(log))
    {
    }

    // These two block, may be repeated after a failure, and are for one thread.
    Status follow(const EngineHostOptions& options);
    Status claim(EngineHostOptions& options, Epoch epoch);

    // Any thread. Null until claim() has reached the repository.
    PartitionLog* log() { return logMade_ ? &*log_ : nullptr; }
    // These two require a successful claim().
    BrokerWatch& watch() { return *watch_; }
    void update(EngineHost& engine, const ClusterSnapshot& status, PartitionSnapshot& row);
    // On control's strand, after the log has started. That strand lasts as long as the process.
    std::shared_ptr<FailoverModel> makeFailoverModel(const EngineOptions& engine, Strand& control);

private:
    Status attempt(const EngineHostOptions& options, Epoch epoch);
    void rehearse(Strand& control) const;
    void noteLoss(std::uint64_t records, const std::string& cause);

    PosixDisk& disk_;
    const Strand& clock_;
    WorkerLosses& losses_;
    LogSink say_;
    SystemRandom random_;
    std::shared_ptr<void> lock_;  // of the directory, until it is restored
    std::optional<PartitionLog> log_;
    std::atomic<bool> logMade_{false};
    std::unique_ptr<BrokerWatch> watch_;
    Reread atStart_;
    struct {
        std::shared_ptr<BrokerLogs> logs;
        PartitionLogOptions options;
        std::shared_ptr<FailoverModel> model;
    } rehearsed_;
    UrgentCheckpoints checkpoints_;
    std::atomic<std::uint64_t> lostRecords_{0};
};

}  // namespace foreshard
