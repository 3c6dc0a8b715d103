#include "engine/server/backup/cluster_restore.h"

#include "engine/common/base/error_reason.h"
#include "engine/common/env/real/worker_pool.h"
#include "engine/common/model/job/job_rules.h"
#include "engine/common/model/job/job_traits.h"
#include "engine/connectors/broker/logs/open_logs.h"
#include "engine/connectors/repository/open_repository.h"
#include "engine/dataflow/shuffle/partition_plan.h"
#include "engine/dataflow/shuffle/partitioned_job.h"
#include "engine/job/archive/proof_range.h"
#include "engine/job/directory/job_meaning.h"
#include "engine/job/directory/source_binding.h"
#include "engine/job/directory/stream_words.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/plan_layout.h"
#include "engine/query/pipeline/table/stored_plan.h"
#include "engine/server/backup/restored_slots.h"
#include "engine/server/backup/sink_match.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/machine/blocking_calls.h"
#include "engine/server/machine/checkpoint_upload.h"
#include "engine/server/partition/partition_options.h"
#include "engine/server/partition/worker/worker_losses.h"
#include "engine/server/seeding/log_seeding.h"

#include <thread>

namespace foreshard {
namespace {

Result<std::uint64_t> planHashOf(const StreamSchema& schema)
{
    FS_TRY(const auto plan, sql::planOf(schema));
    return plan ? sql::hashOfPlan(*plan, 1) : 0;
}

// Returns the job of the saved partitions.
Result<StreamSchema> checkSameJob(const SavedJob& job, const StreamSchema& whole)
{
    FS_TRY(const PartitionedJob wanted, partitionJob(whole, std::max(1U, job.partitions)));
    Disk& disk = *job.disks.front();
    FS_TRY(const StreamSchema stored, schemaOf(disk, job.folders.front()));
    const StreamSchema placed = withLastPlaces(disk, job.folders.front().path(), stored);
    if (!isSameStream(stored, wanted.schema) && !isSameStream(placed, wanted.schema))
        return Error{Errc::kInvalid, "the state belongs to another query or source",
                     ErrorReason::kDifferentJob}
            .withAdvice("use the job that `foreshard explain --data " + job.folders.front().path()
                        + "` shows");
    FS_TRY(const std::uint64_t storedPlan, planHashOf(stored));
    FS_TRY(const std::uint64_t wantedPlan, planHashOf(wanted.schema));
    const bool hadOtherLimits = std::ranges::any_of(stored.dialect, [](const std::string& word) {
        return word.starts_with(kEarlierLimitsPrefix);
    });
    const StreamSchema continued = underStoredRules(wanted.schema, stored);
    const bool isSql = traitsOf(stored).declaresTables;
    if (storedPlan != wantedPlan || hadOtherLimits
        || (!isSql && !hasSameMeaning(continued, wanted.schema)))
        return Error{Errc::kUnsupported,
                     "the job has the plan or rules of another version, or its lateness or "
                     "detected format has changed"}
            .withAdvice("start a new job that reads the source again");
    return isSql ? continued : wanted.schema;
}

class ClusterSeeder {
public:
    ClusterSeeder(const Roster& roster, std::shared_ptr<BrokerLogs> logs)
        : roster_(roster), logs_(std::move(logs))
    {
    }

    WallMillis wallNow() const { return strand_.wallNow(); }

    Status copy(const SavedPartition& saved, std::uint32_t partition)
    {
        if (saved.control().index == 0) return {};
        FS_TRY_STATUS(repeatWhile({Errc::kUnavailable}, [&] {
            return uploadCheckpoints(saved.disk(), saved.data(), roster_.checkpoints,
                                     partitionStream(storageOf(roster_), partition));
        }));
        SystemRandom random;
        return seedLog({*logs_, random, {partition, roster_.partitions}, wallNow()}, saved);
    }

