#include "engine/server/backup/sink_restore.h"

#include "engine/common/env/real/strand_thread.h"
#include "engine/common/env/real/system_random.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/job/archive/proof_range.h"
#include "engine/job/directory/input_marks.h"
#include "engine/job/directory/job_switch.h"
#include "engine/job/directory/repository_binding.h"
#include "engine/job/directory/sink_change.h"
#include "engine/job/directory/sink_check.h"
#include "engine/job/directory/sink_output.h"
#include "engine/job/edit/edited_directory.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/server/backup/sink_match.h"
#include "engine/server/backup/source_proof.h"
#include "engine/server/backup/table_rewind.h"
#include "engine/server/partition/partition_copies.h"

#include <algorithm>
#include <thread>

namespace foreshard {
namespace {

constexpr Nanos kWatchSinksFor = 2s;

Result<RestoreFacts::Sink> examineSink(const SavedJob& job, const StreamSchema& schema,
                                       const sql::Plan& plan, const SinkUri& uri)
{
    if (uri.kind == SinkKind::kZmq) return Error{Errc::kUnsupported, "another process writes it"};
    FS_TRY(const SinkOutput rows, sinkOutputOf(schema, uri.output));
    const sql::Stage& stage = plan.stages[rows.stage - 1];
    RestoreFacts::Sink sink{uri, rows.stage, holdsResults(uri) && convergesByKey(plan, stage),
                            stage.retracts, holdsResults(uri) && canRewriteFromBackup(plan, stage)};
    for (std::uint32_t i = 0; i < PartitionShare::kCountMax; ++i) {
        const SinkUri own = job.sinkOf(uri, i);
        const bool isNew = hasStore(own) && isNewSinkFile(own);
        const Result<SinkContent> part = isNew ? SinkContent{} : readSink(own, rows.layout);
        if (!part.ok() && (i < job.folders.size() || part.error().code == Errc::kUnavailable))
            return part.error();
        if (i >= job.folders.size() && (!part.ok() || part->stream == 0)) break;
        sink.parts.push_back(*part);
    }
    return sink;
}

// A restored job would take the sinks over from a running one, and both would then fail.
Status checkNoWriter(const SavedJob& job, const StreamSchema& schema, const sql::Plan& plan,
                     const std::vector<RestoreFacts::Sink>& sinks)
{
    std::this_thread::sleep_for(kWatchSinksFor);
    for (const RestoreFacts::Sink& before : sinks) {
        FS_TRY(const RestoreFacts::Sink now, examineSink(job, schema, plan, before.uri));
        if (!std::ranges::equal(before.parts, now.parts, {}, &SinkContent::frames,
                                &SinkContent::frames))
            return Error{Errc::kBusy, "a running job is writing to sink " + before.uri.uri}
                .withAdvice("stop the old job first; nothing was restored");
    }
    return {};
}

bool isAheadOf(const SinkContent& sink, const SavedOutputs& outputs)
{
    return std::ranges::any_of(sink.frames, [&outputs](const auto& one) {
        return outputs.isAfterBackup(one.first, one.second);
    });
}

// The sources must resume at the backup, and reach as far as every sink that is ahead.
std::string findLostInputOfSinks(const RestoreFacts& facts, const StreamSchema& schema,
                                 const std::vector<std::string>& sources,
                                 const std::vector<SourcePosition>& logged,
                                 const FinishedFiles& finished)
{
    std::string lost = findLostInput(schema, sources, logged);
    for (const RestoreFacts::Sink& sink : facts.sinks)
        for (std::size_t i = 0; i < sink.parts.size() && lost.empty(); ++i)
            if (isAheadOf(sink.parts[i], facts.outputsOf(i)))
                lost = findShortenedInput(schema, sink.parts[i].marks, finished);
    return lost;
}

// Empty also if the sink is not ahead of the directory.
Result<std::string> findLostInputOf(const SinkContent& sink, PosixDisk& disk,
                                    const DataDirectory& data,
                                    const std::vector<std::string>& sources)
{
    FS_TRY(const StreamSchema schema, schemaOf(disk, data));
    FS_TRY(const JobDescription description, describeJob(schema));
    if (description.storedPlan.empty()) return std::string();
    FS_TRY(const sql::Plan plan, sql::decodePlan(description.storedPlan));
    const Result<SavedPartition> saved = SavedPartition::open(disk, data);
    if (!saved.ok()) return std::string();  // a restored directory always opens
    FS_TRY(const SavedOutputs outputs, SavedOutputs::of(*saved, plan));
    if (!isAheadOf(sink, outputs)) return std::string();
    const std::string lost = findLostInput(schema, sources, {saved->position()});
    FinishedFiles finished;
    addFinishedFiles(schema, *saved, 1, finished);
    return lost.empty() ? findShortenedInput(schema, sink.marks, finished) : lost;
}

}  // namespace

Result<SinkRestore> SinkRestore::examine(const Request& request)
{
    SinkRestore restore;
    restore.sources_ = request.sources;
    const SavedJob& job = *(restore.job_ = request.job);
    FS_TRY(const StreamSchema schema, schemaOf(*job.disks.front(), job.folders.front()));
    FS_TRY(const JobDescription description, describeJob(schema));
    const bool hasConsent = request.consent.acceptsRepeats || request.consent.resinks;
    const std::string flag = request.consent.resinks ? "--resink" : "--accept-repeats";
    if (hasConsent && (description.storedPlan.empty() || job.lock))
        return Error{Errc::kInvalid, flag + " needs the backup of a SQL job"}.withAdvice(
            "remove the flag, and use `foreshard resink` for a sink that is ahead");
    if (description.storedPlan.empty() || job.sinkStream == 0 || request.sinks.empty())
        return restore;
    FS_TRY(const sql::Plan plan, sql::decodePlan(description.storedPlan));
    RestoreFacts& facts = restore.facts_ = {job.sinkStream};
    std::vector<SourcePosition> logged;
    FinishedFiles finished;
    for (std::size_t i = 0; i < job.folders.size(); ++i) {
        FS_TRY(const SavedPartition saved, SavedPartition::open(*job.disks[i], job.folders[i]));
        FS_TRY(facts.partitions.emplace_back(), SavedOutputs::of(saved, plan));
        logged.push_back(saved.position());
        addFinishedFiles(schema, saved, job.folders.size(), finished);
    }
    // A server may be reachable only from the workers, which refuse a sink that is ahead.
    std::vector<std::string> notes;
    for (const SinkUri& uri : request.sinks) {
        Result<RestoreFacts::Sink> sink = examineSink(job, schema, plan, uri);
        if (sink.ok()) {
            facts.sinks.push_back(std::move(*sink));
            continue;
        }
        const Error error =
            sink.error().during("sink " + uri.uri + " was not compared with the backup");
        if (hasConsent) return error;
        notes.push_back(error.message);
    }
    facts.findLostInput =
        std::bind_front(findLostInputOfSinks, facts, schema, request.sources, logged, finished);
    restore.plan_ = planRestore(facts, request.consent);
    if (request.expectsStoppedJob && restore.plan_.sinks.continued.size() < facts.sinks.size())
        FS_TRY_STATUS(checkNoWriter(job, schema, plan, facts.sinks));
    for (const SinkUri& table : restore.plan_.sinks.filled) {
        FS_TRY(const SinkOutput rows, sinkOutputOf(schema, table.output));
        FS_TRY(const std::string deletions,
               previewSink(*job.disks.front(), job.sinkOf(table, 0), rows.layout,
                           {job.sinkStream, job.sinkStream})
                   .during("sink " + table.uri));
        if (!deletions.empty()) notes.push_back(deletions);
    }
    std::ranges::move(notes, std::back_inserter(restore.plan_.notes));
    return restore;
}

Result<std::shared_ptr<SavedJob>> SinkRestore::jobToRestore()
{
    if (plan_.renumberings.empty()) return job_;
    FS_TRY(const PartitionCopy folder, temporaryFolder(kNoPartition));
    temporary_ = folder.temporary;
    const auto writePartitions = [&]() -> Status {
        for (std::uint32_t i = 0; i < job_->folders.size(); ++i)
            FS_TRY_STATUS(writeRenumbered(i, backupPartition(folder.path, i)));
        return {};
    };
    FS_TRY_STATUS(writeBackup(folder.path, job_->partitions, job_->sinkStream, writePartitions,
                              job_->plainFirstSink));
    FS_TRY(SavedJob copy, SavedJob::open(folder.path));
    copy.renumberedStages = plan_.renumberedStages;
    return std::make_shared<SavedJob>(std::move(copy));
}

Status SinkRestore::writeRenumbered(std::uint32_t partition, const DataDirectory& to) const
{
    Disk& disk = *job_->disks[partition];
    const DataDirectory& from = job_->folders[partition];
    FS_TRY(const StreamSchema schema, schemaOf(disk, from));
    FS_TRY(const JobEdit edit, JobEdit::withoutFramesOf(schema, std::max(1U, job_->partitions),
                                                        plan_.renumberedStages));
    FS_TRY(const SavedPartition saved, SavedPartition::open(disk, from));
    const EdgeOptions options;
    SourceSnapshot counts;
    SystemRandom random;
    EditRequest request{edit,
                        saved,
                        to,
                        options,
                        job_->partitions != 0,
                        counts,
                        StrandThread("fs-clock").wallNow()};
    request.renumbering = &plan_.renumberings[partition];
    FS_TRY(auto checkpoints, writeEditedDirectory(request, random));
    FS_TRY_STATUS(copyEmbeddedRepository(from, to, std::move(checkpoints)));
    // The bindings of the sinks and sources.
    FS_TRY(const std::vector<std::string> written, disk.list(to.path()));
    FS_TRY(const std::vector<std::string> names, disk.list(from.path()));
    for (const std::string& name : names)
        if (std::ranges::count(written, name) == 0)
            FS_TRY_STATUS(linkTree(disk, from.at(name), to.at(name)));
    return {};
}

Status SinkRestore::rewindTables() const
{
    for (const SinkUri& table : plan_.sinks.filled)
        FS_TRY_STATUS(rewriteTable(*job_, facts_, table).during("sink " + table.uri));
    for (const RestoreFacts::Sink& sink : facts_.sinks)
        if (std::ranges::count(plan_.sinks.converging, sink.uri.uri, &SinkUri::uri) > 0)
            FS_TRY_STATUS(rewindTable(*job_, facts_, sink).during("sink " + sink.uri.uri));
    return {};
}

Status checkAddedSinks(const SinkSettings& settings, const std::vector<std::string>& sources)
{
    PosixDisk disk;
    const DataDirectory data = settings.dataDirectory;
    FS_TRY(const SinkDifference sinks, compareSinks(disk, settings));
    FS_TRY(const std::vector<std::uint64_t> streams, streamNumbersOf(disk, data));
    for (const SinkUri& sink : sinks.added) {
        if (streams.empty() || sink.kind == SinkKind::kZmq || isNewSinkFile(sink)) continue;
        FS_TRY(const SinkOutput rows, sinkOutputOf(settings.schema, sink.output));
        // Adding the sink reports why it cannot be read.
        const Result<SinkContent> content = readSink(sink, rows.layout);
        if (!content.ok() || content->stream != streams.back()) continue;
        FS_TRY_STATUS(attachRepository(disk, data.path()));
        FS_TRY(const std::string lost, findLostInputOf(*content, disk, data, sources));
        if (!lost.empty())
            return Error{Errc::kGap, "sink " + sink.uri + " is ahead of " + data.path()
                                         + ", and would lose rows: " + lost}
                .withAdvice("restore a newer backup, or use another sink");
    }
    return {};
}

}  // namespace foreshard
