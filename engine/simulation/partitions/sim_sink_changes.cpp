#include "engine/simulation/partitions/settings_process.h"
#include "engine/simulation/partitions/sim_client.h"
#include "engine/simulation/partitions/sim_preparation.h"

namespace foreshard::sim {
namespace {

class SimSinkChanges final : public SimClient {
public:
    SimSinkChanges(ClusterContext& context, SimCluster& cluster, Instant end)
        : context_(context), process_(context, cluster), end_(end)
    {
        context.changesSinks = true;
        for (std::uint32_t i = 0; i < context.roster.partitions; ++i)
            repositories_.push_back(context.broker.repository(i, process_.id()));
        later([this] { recordJob(0); });
    }

    std::string awaited() const override { return isDone_ ? "" : "the sinks cannot be changed"; }

private:
    void later(Strand::Task task)
    {
        process_.env().strand.postAfter(1ms * process_.below(2500), std::move(task));
    }

    // Before the first change, each partition gets a record of the job as it was.
    void recordJob(std::size_t partition)
    {
        if (partition == repositories_.size()) return change();
        JobRecord first;
        first.sinks = namesOfSinks(context_.sinkUrisOf(context_.roster));
        first.schema = context_.schemaOf(context_.roster);
        putJobRecord(*repositories_[partition], process_.env().strand, first, 1,
                     [this, partition](const Status& /*stored*/) { recordJob(partition + 1); });
    }

    void change()
    {
        isDone_ = context_.world.now() >= end_;
        if (isDone_) return;
        constexpr std::array kSettings = {"", "1", "2", "12", "1", "12"};
        process_.ask(SettingsAsked{kSettings.at(process_.below(kSettings.size()))},
                     [this](const Result<Roster>& roster) {
                         if (!roster.ok())
                             context_.violations.report("settings", roster.error().message);
                         ++context_.counts["sink_changes"];
                         later([this] { change(); });
                     });
    }

    ClusterContext& context_;
    SettingsProcess process_;
    Instant end_;
    std::vector<std::shared_ptr<Repository>> repositories_;
    bool isDone_ = false;
};

}  // namespace

std::unique_ptr<SimClient> startSinkChanges(ClusterContext& context, SimCluster& cluster,
                                            Instant end)
{
    return std::make_unique<SimSinkChanges>(context, cluster, end);
}

}  // namespace foreshard::sim
