#pragma once
// Connects a worker's PredecessorSteps and JobChangeCore to the simulated broker and sinks. Lives
// on the worker's strand.
#include "engine/cluster/worker/predecessor_steps.h"
#include "engine/job/change/job_change.h"
#include "engine/simulation/partitions/sim_worker.h"

namespace foreshard::sim {

class SimPreparation final : public PredecessorSteps {
public:
    // All of it outlives this object.
    struct Worker {
        SimWorker& self;
        Env& env;
        PartitionLog& log;
        BrokerLogs& logs;
        Repository& repository;
    };

    SimPreparation(ClusterContext& cluster, Worker worker);

    // Calls `done` at once if there is nothing to do.
    void changeSinks(std::function<void(const Status&)> done);

private:
    Result<std::shared_ptr<BrokerLogs>> openOldLogs() override;
    Result<std::shared_ptr<Repository>> openFirstRepository() override;
    Result<bool> isOwner() override { return worker_.log.isOwner(worker_.logs); }
    Result<std::vector<SinkUri>> sinks() override { return cluster_.sinkUrisOf(options_.roster); }
    Result<std::uint64_t> streamIn(const SinkUri& sink) override;
    Status empty(const Emptying& emptying) override;

    void advance();
    Status readRecord();
    Status takeStep(JobChangeCore& change);
    void endStep(JobChangeCore& change);
    Status fillSinks(const std::vector<SinkUri>& added);

    ClusterContext& cluster_;
    Worker worker_;
    const SimWorker::Options& options_;
    std::function<void(const Status&)> done_;
    std::optional<JobChangeCore> change_;
    Status refusal_;
};

}  // namespace foreshard::sim
