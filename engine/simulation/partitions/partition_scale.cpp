#include "engine/simulation/partitions/partition_scale.h"

#include "engine/simulation/partitions/sim_cluster.h"

#include <algorithm>

namespace foreshard::sim {
namespace {

std::vector<ClusterShape> dividedShapes(const ScaleOptions& options)
{
    std::vector<ClusterShape> shapes;
    shapes.reserve(options.partitions);
    for (std::uint32_t i = 0; i < options.partitions; ++i)
        shapes.push_back(largeShape((options.nodes + i) / options.partitions,
                                    (options.shards + i) / options.partitions));
    return shapes;
}

TopicJob countingJob(std::uint32_t partitions)
{
    TopicJob job;
    job.schema.source =
        "kafka:broker:9092/keys?format=csv&columns=k&partitioned-by=k&partitioner=murmur2";
    job.schema.keyField = "k";
    job.schema.aggregates = "count";
    for (std::uint32_t i = 0; i < partitions; ++i)
        job.topics[{"keys", static_cast<std::int32_t>(i)}];
    return job;
}

class PartitionScaleRun {
public:
    explicit PartitionScaleRun(const ScaleOptions& options)
        : options_(options),
          random_(options.seed),
          world_(options.seed, {.runTask = [this](const auto& strand,
                                                  const auto& task) { measure(strand, task); }}),
          context_{world_, countingJob(options.partitions), dividedShapes(options)},
          cluster_(context_, options.partitions + SimCluster::kControlMachines,
                   SimCluster::kControlMachines)
    {
    }

    Result<ScaleReport> run()
    {
        produce();
        phase("start", [this] {
            if (awaitRunning()) world_.runFor(2s);
        });
        // As long as the longest checkpoint interval.
        phase("quiet", [this] { world_.runFor(10s); });
        phase("edge lost", [this] {
            cluster_.machines()[cluster_.workerOf(0)->options().machine].kill(Ending::kPowerCut);
            awaitRunning();
        });
        phase("leader lost", [this] { cluster_.changeLeader(true); });
        phase("plans", [this] { plan(); });
        phase("stop", [this] {
            producing_ = false;
            for (const auto& [key, count] : counts_)
                context_.job.results[key + ',' + std::to_string(count) + ','] = 1;
            world_.runFor(1s);
            cluster_.await("progress", [this] { return cluster_.checkCaughtUp(); });
        });
        if (const auto& violation = context_.violations.first())
            return Error{violation->checker == "progress" ? Errc::kTimeout : Errc::kCorrupt,
                         violation->text};
        if (std::string wrong = cluster_.checkResults(); !wrong.empty())
            return Error{Errc::kCorrupt, std::move(wrong)};
        report_.traceHash = world_.traceHash();
        return std::move(report_);
    }

private:
    void measure(const SimStrand& strand, const Strand::Task& task)
    {
        if (!options_.realNow) return task();
        const Instant before = options_.realNow();
        task();
        used_[&strand] += options_.realNow() - before;
    }

    void produce()
    {
        if (!producing_) return;
        const Bytes key =
            'k' + std::to_string(random_.below(std::uint64_t{options_.shards} * kKeysAShard));
        context_.job.topics[inputOfKey("keys", key, options_.partitions)].push_back(
            {world_.now(), key});
        ++counts_[key];
        ++report_.records;
        world_.at(world_.now() + Nanos{1s} / (options_.nodes * kRecordsANode),
                  [this] { produce(); });
    }

    bool awaitRunning()
    {
        return cluster_.await("progress", [this] { return cluster_.checkRunning(); });
    }

    // Ten a second for each partition. A refused plan is replaced by another.
    void plan()
    {
        const std::uint64_t& accepted = context_.counts["commands_accepted"];
        while (accepted < options_.plans && !context_.violations.any()) {
            cluster_.await("progress", [&, before = accepted] {
                for (std::uint32_t i = 0; i < options_.partitions && accepted + i < options_.plans;
                     ++i) {
                    const SimWorker* const worker = cluster_.workerOf(i);
                    if (worker != nullptr && worker->shards() > 0)
                        cluster_.send(
                            cluster_.leader(),
                            SimCluster::drawPlan(random_, worker->shards(), options_.partitions),
                            i);
                }
                return accepted > before ? "" : "no plan is accepted";
            });
        }
        world_.runFor(1s);
        awaitRunning();
    }

    void phase(const char* name, const std::function<void()>& work)
    {
        if (context_.violations.any()) return;
        const Instant began = world_.now();
        work();
        ScalePhase made{name, toSeconds(world_.now() - began)};
        for (const auto& [strand, used] : std::exchange(used_, {})) {
            const double share = toSeconds(used) / made.seconds;
            const auto note = [share](double& most) { most = std::max(most, share); };
            const std::string& part = strand->name();
            if (part == "machine" || part == "control") made.allControl += share;
            if (part == "machine") note(made.coordinator);
            if (part == "control") note(made.control);
            if (part == "log") note(made.logWriter);
            if (part == "edge") note(made.edge);
            if (part.starts_with("node/")) note(made.busiestNode);
        }
        report_.phases.push_back(made);
    }

    const ScaleOptions& options_;
    SplitMix64 random_;
    std::map<const SimStrand*, Nanos> used_;  // in the current phase
    std::map<Bytes, std::uint64_t> counts_;
    bool producing_ = true;
    ScaleReport report_;
    World world_;
    ClusterContext context_;
    SimCluster cluster_;
};

}  // namespace

Result<ScaleReport> simulatePartitionsAtScale(const ScaleOptions& options)
{
    return PartitionScaleRun(options).run();
}

}  // namespace foreshard::sim
