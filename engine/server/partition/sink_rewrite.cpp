#include "engine/server/partition/sink_rewrite.h"

#include "engine/cluster/worker/predecessor_steps.h"
#include "engine/connectors/sink/partition_sink.h"
#include "engine/job/directory/sink_check.h"
#include "engine/server/config/stored_settings.h"
#include "engine/server/machine/checkpoint_upload.h"
#include "engine/server/partition/connectors/job_record.h"

#include <set>

namespace foreshard {
namespace {

// The first output streams of the jobs whose rows the sink has. Other checks report a sink that
// cannot be read.
std::set<std::uint64_t> writersOfSink(const SinkSettings& settings, const SinkUri& sink)
{
    PosixDisk disk;
    std::set<std::uint64_t> streams;
    const std::uint32_t parts = sink.kind == SinkKind::kFile ? PartitionShare::kCountMax : 1;
    for (std::uint32_t i = 0; i < parts; ++i) {
        const Result<std::uint64_t> owner =
            ownerOfSink(disk, settings, sinkOfPartition(sink, 0, i, false));
        if (owner.ok() && *owner != 0)
            streams.insert(*owner - (partitionStream(0, i) - partitionStream(0, 0)));
    }
    return streams;
}

Status checkMayRewrite(const catalog::JobDefinition& definition, const SinkUri& sink,
                       const std::set<std::uint64_t>& writers)
{
    const auto refusal = [&sink](const std::string& cause, const std::string& advice) {
        return Error{Errc::kInvalid, "cannot write to " + sink.uri + ": " + cause}.withAdvice(
            advice);
    };
    for (const std::uint64_t stream : writers)
        if (definition.otherWriters.contains(stream))
            return refusal(definition.otherWriters.at(stream) + " writes there",
                           "choose another destination");
    if (sink.kind == SinkKind::kBroker)
        return refusal("it has an earlier job's messages, which cannot be taken back",
                       "choose another topic or subject");
    if (definition.rewrites) return {};
    return refusal("it has the rows of an earlier job",
                   "add the option rewrite = true to replace them, or choose another destination");
}

Status addSinkRewrite(const catalog::JobDefinition& definition, const Roster& roster,
                      const SinkSettings& settings, const SinkUri& sink, SinkRewrite& rewrite)
{
    std::set<std::uint64_t> writers = writersOfSink(settings, sink);
    if (!writers.empty()) FS_TRY_STATUS(checkMayRewrite(definition, sink, writers));
    // The replaced job may write its first rows before it stops.
    if (definition.rewrites && definition.replacedStream != 0 && sink.kind != SinkKind::kBroker)
        writers.insert(definition.replacedStream);
    if (writers.empty()) return {};
    rewrite.streams.insert(rewrite.streams.end(), writers.begin(), writers.end());
    PosixDisk disk;
    for (std::uint32_t i = 0; i < roster.partitions; ++i) {
        const SinkUri own = sinkOfPartition(sink, roster, i);
        if (own.partition != 0) break;  // partition 0 stands for all in a table
        std::vector<std::uint64_t> streams;
        streams.reserve(writers.size() + 1);
        for (const std::uint64_t first : writers)
            streams.push_back(partitionStream(sinkClusterOf(first), i));
        streams.push_back(partitionStream(sinkClusterOf(roster), i));
        FS_TRY(const std::string deletions, previewFilling(disk, settings, own, streams));
        if (!deletions.empty()) rewrite.notes.push_back("the new job " + deletions);
    }
    return {};
}

}  // namespace

Result<SinkRewrite> planSinkRewrite(const catalog::JobDefinition& definition, const Roster& roster,
                                    const EngineHostOptions& options)
{
    SinkRewrite rewrite;
    const SinkSettings settings = sinkSettingsOf(options);
    for (const SinkUri& sink : settings.sinks)
        FS_TRY_STATUS(addSinkRewrite(definition, roster, settings, sink, rewrite));
    return rewrite;
}

Status beginSinkRewrite(const WorkerPort& port, const StreamSchema& schema)
{
    FS_TRY(const RunWords words, decodeSettings(port.here.roster.settings));
    Bytes streams;
    for (const std::uint64_t stream : words.rewrittenStreams)
        streams += std::to_string(stream) + '\n';
    // A later generation continues the sinks of the first.
    if (streams.empty() || port.here.roster.generation != port.here.roster.job) return {};
    Repository& repository = *port.disk.repository();
    FS_TRY(const std::vector<std::string> objects, repository.list());
    if (std::ranges::any_of(objects, isJobRecord)) return {};
    FS_TRY_STATUS(putAndWait(repository, port.strand, kEarlierStreamsObject,
                             {SharedBytes(std::move(streams))}));
    // Without sinks, so that the worker fills this one as an added sink.
    JobRecord record;
    record.schema = schema;
    return writeJobRecord(repository, port.strand, record);
}

}  // namespace foreshard
