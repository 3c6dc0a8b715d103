#pragma once
// What a simulated worker does between its claim and the start of its engine: it fences the logs of
// the previous generation, and takes the steps of a JobChangeCore. Lives on the worker's strand.
#include "engine/job/change/job_change.h"
#include "engine/simulation/partitions/sim_worker.h"

namespace foreshard::sim {

std::vector<SinkUri> sinkUrisOf(const Roster& roster);

class SimPreparation {
public:
    // All of it outlives this object.
    struct Worker {
        SimWorker& self;
        Env& env;
        PartitionLog& log;
        BrokerLogs& logs;
        Repository& repository;
    };

    SimPreparation(ClusterContext& cluster, Worker worker, std::function<void(const Status&)> done);

    // Calls `done` at once if there is nothing to do.
    void advance();

private:
    Status retireLogs();
    Status readRecord();
    Status takeStep(JobChangeCore& change);
    void endStep(JobChangeCore& change);
    Status fillSinks(const std::vector<SinkUri>& added);

    ClusterContext& cluster_;
    Worker worker_;
    const SimWorker::Options& options_;
    std::function<void(const Status&)> done_;
    std::uint32_t nextOldLog_;
    std::optional<JobChangeCore> change_;
    Status refusal_;
};

}  // namespace foreshard::sim
