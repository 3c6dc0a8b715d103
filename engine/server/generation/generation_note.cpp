#include "engine/server/generation/generation_note.h"

#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/wire/varint.h"
#include "engine/connectors/broker/logs/open_logs.h"
#include "engine/connectors/repository/open_repository.h"
#include "engine/connectors/source/files/source_file.h"
#include "engine/dataflow/shuffle/partitioned_job.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/server/partition/partition_options.h"

namespace foreshard {
namespace {

constexpr std::uint32_t kGenerationNoteMagic = 0x4E475346;  // "FSGN"

std::string generationNotePath(const MachineFolder& folder)
{
    return DataDirectory(folder.path).at("next.generation");
}

}  // namespace

Result<GenerationNote> GenerationNote::of(const NextGeneration& next)
{
    GenerationNote note{storageOf(next.cluster.here.roster), next.roster.generation,
                        next.roster.partitions};
    FS_TRY(const EngineHostOptions job, partitionedJobOptions(next.words, next.roster));
    FS_TRY(const JobDescription description, describeJob(job.edge.schema));
    if (countShuffles(job.edge.schema, note.partitions) == 0) return note;
    for (std::uint32_t stage = 0; stage <= description.stages.size(); ++stage)
        note.shuffles.push_back(stage);
    return note;
}

std::optional<GenerationNote> GenerationNote::read(const MachineFolder& folder)
{
    const std::string path = generationNotePath(folder);
    const Result<Bytes> file = PosixDisk().readWhole(path);
    if (!file.ok()) return std::nullopt;
    const Result<BytesView> body = openSourceFile(kGenerationNoteMagic, *file, path);
    if (!body.ok()) return std::nullopt;
    NumberReader in(*body);
    GenerationNote note{takeVarint(in), takeVarint(in), static_cast<std::uint32_t>(takeVarint(in))};
    while (in.ok() && !in.rest().empty())
        note.shuffles.push_back(static_cast<std::uint32_t>(takeVarint(in)));
    if (!in.ok() || note.generation == note.previous || note.partitions > PartitionShare::kCountMax)
        return std::nullopt;
    return note;
}

Status GenerationNote::remove(const MachineFolder& folder)
{
    return PosixDisk().remove(generationNotePath(folder));
}

Status GenerationNote::write(const MachineFolder& folder) const
{
    Bytes body;
    appendVarint(body, previous);
    appendVarint(body, generation);
    appendVarint(body, partitions);
    for (const std::uint32_t stage : shuffles)
        appendVarint(body, stage);
    PosixDisk disk;
    disk.keepPrivate(folder.path);
    return disk.writeWhole(generationNotePath(folder), sealSourceFile(kGenerationNoteMagic, body));
}

Status GenerationNote::deleteGeneration(const Roster& roster) const
{
    FS_CHECK(generation != storageOf(roster));
    return deleteJobStorage(roster, generation, partitions, shuffles);
}

}  // namespace foreshard
