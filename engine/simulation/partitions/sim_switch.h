#pragma once
// SimSwitch is the client of a change of generation (docs/internals/generations.md). It makes one
// change after another until its end, and is sometimes killed or frozen between two steps. A
// subclass chooses each change and builds the new state.
#include "engine/cluster/partition/savepoint/savepoint_messages.h"
#include "engine/job/change/job_record.h"
#include "engine/job/generation/generation.h"
#include "engine/simulation/partitions/settings_process.h"
#include "engine/simulation/partitions/sim_client.h"

namespace foreshard::sim {

// Copies of a generation's partitions on the client's disk.
struct GenerationCopy {
    std::vector<std::shared_ptr<Repository>> repositories;
    std::deque<RepositoryDisk> disks;
    std::vector<SavedPartition> partitions;
};

class SimSwitch : public SimClient {
public:
    SimSwitch(ClusterContext& context, SimCluster& cluster, Instant end);

    std::string awaited() const override { return isDone_ ? "" : "the job cannot be changed"; }

protected:
    using Objects = std::map<std::string, Pieces>;

    struct Change {
        Roster old;
        Roster next;
        bool stopsJob = true;
        bool awaitsSinks = true;  // until they have exactly the outputs of the savepoint
        RestoreDepth depth = RestoreDepth::kRecovery;
        SavepointCut cut;
        GenerationCopy stopped;
        // The new state, by partition: at most one of the first two.
        std::vector<NewPartition> divided;
        std::vector<SavedPartition> seeds;
        std::map<std::uint32_t, Objects> objects;
        std::optional<JobRecord> record;
    };

    ClusterContext& context() const { return context_; }
    SettingsProcess& process() { return process_; }
    // Adds the partitions that `into` lacks. An empty `cut` stands for the ends of the logs.
    Status copy(const Roster& roster, const SavepointCut& cut, RestoreDepth depth,
                GenerationCopy& into);
    // `whole`: the job without shuffles.
    Status divide(Change& change, const StreamSchema& whole, std::vector<SlotRange> slots = {});

private:
    using Step = void (SimSwitch::*)();

    // One run of the command.
    struct Run : Change {
        Instant deadline;  // of the current step
        std::uint64_t awaitedReply = 0;
        std::vector<std::map<ShardId, SavedShard>> outputShards;
        std::vector<std::shared_ptr<Repository>> repositories;
        std::size_t unstored = 0;  // objects
        std::size_t fenced = 0;    // logs
        Lifetime lifetime;
    };

    // Completes `next`, which has a new id. A failure skips the change.
    virtual Status plan(Change& change) = 0;
    // Repeated after kUnavailable. kBusy and kUnsupported abandon the change.
    virtual Status build(Change& change) = 0;
    // Whether the job is failing, and must be replaced even after the end.
    virtual bool isUnfinished() const { return false; }

    void after(Nanos delay, Step step);
    void proceed(Step step);
    // Proceeds to `next`, repeats `step`, or abandons the change.
    void settle(const Status& status, Step step, Step next);
    void finish(const std::string& why);
    void ask(GenerationStep step, SettingsProcess::Answer answer);
    std::uint64_t sendSavepoint(bool renews);
    void begin();
    void renew();
    void stopSources();
    void heard(const CommandReply& reply);
    Status readSavepoint();
    void copySavepoint()
    {
        settle(readSavepoint(), &SimSwitch::copySavepoint, &SimSwitch::awaitSinks);
    }
    void awaitSinks();
    void buildState() { settle(build(*run_), &SimSwitch::buildState, &SimSwitch::storeObjects); }
    void storeObjects();
    void seedLogs();
    void fenceLogs();
    void commit();
    void abandon(const std::string& why);

    ClusterContext& context_;
    SimCluster& cluster_;
    SettingsProcess process_;
    Instant end_;
    std::unique_ptr<Run> run_;
    std::uint64_t lastGeneration_ = kFirstStorage;
    bool isDone_ = false;
};

}  // namespace foreshard::sim
