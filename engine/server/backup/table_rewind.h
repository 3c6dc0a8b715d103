#pragma once
// Lets a restored job continue the keyed tables that are ahead of its backup, without deleting a
// row (docs/internals/savepoints.md). Connects to the databases, and blocks.
#include "engine/common/base/log.h"
#include "engine/connectors/sink/sink_uri.h"
#include "engine/server/backup/backup_folder.h"

namespace foreshard {

// Leaves every other sink as it is. May be repeated after a failure. The job that has written the
// newer rows can no longer continue such a table.
Status rewindKeyedTables(const SavedJob& job, const std::vector<SinkUri>& sinks,
                         const LogSink& log);

}  // namespace foreshard
