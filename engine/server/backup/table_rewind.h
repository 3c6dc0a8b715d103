#pragma once
// Lets a restored job continue the keyed tables that are ahead of its backup
// (docs/internals/savepoints.md). Connects to the databases, and blocks.
#include "engine/common/base/log.h"
#include "engine/connectors/sink/sink_uri.h"
#include "engine/job/change/restore_planner.h"
#include "engine/server/backup/backup_folder.h"

namespace foreshard {

// Whether a table of this output loses all traces of another run over the same input.
bool convergesByKey(const sql::Plan& plan, const sql::Stage& stage);

bool canRewriteFromBackup(const sql::Plan& plan, const sql::Stage& stage);
// Replaces the job's rows with those of the backup, in one transaction.
Status rewriteTable(const SavedJob& job, const RestoreFacts& facts, const SinkUri& table);

// Deletes no row. May be repeated after a failure. The job that has written the newer rows cannot
// continue the table afterwards.
Status rewindTable(const SavedJob& job, const RestoreFacts& facts, const RestoreFacts::Sink& table);

}  // namespace foreshard
