#include "engine/simulation/partitions/cluster_context.h"

#include "engine/dataflow/shuffle/partitioned_job.h"

namespace foreshard::sim {
namespace {

class GenerationLogs final : public BrokerLogs {
public:
    GenerationLogs(std::shared_ptr<BrokerLogs> all, std::uint64_t storage)
        : all_(std::move(all)), prefix_('g' + std::to_string(storage) + '-')
    {
    }
    std::unique_ptr<BrokerLog> open(const std::string& name) override
    {
        return all_->open(prefix_ + name);
    }
    std::string describe() const override { return all_->describe(); }

private:
    std::shared_ptr<BrokerLogs> all_;
    std::string prefix_;
};

}  // namespace

std::vector<std::size_t> sinksOf(const Roster& roster)
{
    std::vector<std::size_t> sinks = {0};
    for (const char digit : roster.settings)
        sinks.push_back(static_cast<std::size_t>(digit - '0'));
    return sinks;
}

std::uint64_t partitionKey(const Roster& roster, std::uint32_t partition)
{
    return (storageOf(roster) - kFirstStorage) * PartitionShare::kCountMax + partition;
}

std::string partitionFolder(const Roster& roster, std::uint32_t machine, std::uint32_t partition)
{
    const std::string generation =
        roster.generation == 0 ? "" : "/g" + std::to_string(roster.generation);
    return 'm' + std::to_string(machine) + generation + "/p" + std::to_string(partition);
}

const ClusterShape& ClusterContext::shapeOf(std::uint32_t partition) const
{
    return shapes[partition % shapes.size()];
}

const StreamSchema& ClusterContext::schemaOf(const Roster& generation)
{
    const auto [known, isNew] = schemas.try_emplace(storageOf(generation), job.schema);
    if (!isNew) return known->second;
    const Result<PartitionedJob> divided = partitionJob(job.schema, generation.partitions);
    if (divided.ok())
        known->second = divided->schema;
    else
        violations.report("job", divided.error().message);
    return known->second;
}

std::vector<SinkUri> ClusterContext::sinkUrisOf(const Roster& generation) const
{
    std::vector<SinkUri> uris;
    for (const std::size_t sink : sinksOf(generation)) {
        SinkUri& uri = uris.emplace_back();
        uri.kind = SinkKind::kDatabase;
        uri.target = std::to_string(sink);
        uri.uri = "postgres:simulated?table=t" + uri.target;
        uri.output = sinks[sink].output;
    }
    return uris;
}

SharedSink& ClusterContext::sinkAt(const SinkUri& uri) { return sinks.at(std::stoul(uri.target)); }

std::shared_ptr<BrokerLogs> ClusterContext::logsOf(std::uint64_t storage, ProcessId process,
                                                   std::uint32_t machine)
{
    std::shared_ptr<BrokerLogs> all = broker.logs(process, machine);
    if (storage == kFirstStorage) return all;
    return std::make_shared<GenerationLogs>(std::move(all), storage);
}

PartitionLogOptions ClusterContext::copyOptions(const Roster& generation, std::uint32_t partition)
{
    PartitionLogOptions log;
    log.dataDirectory = "copy-" + std::to_string(++counts["copies"]);
    log.partition = partition;
    log.schema = schemaOf(generation);
    log.doors =
        *topicDoors({world, job.topics, [this, generation] { return hasInputOf(generation); },
                     counts["cuts_copied"]});
    log.doors.partition = {partition, generation.partitions};
    return log;
}

}  // namespace foreshard::sim
