#include "app/generation/left_slots.h"

#include "app/host/pipeline_options.h"
#include "app/partition/partition_copies.h"
#include "app/sql/database_positions.h"
#include "engine/connectors/format/database_changes.h"
#include "engine/job/archive/proof_range.h"
#include "engine/job/generation/saved_partition.h"

#include <algorithm>

namespace foreshard {
namespace {

// Partition 0 reads the databases.
Result<std::vector<std::string>> readLeftSlots(
    const ClusterBackup& cluster, const std::vector<std::optional<std::size_t>>& keptTables)
{
    FS_TRY(const PartitionCopy copy,
           restoreCopy(cluster.folder, cluster.here.roster, cluster.words, 0, Reading::kState));
    PosixDisk disk;
    FS_TRY(const StreamSchema schema, schemaOf(disk, copy.path));
    FS_TRY(const SavedPartition saved, SavedPartition::open(disk, copy.path));
    return notesOnLeftSlots(schema, saved.position(), keptTables);
}

}  // namespace

void noteLeftSlots(const NextGeneration& next,
                   const std::vector<std::optional<std::size_t>>& keptTables, JobChangePlan& plan)
{
    const Result<std::vector<std::string>> uris = sourceUrisOf(next.cluster.words);
    const auto isDatabase = [](const std::string& uri) {
        return uri.starts_with(kDatabaseLogPrefix);
    };
    if (!uris.ok() || std::ranges::none_of(*uris, isDatabase)) return;
    // A damaged log must not prevent the reprocessing that replaces it.
    const Result<std::vector<std::string>> notes = readLeftSlots(next.cluster, keptTables);
    if (notes.ok())
        std::ranges::copy(*notes, std::back_inserter(plan.notes));
    else
        plan.notes.emplace_back(
            "the old job may leave a replication slot: find it with `foreshard pg-slots list`, and "
            "remove it with `foreshard pg-slots drop`");
}

}  // namespace foreshard
