#pragma once
// Agent starts and stops one machine's workers according to the last partition table it received,
// restarts workers that exit, and reports to the coordinator. The agent needs no leader to keep its
// workers running. Lives on the machine's strand.
#include "engine/cluster/membership/slowdown.h"
#include "engine/cluster/partition/coordinator/loss_board.h"
#include "engine/cluster/partition/coordinator/partition_workers.h"
#include "engine/common/base/log.h"
#include "engine/common/env/env.h"
#include "engine/common/model/scaling/partition_table.h"

#include <map>
#include <optional>

namespace foreshard {

class Agent {
public:
    // How often a worker reports, from the start of its process. A silent worker is killed.
    static constexpr Nanos kSummaryEvery = 500ms;
    static constexpr Nanos kWorkerSilence = 10s;
    static constexpr Nanos kStopGrace = 2s;
    // A machine that returns from a failure receives its partitions within this time.
    static constexpr Nanos kShareWait = 15s;

    Agent(Env env, std::string machine, PartitionWorkers& workers, LogSink log);
    ~Agent();
    Agent(const Agent&) = delete;
    Agent& operator=(const Agent&) = delete;

    // Only a coordinator of this Roster::generation hears the agent.
    Status start(std::uint64_t generation = 0);
    // `summary` comes from worker_summary.h.
    void workerReported(std::uint32_t partition, ClusterSnapshot summary);
    // `fencedBy`: the epoch of the claim that displaced the worker, if known.
    void workerEnded(std::uint32_t partition, const std::string& reason, Epoch fencedBy = {});
    // The worker's engine has sent `message` to a client of PartitionWorkers::relay().
    void workerAnswered(std::uint32_t partition, const std::string& client, SharedBytes message);

    // Why the machine does not serve its partitions yet, or any more; empty if it does.
    std::string whyNotReady() const;
    // As of the last table; empty: unknown.
    std::string ownerOf(std::uint32_t partition) const;
    LossBoard& losses() { return losses_; }

    // Of this machine.
    void setSlowdown(Slowdown slowdown) { slowdown_ = slowdown; }
    // For new settings.
    void restartWorkers();
    // Asks the coordinator to move the partitions away. `done` is called once they have moved, or
    // no machine can take them, or with false if no leader answers.
    void drain(std::function<void(bool)> done);
    // Stops all workers permanently, tells the coordinator, and calls `done`. A worker is killed
    // after `grace`.
    void shutDown(Strand::Task done, Nanos grace = kStopGrace);

private:
    struct Worker {
        WorkerReport report;
        std::vector<ClusterSnapshot> summary;  // the newest, if any
        bool unsent = false;
        Epoch wanted;           // 0: the worker must not own the partition
        bool guest = false;     // it runs all the same
        LogIndex assigned = 0;  // the version of the row that the process was sent
        Instant started;
        Instant heard;
        Instant retryAt;
        std::optional<Instant> killAt;  // set while the worker is being stopped
        bool killed = false;
    };

    void tick();
    void take(const SharedBytes& bytes);
    void adopt(const TableUpdate& update);
    void takeTimes(const std::vector<TableTime>& times);
    void reconcile();
    void reconcile(Worker& worker, Instant now);
    void assign(Worker& worker);
    void stop(Worker& worker);
    void report();

    Env env_;
    std::string machine_;
    PartitionWorkers& processes_;
    LogSink log_;
    std::map<std::uint32_t, Worker> workers_;
    std::map<std::uint32_t, PartitionAssignment> rows_;
    AgentReport header_;  // of the next report
    LossBoard losses_;
    Slowdown slowdown_;
    Instant lastTick_;
    Instant coordinatorHeard_;
    std::vector<TableTime> times_;
    std::function<void(bool)> drained_;
    Strand::Task stopped_;
    std::optional<Nanos> stopping_;  // the grace
    std::optional<Instant> firstTable_;
    bool hasRun_ = false;      // a worker of this process has reached the running state
    bool hasStarted_ = false;  // an owner was started, or a guest has failed
    Lifetime lifetime_;
};

}  // namespace foreshard
