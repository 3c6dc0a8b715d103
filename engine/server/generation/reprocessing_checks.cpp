#include "engine/common/base/error_reason.h"
#include "engine/common/base/partition_share.h"
#include "engine/connectors/broker/feed_options.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/connectors/drivers/sources.h"
#include "engine/connectors/format/database_changes.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/postgres/table_address.h"
#include "engine/connectors/sink/partition_sink.h"
#include "engine/connectors/sink/sink_file.h"
#include "engine/job/directory/sink_check.h"
#include "engine/job/generation/source_division.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/server/backup/catalog_backup.h"
#include "engine/server/backup/source_proof.h"
#include "engine/server/catalog/sink_destination.h"
#include "engine/server/generation/generation_switch.h"
#include "engine/server/host/number_forms.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/machine/cluster_client.h"
#include "engine/server/partition/logged_position.h"
#include "engine/server/partition/partition_options.h"

#include <filesystem>

namespace foreshard {
namespace {

constexpr Nanos kOldJobAnswersWithin = 10s;

// Why a source may lack rows that the old job has read.
struct MissingInput {
    std::string cause = {};  // empty: it has all
    bool includesPosition = false;
};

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

// By source address: how far all partitions together have read.
using ReadPositions = std::map<std::string, SourcePosition>;

// Read once, when a source first needs them.
using LazyPositions = std::optional<Result<ReadPositions>>;

Result<ReadPositions> readPositionsOf(const ClusterBackup& cluster)
{
    FS_TRY(const EngineHostOptions job, partitionedJobOptions(cluster.words, cluster.here.roster));
    const StreamSchema& schema = job.edge.schema;
    std::vector<SourcePosition> logged;
    for (std::uint32_t i = 0; i < cluster.here.roster.partitions; ++i) {
        FS_TRY(const LoggedPosition one,
               LoggedPosition::ofPartition(cluster.folder, cluster.here.roster, cluster.words, i));
        logged.push_back(one.position);
    }
    FS_TRY(const std::vector<SourcePosition> joint, jointPositions(schema, logged));
    ReadPositions positions;
    for (std::size_t i = 0; i < joint.size(); ++i)
        if (joint[i].nextOffset > 0 || joint[i].byte > 0)
            positions[sourceText(schema, i)] = joint[i];
    return positions;
}

// Null: the job has not read that input.
const SourcePosition* positionIn(const ReadPositions& positions, const std::string& wanted)
{
    for (const auto& [address, position] : positions)
        if (address == wanted || isSameInput(address, wanted)) return &position;
    return nullptr;
}

// A topic that was deleted and created again also begins at the first offset. The running job's
// position has the checksum of the last message that it has read from each partition.
Result<MissingInput> findMissingMessages(const NextGeneration& next, const StreamSchema& schema,
                                         const std::vector<std::string>& uris, std::size_t source,
                                         LazyPositions& read)
{
    SourceDoors doors;
    connectPreviewSources(doors, uris);
    const Nanos patience = next.cluster.patience;
    FS_TRY(const FeedOptions feed, parseFeedOptions(uris[source]));
    FS_TRY(const bool isWhole,
           canResumeAt(beforeFirstMessages(feed), schema, doors, source, patience));
    const char* const deleted = "has deleted messages";
    const Result<ReadPositions>& positions =
        read ? *read : read.emplace(readPositionsOf(next.cluster));
    if (!positions.ok() && positions.error().code == Errc::kUnavailable) return positions.error();
    if (!positions.ok())
        return MissingInput{isWhole ? "may have lost messages that the job has read ("
                                          + positions.error().message + ')'
                                    : deleted,
                            true};
    if (const SourcePosition* const position = positionIn(*positions, sourceText(schema, source))) {
        const Result<bool> resumes = canResumeAt(*position, schema, doors, source, patience);
        if (!resumes.ok() && resumes.error().code == Errc::kUnavailable) return resumes.error();
        if (!resumes.ok() || !*resumes)
            return MissingInput{isWhole ? "has lost messages that the job has read" : deleted,
                                true};
    }
    return MissingInput{isWhole ? "" : deleted};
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

Result<MissingInput> findMissingRows(const NextGeneration& next, const StreamSchema& schema,
                                     std::size_t source, const SourceUri& uri, LazyPositions& read)
{
    std::error_code unknown;
    if (!std::filesystem::is_regular_file(uri.path, unknown) || next.words.follow)
        return MissingInput{"may have lost files"};
    const std::string& address = sourceText(schema, source);
    if (isShorterThanRead(next, address, uri.path))
        return MissingInput{"has lost rows that the job has read", true};
    const Result<ReadPositions>& positions =
        read ? *read : read.emplace(readPositionsOf(next.cluster));
    if (!positions.ok() && positions.error().code == Errc::kUnavailable) return positions.error();
    if (!positions.ok())
        return MissingInput{
            "may have lost rows that the job has read (" + positions.error().message + ')', true};
    const SourcePosition* const position = positionIn(*positions, address);
    if (position == nullptr || !hasFileChanged(schema, source, *position)) return MissingInput{};
    return MissingInput{"differs from the file that the job has read", true};
}

// A temporal join needs the earlier versions of a database's rows, which no snapshot has.
Result<MissingInput> findMissingVersions(const StreamSchema& schema, std::size_t source)
{
    FS_TRY(const JobDescription job, describeJob(schema));
    FS_TRY(const sql::Plan plan, sql::decodePlan(job.storedPlan));
    const std::optional<sql::ChangeRules>& rules = plan.sources.at(source).rules;
    const bool isVersioned = rules && rules->hasClock && !rules->isInsertOnly;
    return MissingInput{isVersioned ? "has only the current version of each row" : ""};
}

Result<MissingInput> findMissingInput(const NextGeneration& next, const StreamSchema& schema,
                                      const std::vector<std::string>& uris, std::size_t source,
                                      LazyPositions& read)
{
    FS_TRY(const SourceUri uri, parseSourceUri(sourceText(schema, source)));
    FS_TRY_STATUS(checkFileExists(next, uri));
    if (uri.kind == SourceKind::kFile) return findMissingRows(next, schema, source, uri, read);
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
    if (feed.startAtLatest) return MissingInput{"skips its existing messages"};
    if (feed.onLoss != OnLoss::kStop) return MissingInput{"may have deleted messages"};
    return findMissingMessages(next, schema, uris, source, read);
}

Error unconfirmedLoss(const std::string& loss)
{
    return Error{Errc::kGap, "the job was not reprocessed: " + loss, ErrorReason::kNeedsPartial}
        .withAdvice("confirm that with --accept-partial");
}

Status checkInput(const NextGeneration& next, const StreamSchema& schema, ChangePlan& plan)
{
    FS_TRY(const std::vector<std::string> uris, sourceUrisOf(next.words));
    LazyPositions read;
    for (std::size_t i = 0; i < uris.size(); ++i) {
        if (plan.edit && !plan.edit->readsStoredRowsOf(i)) continue;
        const std::string name = "source " + sourceText(schema, i);
        FS_TRY(const MissingInput missing,
               findMissingInput(next, schema, uris, i, read).during(name));
        if (missing.cause.empty()) continue;
        plan.mayHaveLostPosition = plan.mayHaveLostPosition || missing.includesPosition;
        std::string note = name;
        note.append(" ")
            .append(missing.cause)
            .append(", so the new state counts only what remains");
        plan.losses.push_back(std::move(note));
    }
    return {};
}

// The streams that may have written this partition's part of a sink; the new one is last.
std::vector<std::uint64_t> writersOfPart(const NextGeneration& next, std::uint32_t partition)
{
    std::vector<std::uint64_t> owners = {
        partitionStream(sinkClusterOf(next.cluster.here.roster), partition),
        partitionStream(sinkClusterOf(next.roster), partition)};
    for (const std::uint64_t earlier : next.earlierStreams)
        owners.insert(owners.begin(), partitionStream(sinkClusterOf(earlier), partition));
    return owners;
}

Status checkRewritable(const NextGeneration& next, const SinkSettings& settings,
                       const SinkUri& sink, std::vector<std::string>& notes)
{
    if (sink.kind == SinkKind::kZmq) return cannotReprocess("a zmq: sink cannot be rewritten");
    PosixDisk disk;
    for (std::uint32_t i = 0; i < next.roster.partitions; ++i) {
        const SinkUri own = sinkOfPartition(sink, next.roster, i);
        if (own.partition != 0) break;  // partition 0 stands for all in a table or topic
        FS_TRY(std::string deletions, previewFilling(disk, settings, own, writersOfPart(next, i)));
        if (!deletions.empty()) notes.push_back(std::move(deletions));
    }
    noteSurplusFiles(next, sink, notes);
    return {};
}

}  // namespace

void noteSurplusFiles(const NextGeneration& next, const SinkUri& sink,
                      std::vector<std::string>& notes)
{
    if (sink.kind != SinkKind::kFile) return;
    PosixDisk disk;
    for (std::uint32_t i = next.roster.partitions; i < PartitionShare::kCountMax; ++i) {
        const std::string file = sinkOfPartition(sink, next.roster, i).target;
        const Result<std::uint64_t> writer = sinkStreamOf(disk, file);
        if (writer.ok() && std::ranges::count(writersOfPart(next, i), *writer) > 0)
            notes.push_back("deletes all rows of " + file + ", whose partition was removed");
    }
}

Status checkReprocessing(const NextGeneration& next, ChangePlan& plan)
{
    FS_TRY(const EngineHostOptions job, partitionedJobOptions(next.words, next.roster));
    FS_TRY_STATUS(checkInput(next, job.edge.schema, plan));
    FS_TRY(const EngineHostOptions wanted, partitionedJobOptions(next.words, next.roster));
    FS_TRY_STATUS(checkNumberForms(wanted.edge.schema));
    return checkSinkRewrites(next, plan);
}

Status checkSourcesResume(const NextGeneration& next, const StreamSchema& schema)
{
    FS_TRY(const std::vector<std::string> uris, sourceUrisOf(next.words));
    if (std::ranges::none_of(uris, [](const std::string& uri) { return isBrokerUri(uri); }))
        return {};
    FS_TRY(const ReadPositions positions, readPositionsOf(next.cluster));
    SourceDoors doors;
    connectPreviewSources(doors, uris);
    std::vector<const SourcePosition*> starts(uris.size());
    for (std::size_t i = 0; i < uris.size(); ++i)
        if (isBrokerUri(uris[i])) starts[i] = positionIn(positions, sourceText(schema, i));
    const auto answers = canResumeAll(starts, schema, doors, kOldJobAnswersWithin);
    for (std::size_t i = 0; i < answers.size(); ++i) {
        const Result<bool>& resumes = answers[i];
        // The workers wait for a broker that is down, and then make the same check.
        if (resumes.ok() ? *resumes : resumes.error().code == Errc::kUnavailable) continue;
        return Error{Errc::kGap, "source " + sourceText(schema, i)
                                     + " does not continue where the job has stopped"}
            .withAdvice("reprocess the job, or set on_loss");
    }
    return {};
}

Status checkRereading(const NextGeneration& next, ChangePlan& plan)
{
    const JobEdit& edit = *plan.edit;
    for (std::size_t i = 0; i < edit.tables.size(); ++i) {
        if (!isBrokerUri(sourceText(edit.schema, i)) || edit.changesTables())
            return Error{Errc::kUnsupported, "an edit reads only unchanged broker tables again"};
    }
    plan.notes.emplace_back("the job pauses while the sources are read again");
    return checkInput(next, edit.schema, plan);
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

Status checkSinksAreFree(const NextGeneration& next, const std::vector<SinkUri>& sinks)
{
    if (sinks.empty() || !next.cluster.here.self.is(MachineRole::kControl)) return {};
    // The sinks' locks and progress also keep a second writer out, but only once it has started.
    const Result<JobCatalog> stored = storedCatalog(next.cluster.folder);
    if (!stored.ok()) return {};
    for (const SinkUri& sink : sinks)
        FS_TRY_STATUS(catalog::checkOwnDestination(*stored, sink));
    return {};
}

Status checkSinkRewrites(const NextGeneration& next, ChangePlan& plan)
{
    FS_TRY(const EngineHostOptions job, partitionedJobOptions(next.words, next.roster));
    const SinkSettings settings = sinkSettingsOf(job);
    FS_TRY_STATUS(checkSinksAreFree(next, settings.sinks));
    for (const SinkUri& sink : settings.sinks)
        FS_TRY_STATUS(checkRewritable(next, settings, sink, plan.notes));
    return {};
}

}  // namespace foreshard
