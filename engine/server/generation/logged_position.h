#pragma once
// How far a partition has read its sources. Calls block.
#include "engine/server/backup/cluster_backup.h"

namespace foreshard {

struct LoggedPosition {
    StreamSchema schema;
    SourcePosition position;

    static Result<LoggedPosition> ofDirectory(const std::string& path);
    // From the broker, so the partition need not run.
    static Result<LoggedPosition> ofPartition(const ClusterBackup& cluster,
                                              std::uint32_t partition);
};

}  // namespace foreshard
