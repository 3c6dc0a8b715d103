#include "engine/server/generation/logged_position.h"

#include "engine/job/archive/proof_range.h"
#include "engine/job/generation/saved_partition.h"

namespace foreshard {

Result<LoggedPosition> LoggedPosition::ofDirectory(const std::string& path)
{
    PosixDisk disk;
    FS_TRY(StreamSchema schema, schemaOf(disk, path));
    FS_TRY(const SavedPartition saved, SavedPartition::open(disk, path));
    return LoggedPosition{std::move(schema), saved.position()};
}

Result<LoggedPosition> LoggedPosition::ofPartition(const ClusterBackup& cluster,
                                                   std::uint32_t partition)
{
    FS_TRY(const PartitionCopy copy, restoreCopy(cluster.folder, cluster.here.roster, cluster.words,
                                                 partition, Reading::kState));
    return ofDirectory(copy.path);
}

}  // namespace foreshard
