#include "engine/cluster/partition/log/generation_fence.h"
#include "engine/cluster/partition/log/log_seed.h"
#include "engine/cluster/partition/savepoint/generation_coordinator.h"
#include "engine/job/generation/generation.h"
#include "engine/simulation/partitions/settings_process.h"
#include "engine/simulation/partitions/sim_client.h"

namespace foreshard::sim {
namespace {

// The steps of `cluster settings --partitions`.
class SimRepartitioning final : public SimClient {
public:
    SimRepartitioning(ClusterContext& context, SimCluster& cluster, Instant end)
        : context_(context), cluster_(cluster), process_(context, cluster), end_(end)
    {
        context.onReply = [this](const CommandReply& reply) {
            process_.env().strand.post([this, reply] { heard(reply); });
        };
        finish("the command has not run yet");
    }

    std::string awaited() const override
    {
        return isDone_ ? "" : "the number of partitions cannot be changed";
    }

private:
    using Step = void (SimRepartitioning::*)();
    // One run of the command.
    struct Run {
        Roster old;
        Roster next;
        Instant deadline;  // of the current step
        std::uint64_t awaitedReply = 0;
        SavepointCut cut;
        std::vector<std::shared_ptr<Repository>> repositories;
        std::deque<RepositoryDisk> disks;
        std::vector<SavedPartition> saved;
        Generation made;
        std::size_t unstored = 0;  // checkpoints
        std::size_t fenced = 0;    // logs
        Lifetime lifetime;
    };

    // A timer ends with the run that has set it.
    void after(Nanos delay, Step step)
    {
        process_.env().strand.postAfter(delay,
                                        run_->lifetime.guard([this, step] { (this->*step)(); }));
    }

    // Between two steps, the command may be killed, or frozen for longer than its lease.
    void proceed(Step step)
    {
        const bool isLast = step == &SimRepartitioning::commit;
        const std::uint32_t fate = context_.world.now() < end_ ? process_.below(100) : 100;
        if (fate < 3) {
            ++context_.counts["changes_killed"];
            return finish("the command is killed");
        }
        Nanos delay = 1ms * process_.below(200);
        if (fate < (isLast ? 20U : 5U)) {
            delay = 1ms * (7000 + process_.below(8000));
            context_.world.note("fault: the command is frozen");
            context_.world.pause(process_.id(), delay);
        }
        run_->deadline = context_.world.now() + delay + 15s;
        after(delay, step);
    }

    void finish(const std::string& why)
    {
        context_.world.note("settings: " + why);
        run_ = std::make_unique<Run>();
        after(1ms * process_.below(2000), &SimRepartitioning::begin);
    }

    void ask(GenerationStep step, SettingsProcess::Answer answer)
    {
        const GenerationChange change{step, run_->next.generation, run_->next.partitions};
        process_.ask(GenerationAsked{run_->old.generation, change}, std::move(answer));
    }

    std::uint64_t sendSavepoint(bool renews)
    {
        Command command =
            jobSavepointCommand(SavepointAction::kCreate, switchSavepoint(run_->next.generation));
        command.dryRun = renews;
        return cluster_.send(process_.machine(), std::move(command));
    }

    void begin()
    {
        isDone_ = context_.world.now() >= end_;
        if (isDone_) return;
        run_->next = run_->old = process_.begin();
        run_->next.generation = ++lastGeneration_;
        run_->next.partitions = 1 + (run_->old.partitions + process_.below(3)) % 4;
        ask(GenerationStep::kPreparing, [this](const Result<Roster>& roster) {
            if (!roster.ok()) return finish(roster.error().message);
            renew();
            proceed(&SimRepartitioning::stopSources);
        });
    }

    void renew()
    {
        sendSavepoint(true);
        after(1s, &SimRepartitioning::renew);
    }

    void stopSources()
    {
        if (context_.world.now() > run_->deadline) return abandon("no savepoint was taken");
        const std::uint64_t id = run_->awaitedReply = sendSavepoint(false);
        process_.env().strand.postAfter(5s, run_->lifetime.guard([this, id] {
            if (run_->awaitedReply == id) stopSources();
        }));
    }

    void heard(const CommandReply& reply)
    {
        if (reply.id != run_->awaitedReply) return;
        run_->awaitedReply = 0;
        if (!reply.ok && reply.code == Errc::kStale) return abandon(reply.message);
        if (!reply.ok) return after(300ms, &SimRepartitioning::stopSources);
        run_->cut = decodeSavepointCut(reply.history).value_or(SavepointCut{});
        if (run_->cut.size() != run_->old.partitions)
            return context_.violations.report("generation", "the savepoint has other partitions");
        proceed(&SimRepartitioning::divide);
    }

    Status copyAndDivide()
    {
        Run& run = *run_;
        Env& env = process_.env();
        const auto logs = context_.logsOf(storageOf(run.old), process_.id(), process_.machine());
        for (auto i = static_cast<std::uint32_t>(run.saved.size()); i < run.cut.size(); ++i) {
            PartitionLogOptions log = context_.copyOptions(run.old, i);
            log.lastBatch = run.cut[i];
            Disk& disk = run.disks.emplace_back(env.disk, repositoryOf(run.old, i));
            FS_TRY_STATUS(copyPartition(disk, env.random, *logs, log, RestoreDepth::kRecovery));
            FS_TRY(SavedPartition saved, SavedPartition::open(disk, log.dataDirectory));
            run.saved.push_back(std::move(saved));
        }
        const ClusterShape& shape = context_.shapeOf(0);
        GenerationOptions options{context_.job.schema, run.next.partitions, shape.shards,
                                  shape.policy};
        options.wallMs = env.strand.wallNow();
        options.threads = 1 + process_.below(3);
        options.runThreads = [](std::size_t count, const auto& task) -> Status {
            for (std::size_t i = 0; i < count; ++i)
                FS_TRY_STATUS(task(i));
            return {};
        };
        FS_TRY(run.made, divideJob(run.saved, options));
        return {};
    }

