#include "engine/common/base/error_reason.h"
#include "engine/common/env/real/system_random.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/broker/broker_source.h"
#include "engine/connectors/broker/feed.h"
#include "engine/connectors/repository/open_repository.h"
#include "engine/job/directory/filling_plan.h"
#include "engine/job/directory/repository_binding.h"
#include "engine/job/edit/edited_directory.h"
#include "engine/job/edit/sink_edit.h"
#include "engine/server/backup/cluster_restore.h"
#include "engine/server/generation/generation_switch.h"
#include "engine/server/host/number_forms.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/machine/blocking_calls.h"
#include "engine/server/machine/checkpoint_upload.h"
#include "engine/server/machine/cluster_client.h"
#include "engine/server/partition/connectors/job_record.h"
#include "engine/server/partition/partition_copies.h"
#include "engine/server/partition/partition_options.h"
#include "engine/server/partition/predecessor.h"

#include <thread>

namespace foreshard {
namespace {

constexpr Nanos kAwaitMessagesFor = 5ms;
constexpr Nanos kSayRereadEvery = 10s;
constexpr std::uint64_t kRowsCopiedFromNowMax = 1'000'000;
constexpr char kPartialLogsNote[] =
    "the partition logs do not retain all input, so the stored input is incomplete";

// Returns whether the new stages miss input.
Result<bool> checkPartitionHistory(const NextGeneration& next, const ChangePlan& plan,
                                   const SavedPartition& saved, std::uint32_t partition)
{
    for (const SinkUri& sink : plan.sinks.filled)
        FS_TRY_STATUS(checkSinkHistory(saved.disk(), *plan.edit, saved.data(),
                                       sinkOfPartition(sink, next.roster, partition)));
    return !plan.rereadsSources && lacksStoredRows(*plan.edit, saved);
}

// Those that are added to a kept output.
Status noteIncompleteSinks(const SavedPartition& saved, ChangePlan& plan)
{
    for (SinkUri sink : plan.sinks.filled) {
        const std::optional<std::string> stored = storedOutputOf(*plan.edit, sink);
        if (!stored) continue;
        sink.output = *stored;
        FS_TRY(const bool isWhole, hasAllOutputs(saved.disk(), saved.data().path(), {sink}));
        const std::string loss = planFilling(sink, isWhole).loss;
        if (!loss.empty() && std::ranges::count(plan.notes, loss) == 0) plan.notes.push_back(loss);
    }
    return {};
}

// The job pauses while its stored input is copied. A change from now on does not need that input,
// so only a short one is copied. Only a broker can supply the rows again.
Status planStoredInput(const NextGeneration& next, const std::vector<std::string>& sources,
                       ChangePlan& plan)
{
    if (plan.method != JobMethod::kContinue || plan.edit->readsStoredRows()
        || !plan.sinks.filled.empty() || !std::ranges::all_of(sources, isBrokerUri))
        return {};
    FS_TRY(const ClusterSnapshot status, askStatus(next.cluster.folder, next.cluster.patience));
    plan.dropsStoredInput = status.source.recordsIn > kRowsCopiedFromNowMax;
    if (plan.dropsStoredInput)
        plan.notes.emplace_back(
            "the stored input is dropped to keep the pause short, so later changes can get earlier "
            "rows only from the sources");
    return {};
}

// The first worker of the partition empties and fills the sinks that do not continue.
Status recordSinks(const NextGeneration& next, const JobEdit& edit, const SinkFates& sinks,
                   std::uint32_t partition, Strand& strand)
{
    const Roster& roster = next.roster;
    FS_TRY(const auto repository,
           openRepository(roster.checkpoints, partitionStream(storageOf(roster), partition)));
    JobRecord record;
    record.schema = edit.schema;
    for (const SinkUri& sink : sinks.continued)
        record.sinks.push_back(sinkOfPartition(sink, roster, partition).uri);
    FS_TRY_STATUS(writeJobRecord(*repository, strand, record));
    if (sinks.filled.empty()) return {};
    Bytes names;
    for (const SinkUri& sink : sinks.filled)
        names += sink.uri + '\n';
    return putAndWait(*repository, strand, kReplacedSinksObject, {SharedBytes(std::move(names))});
}

Result<SourceHistory> sourceHistoryFor(const GenerationWork& work)
{
    using Clock = std::chrono::steady_clock;
    FS_TRY(const std::vector<std::string> uris, sourceUrisOf(work.next.words));
    SourceHistory history;
    history.open = [uris](const SourceRequest& request, BytesView cursor) {
        const std::string& uri = uris.at(request.help.only.value_or(0));
        return openBrokerHistory(uri, request, cursor,
                                 {uri.starts_with("kafka:") ? makeKafkaFeed : makeNatsFeed});
    };
    history.onBatch = [&work, total = std::uint64_t{0}, waited = Nanos{0},
                       saidAt = Clock::now()](std::size_t rows) mutable -> Status {
        if (work.isAbandoned)
            return Error{Errc::kStale, "the change was abandoned: repeat the command"};
        total += rows;
        waited = rows > 0 ? Nanos{0} : waited + kAwaitMessagesFor;
        if (waited > work.stop.patience)
            return Error{Errc::kTimeout, "a source has stopped sending its earlier input"}
                .withAdvice("check its broker, and try again");
        if (rows == 0) std::this_thread::sleep_for(kAwaitMessagesFor);
        if (Clock::now() - saidAt < kSayRereadEvery) return {};
        saidAt = Clock::now();
        work.stop.sayProgress(std::to_string(total) + " rows have been read from the sources");
        return {};
    };
    return history;
}

Error inputDeletedSincePlan()
{
    return {Errc::kGap, "input has been deleted since the plan was made: try again"};
}

// A reader starts at the first message that is left, and would not notice a deletion before it.
Status checkRereadWasComplete(const NextGeneration& next, ChangePlan plan)
{
    FS_TRY_STATUS(checkRereading(next, plan));
    return plan.isPartial() ? inputDeletedSincePlan() : Status{};
}

Status seedEditedJob(const ChangePlan& plan, const GenerationWork& preparation)
{
    const JobEdit& edit = *plan.edit;
    const NextGeneration& next = preparation.next;
    FS_TRY(const EngineHostOptions options, partitionedJobOptions(next.words, next.roster));
    next.cluster.say("stopping the sources, and copying the partition logs");
    FS_TRY(const SavepointCut cut, preparation.stopSources());
    ClusterBackup stop = preparation.stop;
    stop.withHistory = !plan.dropsStoredInput;
    FS_TRY(SavedJob job, copyStoppedJob(stop, cut));
    job.partitions = next.roster.partitions;
    stop.sayProgress("writing the partition logs of the new job");
    StrandThread strand("fs-upload");
    SystemRandom random;
    SourceSnapshot counts;
    FS_TRY(SourceHistory history, sourceHistoryFor(preparation));
    for (std::uint32_t i = 0; i < job.partitions; ++i) {
        PosixDisk& disk = *job.disks[i];
        FS_TRY(const SavedPartition saved, SavedPartition::open(disk, job.folders[i]));
        FS_TRY(const bool lacksInput, checkPartitionHistory(next, plan, saved, i));
        if (lacksInput && !next.acceptsPartial) return inputDeletedSincePlan();
        job.folders[i] = saved.data().at("edited");
        EditRequest request{edit, saved,  job.folders[i],   options.edge,
                            true, counts, strand.wallNow(), i == 0};
        history.share = {i, job.partitions};
        if (plan.rereadsSources) request.history = &history;
        FS_TRY(auto checkpoints, writeEditedDirectory(request, random));
        // The seed takes all checkpoints from there, and a stopped partition deletes none.
        for (auto& [name, content] : checkpoints)
            FS_TRY_STATUS(putAndWait(*disk.repository(), strand, name, std::move(content)));
        FS_TRY_STATUS(bindRepository(disk, job.folders[i].path(), stop.here.roster.checkpoints,
                                     repositoryStreamOf(stop.here.roster, i)));
    }
    if (plan.rereadsSources) FS_TRY_STATUS(checkRereadWasComplete(next, plan));
    FS_TRY_STATUS(next.checkRejects(counts));
    FS_TRY_STATUS(seedCluster(job, next.words, next.roster, {}));
    for (std::uint32_t i = 0; i < job.partitions; ++i)
        FS_TRY_STATUS(recordSinks(next, edit, plan.sinks, i, strand));
    crashPoint("change.built");
    return fenceGeneration(stop.here.roster, cut);
}

}  // namespace

Status checkEditing(const NextGeneration& next, ChangePlan& plan)
{
    const JobEdit& edit = *plan.edit;
    const SinkFates& sinks = plan.sinks;
    const ClusterBackup& cluster = next.cluster;
    FS_TRY(const EngineHostOptions options, partitionedJobOptions(next.words, next.roster));
    PosixDisk disk;
    FS_TRY(const std::vector<std::string> uris, sourceUrisOf(next.words));
    FS_TRY_STATUS(checkSinksAreFree(next, sinks.filled));
    if (plan.rereadsSources) FS_TRY_STATUS(checkRereading(next, plan));
    if (const Status resumes = checkSourcesResume(next, edit.schema); !resumes.ok()) {
        Error error = resumes.error();
        if (plan.method == JobMethod::kEdit && error.code == Errc::kGap)
            error.reason = ErrorReason::kDifferentJob;
        return error;
    }
    if (edit.changesTables()) FS_TRY_STATUS(checkNumberForms(options.edge.schema));
    FS_TRY_STATUS(checkEditedTables(disk, edit, *options.edge.doors, uris));
    FS_TRY_STATUS(planStoredInput(next, uris, plan));
    for (const SinkUri& sink : sinks.filled)
        noteSurplusFiles(next, sink, plan.notes);
    for (std::uint32_t i = 0; i < next.roster.partitions; ++i) {
        for (const SinkUri& sink : sinks.filled) {
            const SinkUri own = sinkOfPartition(sink, next.roster, i);
            if (own.partition != 0) continue;  // partition 0 stands for all in a table or topic
            FS_TRY(std::string deletions,
                   previewEditedSink(disk, edit, own, {outputStreamOf(next.roster, i)}));
            if (!deletions.empty()) plan.notes.push_back(std::move(deletions));
        }
        if (!edit.readsStoredRows() && sinks.filled.empty()) continue;
        FS_TRY(const PartitionCopy copy, restoreCopy(cluster.folder, cluster.here.roster,
                                                     cluster.words, i, Reading::kRecords));
        FS_TRY(const SavedPartition saved, SavedPartition::open(disk, copy.path));
        FS_TRY(const bool lacksInput, checkPartitionHistory(next, plan, saved, i));
        if (lacksInput) plan.losses = {kPartialLogsNote};
        FS_TRY_STATUS(noteIncompleteSinks(saved, plan));
    }
    return {};
}

Status editJob(const NextGeneration& next, const ChangePlan& plan)
{
    return switchToGeneration(next, std::bind_front(seedEditedJob, std::cref(plan)))
        .during("change the job");
}

}  // namespace foreshard