    // With a `sinkProblem`, the partition refuses to start until `resink` has run. Any thread.
    Status write(NewPartition made, std::uint32_t partition, const std::string& sinkProblem)
    {
        FS_TRY(const auto repository,
               openRepository(roster_.checkpoints, partitionStream(storageOf(roster_), partition)));
        if (!sinkProblem.empty()) made.checkpoints[kSinkAheadObject] = {SharedBytes(sinkProblem)};
        FS_TRY_STATUS(runInParallel(made.checkpoints.size(), [&](std::size_t i) {
            auto& object = *std::next(made.checkpoints.begin(), static_cast<std::ptrdiff_t>(i));
            return putAndWait(*repository, strand_, object.first, std::move(object.second));
        }));
        SystemRandom random;
        return seedLog({*logs_, random, {partition, roster_.partitions}, wallNow()}, made);
    }

private:
    const Roster& roster_;
    StrandThread strand_{"fs-upload"};
    std::shared_ptr<BrokerLogs> logs_;
};

Error withDivisionAdvice(const Error& error, const SavedJob& job)
{
    if (error.code != Errc::kUnsupported) return error;
    return error.during("the state cannot be divided among the partitions")
        .withAdvice(job.partitions == 0
                        ? "continue the run without --partitions, or start a new job"
                        : "restore it with --partitions " + std::to_string(job.partitions));
}

Result<Generation> divideOnAllProcessors(const std::vector<SavedPartition>& old,
                                         GenerationOptions options)
{
    FS_TRY(const StreamSchema stored, schemaOf(old.front().disk(), old.front().data()));
    FS_TRY(const auto plan, sql::planOf(stored));
    if (plan) options.savedSlots = sql::slotsOfStages(*plan);
    // Further threads fill the time in which the others wait for the repository.
    options.threads = WorkerPool::defaultCount() + 4;
    options.runThreads = runInParallel;
    Generation made;
    FS_TRY_STATUS(repeatWhile({Errc::kUnavailable}, [&]() -> Status {
        FS_TRY(made, divideJob(old, options));
        return {};
    }));
    return made;
}

// The sinks of a running job may still receive their last outputs, or be locked by its workers.
Status awaitSinks(const std::function<Result<SinkMismatch>()>& compare, Nanos patience)
{
    const auto deadline = std::chrono::steady_clock::now() + patience;
    for (;; std::this_thread::sleep_for(50ms)) {
        const Result<SinkMismatch> found = compare();
        if (found.ok() && found->text.empty()) return {};
        const Error error = found.ok() ? Error{Errc::kInvalid, found->text} : found.error();
        const bool mayPass = found.ok()
                                 ? found->mayPass
                                 : error.code == Errc::kUnavailable || error.code == Errc::kBusy;
        if (!mayPass || std::chrono::steady_clock::now() > deadline) return error;
    }
}

}  // namespace

Result<std::string> planToContinue(const SavedJob& job, const StreamSchema& compiled,
                                   std::uint32_t partitions)
{
    FS_TRY(const StreamSchema stored, schemaOf(*job.disks.front(), job.folders.front()));
    FS_TRY(const auto saved, sql::planOf(stored));
    FS_TRY(const auto wanted, sql::planOf(compiled));
    if (!saved || !wanted || !sql::isSameQuery(*saved, *wanted)) return std::string();
    return sql::encodePlan(partitions == job.partitions ? *saved : sql::withoutShuffles(*saved));
}

Status seedCluster(const SavedJob& job, RunWords words, const Roster& roster, const LogSink& log,
                   std::optional<Nanos> sinkPatience, const std::function<Status()>& prepareSinks)
{
    FS_TRY(words.storedPlan, sql::withoutShuffles(words.storedPlan));
    Roster single = roster;
    single.partitions = 1;
    FS_TRY(const EngineHostOptions engine, partitionedJobOptions(words, single));
    SinkSettings sinks = sinkSettingsOf(engine);
    FS_TRY(sinks.schema, checkSameJob(job, engine.edge.schema));
    std::vector<SavedPartition> old;
    for (std::size_t i = 0; i < job.folders.size(); ++i) {
        FS_TRY_STATUS(schemaOf(*job.disks[i], job.folders[i]));
        // A division reads everything before it writes.
        if (job.partitions == roster.partitions) FS_TRY_STATUS(checkRestorable(job.folders[i]));
        FS_TRY(SavedPartition saved, SavedPartition::open(*job.disks[i], job.folders[i]));
        old.push_back(std::move(saved));
    }
    FS_TRY(std::shared_ptr<BrokerLogs> logs, openBrokerLogs(roster.replica, storageOf(roster)));
    // Only a restore has sinks to prepare. A change of a running cluster keeps its slots.
    if (const auto sources = sourceUrisOf(words); prepareSinks && sources.ok())
        requestCopiesForRestore(job, *sources);
    ClusterSeeder seeder(roster, std::move(logs));
    if (job.partitions == roster.partitions) {
        FS_TRY_STATUS(runInParallel(roster.partitions, [&](std::size_t i) {
            const auto id = static_cast<std::uint32_t>(i);
            return seeder.copy(old[i], id).during(partitionName(id));
        }));
        return prepareSinks ? prepareSinks() : Status{};
    }
    Result<Generation> made = divideOnAllProcessors(
        old, {engine.edge.schema, roster.partitions, engine.control.shards, engine.control.policy,
              engine.edge.doors->files.get(), seeder.wallNow()});
    if (!made.ok() && sinkPatience)
        return made.error().during("the state cannot be divided among the partitions");
    if (!made.ok()) return withDivisionAdvice(made.error(), job);
    if (made->partitions.empty()) return {};
    if (prepareSinks) FS_TRY_STATUS(prepareSinks());
    const auto compare = [&] { return findSinkMismatch(job, sinks, old, *made); };
    std::string problem;
    if (sinkPatience) {
        FS_TRY_STATUS(awaitSinks(compare, *sinkPatience));
    } else {
        FS_TRY(const SinkMismatch mismatch, compare());
        problem = mismatch.text;
    }
    if (!problem.empty()) {
        problem +=
            ": the partitions start after `foreshard resink --from-checkpoints` has "
            "rewritten the sink, or `--start-empty` has emptied it";
        log(LogLevel::kWarning, problem);
    }
    return runInParallel(roster.partitions, [&](std::size_t i) {
        const auto id = static_cast<std::uint32_t>(i);
        return seeder.write(std::move(made->partitions[i]), id, problem).during(partitionName(id));
    });
}

}  // namespace foreshard
