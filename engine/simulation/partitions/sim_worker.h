#pragma once
// One worker process of a simulated partitioned cluster. It runs a node on a network of its own,
// and reports to the agent. As the owner, it restores its partition from the partition log and also
// runs an engine and a sink.
#include "engine/cluster/partition/coordinator/service_network.h"
#include "engine/cluster/worker/worker_core.h"
#include "engine/simulation/partitions/cluster_context.h"

namespace foreshard {
class Agent;
class CopiedRepository;
class SavepointWorker;
class SinkDriver;
}  // namespace foreshard

namespace foreshard::sim {

class SimEngine;
class SimPreparation;
class SimWorkerNode;

class SimWorker {
public:
    struct Options {
        std::uint32_t partition;
        Epoch epoch;  // 0: a guest
        std::uint32_t machine;
        SimDisk& disk;
        Strand& parent;  // the agent's
        Agent& agent;
        Strand::Task destroy;               // called on `parent` after the worker has exited
        std::function<void(Routed)> route;  // likewise on `parent`
        Roster roster;                      // that the machine had stored at the start
    };

    SimWorker(ClusterContext& cluster, Options options);
    ~SimWorker();

    void assign(const PartitionAssignment& row);
    void deliver(Routed routed) { services_.deliver(std::move(routed)); }
    void stop();
    void exit(const std::string& reason, Epoch fencedBy = {});
    void relay(const std::string& client, const SharedBytes& command);
    void setTimes(const std::vector<TableTime>& times) { times_ = times; }

    const Options& options() const { return options_; }
    ProcessId process() const { return process_; }
    bool isRunning() const { return engine_ && cluster_.world.alive(process_); }
    bool isOfOldGeneration() const
    {
        return options_.roster.generation != cluster_.roster.generation;
    }
    // All shard numbers are below this; 0 until the engine runs.
    std::uint32_t shards() const;
    // Grows whenever a shard gets a new epoch or is restored.
    std::uint64_t restores() const;
    Status addResults(RowCounts& rows) const;

private:
    void openNode();
    Result<PartitionLogOptions> logOptions();
    void advance();
    void execute(WorkerStep step, const std::function<void(const Status&)>& done);
    Status follow();
    Status restore();
    Status startSink();
    Status startEngine();
    std::function<bool()> brokerProbe() const;
    void report();
    void fail(const Error& error);
    void observe(const std::string& from, const std::string& to, BytesView message);
    bool isZombie() const
    {
        return options_.epoch != Epoch{}
               && (isOfOldGeneration()
                   || options_.epoch
                          < cluster_
                                .newestEpochs[partitionKey(options_.roster, options_.partition)]);
    }

    ClusterContext& cluster_;
    Options options_;
    std::string directory_;
    SimNetwork& network_;
    ProcessId process_;
    std::shared_ptr<BrokerLogs> logs_;
    std::shared_ptr<Repository> repository_;
    std::shared_ptr<SourceDoors> doors_;
    Env plain_;
    std::unique_ptr<CopiedRepository> copied_;
    std::unique_ptr<Disk> disk_;  // has the repository
    Strand& control_;
    WorkerCore core_{options_.roster.machines[options_.machine].name};
    std::vector<TableTime> times_;
    std::unique_ptr<PartitionLog> log_;
    ServiceNetwork services_;
    std::unique_ptr<SimWorkerNode> node_;
    struct {
        std::optional<Env> control;
        std::optional<Env> sink;
    } envs_;  // whose network reaches the nodes
    struct {
        std::unique_ptr<SimPreparation> preparation;
        std::shared_ptr<void> chunks;
        std::unique_ptr<SavepointWorker> savepoints;
        std::unique_ptr<SinkDriver> sink;
    } owner_;
    std::unique_ptr<SimEngine> engine_;
};

}  // namespace foreshard::sim
