#include "app/generation/generation_switch.h"
#include "app/generation/left_slots.h"
#include "app/host/pipeline_options.h"
#include "app/machine/cluster_client.h"
#include "app/partition/connectors/job_record.h"
#include "app/partition/partition_options.h"
#include "engine/common/base/error_reason.h"
#include "engine/connectors/broker/feed_options.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/connectors/drivers/sources.h"
#include "engine/connectors/format/database_changes.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/postgres/table_address.h"
#include "engine/connectors/sink/partition_sink.h"
#include "engine/job/directory/sink_check.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/table/describe_job.h"

#include <filesystem>
#include <thread>

namespace foreshard {
namespace {

// A feed reports a loss with its first look at the broker.
constexpr Nanos kLossShowsWithin = 500ms;
constexpr Nanos kOldJobAnswersWithin = 10s;

Error cannotReprocess(const std::string& cause)
{
    return Error{Errc::kUnsupported, "the job cannot be reprocessed: " + cause}.withAdvice(
        "create a new cluster");
}

// Before the first message that the broker ever had. A partition that is not named is at 0.
SourcePosition beforeFirstMessages(const FeedOptions& feed)
{
    const NatsRanges& ranges = feed.ranges;
    std::vector<LogPartition> inputs;
    if (feed.address.traits().dividedByRanges)
        inputs.resize(std::max({ranges.streams.count, ranges.subjects.count, 1U}));
    for (std::uint32_t i = 0; i < inputs.size(); ++i) {
        inputs[i].id.topic = ranges.streams.at(i);
        if (ranges.subjects.count > 0) inputs[i].id.number = static_cast<std::int32_t>(i);
        inputs[i].place.next = feed.address.traits().firstOffset;
    }
    std::ranges::sort(inputs, {}, &LogPartition::id);
    SourcePosition start;
    start.nextOffset = 1;
    start.cursor = encodeCursor(inputs);
    return start;
}

Result<bool> canResumeAt(const SourcePosition& start, const StreamSchema& schema,
                         const SourceDoors& doors, std::size_t source, Nanos patience)
{
    StrandThread clock("fs-clock");
    SourceHelp help;
    if (!schema.sources.empty()) help.only = source;
    FS_TRY(const std::unique_ptr<Source> reader, doors.openBroker({schema, start, 0, false, help}));
    const Instant deadline = clock.now() + patience;
    std::optional<Instant> surveyedAt;
    std::string trouble = "its broker does not answer";
    for (; clock.now() < deadline; std::this_thread::sleep_for(5ms)) {
        const Result<Source::Batch> batch = reader->read(1U << 20U, clock.now());
        if (!batch.ok() && batch.error().code == Errc::kGap) return false;
        if (!batch.ok()) return batch.error();
        if (!batch->sight) continue;
        if (!batch->sight->waitingFor.empty()) trouble = batch->sight->waitingFor;
        if (!batch->sight->waitingFor.empty() || batch->sight->parts.empty()) continue;
        if (!surveyedAt) surveyedAt = clock.now();
        if (clock.now() - *surveyedAt >= kLossShowsWithin) return true;
    }
    return Error{Errc::kUnavailable, trouble};
}

// The running job notices that only after it has reached the end of the file that it has open.
bool isShorterThanRead(const NextGeneration& next, const std::string& source,
                       const std::string& path)
{
    std::error_code unknown;
    const Result<ClusterSnapshot> status = askStatus(next.cluster.folder, kOldJobAnswersWithin);
    const std::uintmax_t size = std::filesystem::file_size(path, unknown);
    return status.ok() && !unknown
           && std::ranges::any_of(status->source.sight.parts, [&](const SourcePart& part) {
                  return part.name == source && part.position > size;
              });
}

std::string findMissingRows(const NextGeneration& next, const std::string& source,
                            const SourceUri& uri)
{
    std::error_code unknown;
    if (!std::filesystem::is_regular_file(uri.path, unknown) || next.words.follow)
        return "may have lost files";
    return isShorterThanRead(next, source, uri.path) ? "has lost rows that the job has read" : "";
}

// A temporal join needs the earlier versions of a database's rows, which no snapshot has.
Result<std::string> findMissingVersions(const StreamSchema& schema, std::size_t source)
{
    FS_TRY(const JobDescription job, describeJob(schema));
    FS_TRY(const sql::Plan plan, sql::decodePlan(job.storedPlan));
    const std::optional<sql::ChangeRules>& rules = plan.sources.at(source).rules;
    const bool isVersioned = rules && rules->hasClock && !rules->isInsertOnly;
    return std::string(isVersioned ? "has only the current version of each row" : "");
}

// Why the source may lack rows that the old job has read; empty if it has all.
Result<std::string> findMissingInput(const NextGeneration& next, const StreamSchema& schema,
                                     const std::vector<std::string>& uris, std::size_t source)
{
    FS_TRY(const SourceUri uri, parseSourceUri(sourceText(schema, source)));
    FS_TRY_STATUS(checkFileExists(next, uri));
    if (uri.kind == SourceKind::kFile)
        return findMissingRows(next, sourceText(schema, source), uri);
    if (uri.kind != SourceKind::kServer)
        return cannotReprocess("only brokers and files can be read again");
    if (uris[source].starts_with(kDatabaseLogPrefix)) {
        FS_TRY(const cdc::TableAddress table, cdc::TableAddress::parse(uris[source]));
        if (table.options.slot.empty()) return findMissingVersions(schema, source);
        return Error{Errc::kUnsupported,
                     "the job cannot be reprocessed: the new job needs its own replication slot"}
            .withAdvice(
                "remove the option slot from the job, pass the job with --sql, and drop the old "
                "slot afterwards");
    }
    FS_TRY(const FeedOptions feed, parseFeedOptions(uris[source]));
    if (feed.address.traits().dividedByRanges && !feed.group.empty())
        return cannotReprocess("both jobs would read through the consumer " + feed.group);
    if (feed.startAtLatest) return std::string("skips its existing messages");
    if (feed.onLoss != OnLoss::kStop) return std::string("may have deleted messages");
    SourceDoors doors;
    connectPreviewSources(doors, uris);
    FS_TRY(const bool isWhole,
           canResumeAt(beforeFirstMessages(feed), schema, doors, source, next.cluster.patience));
    return std::string(isWhole ? "" : "has deleted messages");
}

Error unconfirmedLoss(const std::string& loss)
{
    return Error{Errc::kGap, "the job was not reprocessed: " + loss, ErrorReason::kNeedsPartial}
        .withAdvice("confirm that with --accept-partial");
}

Status checkInput(const NextGeneration& next, const StreamSchema& schema, JobChangePlan& plan)
{
    std::vector<std::string>& notes = plan.notes;
    noteLeftSlots(next, {}, plan);
    FS_TRY(const std::vector<std::string> uris, sourceUrisOf(next.words));
    for (std::size_t i = 0; i < uris.size(); ++i) {
        const std::string name = "source " + sourceText(schema, i);
        FS_TRY(const std::string missing, findMissingInput(next, schema, uris, i).during(name));
        if (missing.empty()) continue;
        std::string note = name;
        note.append(" ").append(missing).append(", so the new state counts only what remains");
        if (!next.acceptsPartial) return unconfirmedLoss(note);
        notes.push_back(std::move(note));
        plan.isPartial = true;
    }
    return {};
}

Status checkRewritable(const NextGeneration& next, const SinkSettings& settings,
                       const SinkUri& sink, std::vector<std::string>& notes)
{
    if (sink.kind == SinkKind::kZmq) return cannotReprocess("a zmq: sink cannot be rewritten");
    PosixDisk disk;
    const std::uint64_t before = sinkClusterOf(next.cluster.here.roster);
    const std::uint64_t after = sinkClusterOf(next.roster);
    for (std::uint32_t i = 0; i < next.roster.partitions; ++i) {
        const SinkUri own = sinkOfPartition(sink, after, i);
        if (own.partition != 0) break;  // partition 0 stands for all in a table or topic
        std::vector<std::uint64_t> owners = {partitionStream(before, i), partitionStream(after, i)};
        for (const std::uint64_t earlier : next.earlierStreams)
            owners.insert(owners.begin(), partitionStream(sinkClusterOf(earlier), i));
        FS_TRY(std::string deletions, previewFilling(disk, settings, own, owners));
        if (!deletions.empty()) notes.push_back(std::move(deletions));
    }
    return {};
}

}  // namespace

Result<JobChangePlan> checkReprocessing(const NextGeneration& next)
{
    FS_TRY(const EngineHostOptions job, partitionedJobOptions(next.words, next.roster));
    JobChangePlan plan{JobMethod::kReprocess, true};
    FS_TRY_STATUS(checkInput(next, job.edge.schema, plan));
    FS_TRY_STATUS(checkSinkRewrites(next, plan.notes));
    return plan;
}

Status checkFilesHaveNotShrunk(const NextGeneration& next, const StreamSchema& schema)
{
    for (std::size_t i = 0; !next.acceptsPartial && (i == 0 || i < schema.sources.size()); ++i) {
        const std::string& source = sourceText(schema, i);
        FS_TRY(const SourceUri uri, parseSourceUri(source));
        if (uri.kind == SourceKind::kFile && isShorterThanRead(next, source, uri.path))
            return unconfirmedLoss("source " + source + " has lost rows during the change");
    }
    return {};
}

Status checkSinkRewrites(const NextGeneration& next, std::vector<std::string>& notes)
{
    FS_TRY(const EngineHostOptions job, partitionedJobOptions(next.words, next.roster));
    FS_TRY(const EngineHostOptions old,
           partitionedJobOptions(next.cluster.words, next.cluster.here.roster));
    const SinkSettings settings = sinkSettingsOf(job);
    for (const SinkUri& sink : settings.sinks)
        FS_TRY_STATUS(checkRewritable(next, settings, sink, notes));
    const SinkComparison sinks =
        compareSinkNames(namesOfSinks(sinkSettingsOf(old).sinks), settings.sinks);
    for (const std::string& sink : sinks.omitted)
        notes.push_back("sink " + sink + " is detached and keeps the old job's outputs");
    return {};
}

}  // namespace foreshard