    Repository& repositoryOf(const Roster& generation, std::uint32_t partition)
    {
        return *run_->repositories.emplace_back(context_.broker.repository(
            partitionKey(generation, partition), process_.id(), process_.machine()));
    }

    void divide()
    {
        const Status divided = copyAndDivide();
        if (divided.ok()) {
            for (std::uint32_t i = 0; i < run_->made.oldShards.size(); ++i)
                for (const auto& [shard, saved] : run_->made.oldShards[i])
                    cluster_.send(process_.machine(), CheckpointCommand{shard}, i);
            return proceed(&SimRepartitioning::awaitSink);
        }
        const Error& error = divided.error();
        if (error.code == Errc::kUnavailable && context_.world.now() < run_->deadline)
            return after(200ms, &SimRepartitioning::divide);
        // The savepoint of an abandoned change is released.
        const GenerationChange& change = context_.roster.change;
        const bool isHeld =
            change.step == GenerationStep::kPreparing && change.generation == run_->next.generation;
        const auto refusals = {Errc::kUnavailable, Errc::kUnsupported, Errc::kBusy};
        if (isHeld && std::ranges::count(refusals, error.code) == 0)
            context_.violations.report("generation", "the division fails: " + error.message);
        abandon(error.message);
    }

    bool sinkMatchesSavepoint()
    {
        const auto job = compileJob(context_.schemaOf(run_->old)).value();
        for (std::uint32_t i = 0; i < run_->made.oldShards.size(); ++i) {
            for (const auto& [id, shard] : run_->made.oldShards[i]) {
                const FrameNo has = context_.sinks.front().has(i, id);
                const bool writes = job->routeOf(shard.stage).to == OutputRoute::To::kSink;
                if (has > shard.lastN || (writes && has < shard.outputN)) return false;
            }
        }
        return true;
    }

    void awaitSink()
    {
        if (sinkMatchesSavepoint()) return proceed(&SimRepartitioning::storeCheckpoints);
        if (context_.world.now() > run_->deadline) return abandon("the sink differs");
        after(200ms, &SimRepartitioning::awaitSink);
    }

    void storeCheckpoints()
    {
        const auto stored = run_->lifetime.guard([this](const Status& /*status*/) {
            if (--run_->unstored == 0) proceed(&SimRepartitioning::seedLogs);
        });
        for (std::uint32_t i = 0; i < run_->made.partitions.size(); ++i) {
            Repository& repository = repositoryOf(run_->next, i);
            for (const auto& [name, content] : run_->made.partitions[i].checkpoints) {
                ++run_->unstored;
                repository.put(name, content, process_.env().strand, stored);
            }
        }
        if (run_->unstored == 0) proceed(&SimRepartitioning::seedLogs);
    }

    void seedLogs()
    {
        Env& env = process_.env();
        const auto logs = context_.logsOf(storageOf(run_->next), process_.id(), process_.machine());
        for (std::uint32_t i = 0; i < run_->made.partitions.size(); ++i) {
            const NewPartition& made = run_->made.partitions[i];
            partition_log::LogSeed seed(*logs, i);
            Status status =
                seed.begin({made.control, made.files, 1, made.frames, env.strand.wallNow()},
                           env.random.next());
            if (status.ok()) status = seed.addPlaceholders(made.position);
            if (status.ok()) status = seed.flush();
            if (!status.ok()) return abandon(status.error().message);
        }
        proceed(&SimRepartitioning::fenceLogs);
    }

    void fenceLogs()
    {
        const auto logs = context_.logsOf(storageOf(run_->old), process_.id(), process_.machine());
        for (std::size_t& i = run_->fenced; i < run_->cut.size(); ++i) {
            const Status fenced = partition_log::fenceLogAt(*logs->open("p-" + std::to_string(i)),
                                                            process_.env().random, run_->cut[i]);
            if (fenced.ok()) continue;
            if (fenced.error().code == Errc::kUnavailable && context_.world.now() < run_->deadline)
                return after(200ms, &SimRepartitioning::fenceLogs);
            if (fenced.error().code == Errc::kStale) ++context_.counts["batches_after_savepoint"];
            return abandon(fenced.error().message);
        }
        proceed(&SimRepartitioning::commit);
    }

    void commit()
    {
        ask(GenerationStep::kSwitched, [this](const Result<Roster>& roster) {
            if (!roster.ok()) return abandon(roster.error().message);
            ++context_.counts["generations_switched"];
            finish("the cluster has switched");
        });
    }

    void abandon(const std::string& why)
    {
        ++context_.counts["changes_abandoned"];
        run_->awaitedReply = 0;
        ask(GenerationStep::kAbandoned,
            [this, why](const Result<Roster>& /*roster*/) { finish(why); });
    }

    ClusterContext& context_;
    SimCluster& cluster_;
    SettingsProcess process_;
    Instant end_;
    std::unique_ptr<Run> run_;
    std::uint64_t lastGeneration_ = kFirstStorage;
    bool isDone_ = false;
};

}  // namespace

std::unique_ptr<SimClient> startRepartitioning(ClusterContext& context, SimCluster& cluster,
                                               Instant end)
{
    return std::make_unique<SimRepartitioning>(context, cluster, end);
}

}  // namespace foreshard::sim
