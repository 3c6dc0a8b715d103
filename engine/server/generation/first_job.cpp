#include "engine/connectors/drivers/sources.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/parquet/parquet_library.h"
#include "engine/connectors/source/source.h"
#include "engine/server/generation/generation_switch.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/machine/cluster_client.h"
#include "engine/server/partition/partition_options.h"
#include "engine/server/partition/server_trials.h"

#include <filesystem>

namespace foreshard {

Status checkFileExists(const NextGeneration& next, const SourceUri& uri)
{
    return checkSourceFile(uri, next.words, next.cluster.here.self.name);
}

// A cluster keeps its key and columns for life, and a wrong one would end every leader.
Status tryFirstRows(const StreamSchema& schema)
{
    constexpr std::size_t kBytes = 64U << 10U;
    FS_TRY(const SourceUri uri, parseSourceUri(schema.source));
    std::error_code unknown;
    if (!columnarSources(schema).empty()) {
        FS_TRY_STATUS(parquetLibrary());
        return {};
    }
    if (sourceOfKind(schema, SourceKind::kServer) || sourceOfKind(schema, SourceKind::kPushed))
        return {};
    if (uri.kind != SourceKind::kFile || !std::filesystem::is_regular_file(uri.path, unknown))
        return {};
    PosixDisk disk;
    StoredStream stored;
    const Status read = [&]() -> Status {
        FS_TRY(const std::unique_ptr<Source> source,
               openSource(schema, disk, {}, 0, &stored, false));
        FS_TRY_STATUS(source->read(kBytes, {}));
        return {};
    }();
    return !read.ok() && read.error().code == Errc::kInvalid ? read : Status{};
}

Result<std::vector<std::string>> checkFirstJob(const NextGeneration& next)
{
    FS_TRY(const EngineHostOptions job, partitionedJobOptions(next.words, next.roster));
    FS_TRY(const std::vector<std::string> uris, sourceUrisOf(next.words));
    std::vector<std::string> notes;
    for (std::size_t i = 0; i < uris.size(); ++i) {
        const std::string name = "source " + sourceText(job.edge.schema, i);
        FS_TRY(const SourceUri uri, parseSourceUri(sourceText(job.edge.schema, i)));
        if (uri.kind == SourceKind::kServer) FS_TRY_STATUS(testSource(uris[i]).during(name));
        FS_TRY_STATUS(checkFileExists(next, uri).during(name));
        notes.push_back("the job reads " + name);
    }
    FS_TRY_STATUS(checkSinksAreFree(next, sinkSettingsOf(job).sinks));
    FS_TRY_STATUS(checkUnusedSinkFiles(job, next.roster));
    const ServerAnswers answers = tryServers(next.roster, job, true);
    if (!answers.refusals.empty()) return answers.refusals.front();
    for (const SinkUri& sink : sinkSettingsOf(job).sinks)
        notes.push_back("the job writes to sink " + sink.uri);
    notes.insert(notes.end(), answers.warnings.begin(), answers.warnings.end());
    return notes;
}

Status switchToFirstJob(const NextGeneration& next)
{
    const Roster& roster = next.roster;
    const ClusterBackup& cluster = next.cluster;
    const GenerationAsked asked{
        cluster.here.roster.generation,
        {GenerationStep::kSwitched, roster.generation, roster.partitions, roster.runStream},
        roster.settings};
    FS_TRY_STATUS(askLeader(cluster.folder.keys(), cluster.here.roster, asked, cluster.patience));
    cluster.say("the cluster starts the job");
    return {};
}

}  // namespace foreshard
