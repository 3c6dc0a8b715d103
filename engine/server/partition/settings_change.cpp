#include "engine/server/partition/settings_change.h"

#include "engine/common/base/error_reason.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/connectors/repository/open_repository.h"
#include "engine/connectors/sink/partition_sink.h"
#include "engine/dataflow/shuffle/partitioned_job.h"
#include "engine/job/archive/proof_range.h"
#include "engine/job/directory/resink.h"
#include "engine/job/directory/sink_check.h"
#include "engine/job/directory/sink_name.h"
#include "engine/job/directory/stream_words.h"
#include "engine/server/partition/connectors/job_record.h"
#include "engine/server/partition/partition_options.h"

#include <filesystem>
#include <unistd.h>

namespace foreshard {
namespace {

Error needsNewJob(const std::string& cause, const std::string& advice)
{
    return {Errc::kInvalid, "these settings describe a different job: " + cause + ": " + advice,
            ErrorReason::kDifferentJob};
}

Status checkSameQuery(const StreamSchema& before, const StreamSchema& now)
{
    if (isSameUpToLimits(before, now) && shufflesRecords(before, 2) == shufflesRecords(now, 2))
        return {};
    return needsNewJob(
        "the partitions' state depends on the sources, their partitioning and the query",
        "leave those unchanged, or add --reprocess");
}

Status checkKeptSinks(const std::vector<SinkUri>& before, const std::vector<SinkUri>& kept)
{
    for (const SinkUri& sink : kept) {
        if (std::ranges::none_of(before, [&](const SinkUri& old) {
                return isSameSink(old.uri, sink.uri) && old.mode == sink.mode
                       && old.output == sink.output;
            }))
            return needsNewJob("sink " + sink.uri + " has rows of another mode or view",
                               "leave it unchanged, and add another sink");
    }
    return {};
}

// Partition 0 stands for all in a table or topic that they share.
std::uint32_t targetsOf(const SinkUri& sink, const Roster& roster)
{
    return sinkOfPartition(sink, roster, 1).partition != 0 ? 1 : roster.partitions;
}

Status checkReaddressed(const SinkSettings& settings, const SinkUri& sink, const Roster& roster)
{
    if (!hasStore(sink)) return {};
    PosixDisk disk;
    const SinkUri first = sinkOfPartition(sink, roster, 0);
    const auto owner = ownerOfSink(disk, settings, first).during("sink " + sink.uri);
    // The server may be reachable only from the workers, which check it again.
    if (!owner.ok()) return owner.error().code == Errc::kUnavailable ? Status{} : owner.error();
    if (*owner == outputStreamOf(roster, 0)) return {};
    return Error{Errc::kInvalid,
                 "sink " + sink.uri
                     + " cannot replace the sink of the same name: it does not have the job's "
                       "outputs: add it beside the old sink first, and then remove the old one; if "
                       "the old sink is unusable, write to a table of another name, and reprocess"};
}

// Returns whether the sink has outputs of the cluster already.
Result<bool> checkAddedSink(const SinkSettings& settings, const SinkUri& sink, const Roster& roster)
{
    if (sink.kind == SinkKind::kZmq)
        return Error{Errc::kInvalid,
                     "sink " + sink.uri
                         + " cannot be added: a zmq: sink cannot receive earlier outputs: use a "
                           "database, a broker or files"};
    PosixDisk disk;
    bool isKnown = false;
    for (std::uint32_t i = 0; i < targetsOf(sink, roster); ++i) {
        FS_TRY(const bool known, checkCatchUp(disk, settings, sinkOfPartition(sink, roster, i),
                                              outputStreamOf(roster, i)));
        isKnown = isKnown || known;
    }
    return isKnown;
}

Status checkHistoryIsWhole(const MachineFolder& folder, const Roster& roster, RunWords words,
                           const std::vector<SinkUri>& sinks)
{
    words.data = DataDirectory(folder.path).at("history." + std::to_string(::getpid()));
    for (std::uint32_t i = 0; i < roster.partitions; ++i) {
        FS_TRY(EngineHostOptions options, partitionOptions(words, roster, i));
        const Result<bool> isWhole =
            copyPartitionHistory(std::move(options), roster, words.data, sinks);
        std::error_code ignored;
        std::filesystem::remove_all(words.data, ignored);
        if (isWhole.ok() && *isWhole) continue;
        return (isWhole.ok() ? lacksDeletedOutputs() : isWhole.error())
            .during("add sink " + sinks.front().uri + " again");
    }
    return {};
}

std::vector<std::string> notesOnChange(const SinkComparison& sinks, bool changesLimits)
{
    std::vector<std::string> notes;
    for (const SinkUri& sink : sinks.added) {
        notes.push_back("sink " + sink.uri
                        + " is added: each partition pauses until it has written its earlier "
                          "outputs there");
        if (const auto warning = relativeSinkWarning(sink)) notes.push_back(*warning);
    }
    for (const SinkUri& sink : sinks.readdressed)
        notes.push_back("sink " + sink.uri + " is continued under that name");
    if (changesLimits) notes.emplace_back("the new lateness or keep applies from now on");
    return notes;
}

}  // namespace

Result<std::vector<std::string>> checkSettingsChange(const MachineFolder& folder,
                                                     const Membership& here, const RunWords& before,
                                                     const EngineHostOptions& now)
{
    const Roster& roster = here.roster;
    FS_TRY(const EngineHostOptions running, partitionedJobOptions(before, roster));
    FS_TRY_STATUS(checkSameQuery(running.edge.schema, now.edge.schema));
    const std::vector<SinkUri> old = sinkSettingsOf(running).sinks;
    const SinkSettings settings = sinkSettingsOf(now);
    const SinkComparison sinks = compareSinkNames(namesOfSinks(old), settings.sinks);
    const bool changesLimits = !isSameStream(running.edge.schema, now.edge.schema);
    FS_TRY_STATUS(checkKeptSinks(old, sinks.kept));
    if (!old.empty() && sinks.kept.empty())
        return needsNewJob("none of the previous sinks remains",
                           "add the new sink first, and then remove the old one");
    for (const SinkUri& sink : sinks.readdressed)
        FS_TRY_STATUS(checkReaddressed(settings, sink, roster));
    std::vector<SinkUri> known;
    for (const SinkUri& sink : sinks.added) {
        FS_TRY(const bool isKnown, checkAddedSink(settings, sink, roster));
        if (isKnown) known.push_back(sink);
    }
    if (!known.empty()) FS_TRY_STATUS(checkHistoryIsWhole(folder, roster, before, known));
    return notesOnChange(sinks, changesLimits);
}

Status recordJobBeforeChange(const Roster& roster, const RunWords& before)
{
    FS_TRY(const EngineHostOptions running, partitionedJobOptions(before, roster));
    StrandThread strand("fs-record");
    for (std::uint32_t i = 0; i < roster.partitions; ++i) {
        FS_TRY(const auto repository,
               openRepository(roster.checkpoints, repositoryStreamOf(roster, i)));
        FS_TRY(const auto objects, repository->list());
        FS_TRY(const std::optional<JobRecord> known, readJobRecord(*repository, objects));
        if (known) continue;
        JobRecord first;
        first.schema = running.edge.schema;
        for (const SinkUri& sink : sinkSettingsOf(running).sinks)
            first.sinks.push_back(sinkOfPartition(sink, roster, i).uri);
        FS_TRY_STATUS(writeJobRecord(*repository, strand, first));
    }
    return {};
}

}  // namespace foreshard
