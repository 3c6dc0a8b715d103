#pragma once
// One worker process of a simulated partitioned cluster. It restores its partition from the
// partition log, runs an engine and a sink on a network of its own, and reports to the agent.
#include "engine/common/model/table_time.h"
#include "engine/simulation/partitions/cluster_context.h"

namespace foreshard {
class Agent;
class CopiedRepository;
class PartitionLog;
class SinkDriver;
}  // namespace foreshard

namespace foreshard::sim {

class SimEngine;

class SimWorker {
public:
    struct Options {
        std::uint32_t partition;
        Epoch epoch;
        std::uint32_t machine;
        SimDisk& disk;
        Strand& parent;  // the agent's
        Agent& agent;
        Strand::Task destroy;  // called on `parent` after the worker has exited
    };

    SimWorker(ClusterContext& cluster, Options options);
    ~SimWorker();

    void stop();
    void exit(const std::string& reason, Epoch fencedBy = {});
    void relay(const std::string& client, SharedBytes command);
    void setTimes(const std::vector<TableTime>& times) { times_ = times; }

    const Options& options() const { return options_; }
    ProcessId process() const { return process_; }
    bool isRunning() const { return engine_ && cluster_.world.alive(process_); }
    // All shard numbers are below this; 0 until the engine runs.
    std::uint32_t shards() const;
    // Grows whenever a shard gets a new epoch or is restored.
    std::uint64_t restores() const;
    Status addResults(RowCounts& rows) const;

private:
    Status openLog();
    void restore();
    Status startEngine();
    void report();
    void fail(const Error& error);
    void observe(const std::string& from, const std::string& to, BytesView message);
    bool isZombie() const { return options_.epoch < cluster_.newestEpochs[options_.partition]; }

    ClusterContext& cluster_;
    Options options_;
    std::string directory_;
    SimNetwork& network_;
    ProcessId process_;
    std::shared_ptr<BrokerLogs> logs_;
    std::shared_ptr<Repository> repository_;
    std::function<bool()> isReachable_;  // the broker
    std::shared_ptr<SourceDoors> doors_;
    Env plain_;
    std::unique_ptr<CopiedRepository> copied_;
    std::unique_ptr<Disk> disk_;  // has the repository
    Env control_;
    std::string problem_;  // of the restore
    std::vector<TableTime> times_;
    std::unique_ptr<PartitionLog> log_;
    std::unique_ptr<SinkDriver> sink_;
    std::unique_ptr<SimEngine> engine_;
};

}  // namespace foreshard::sim
