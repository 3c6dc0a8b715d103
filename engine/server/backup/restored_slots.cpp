#include "engine/server/backup/restored_slots.h"

#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/postgres/replication_slots.h"
#include "engine/connectors/postgres/table_address.h"
#include "engine/connectors/source/row_origins.h"
#include "engine/job/archive/archive.h"
#include "engine/job/generation/saved_partition.h"
#include "engine/server/sql/database_positions.h"

namespace foreshard {
namespace {

Status requestCopyIfBehind(const DatabasePosition& saved, const std::string& source)
{
    cdc::StreamPosition position;
    FS_TRY_STATUS(position.addTable(withoutRowOrigins(saved.position.cursor)));
    FS_TRY(const cdc::TableAddress table, cdc::TableAddress::parse(source));
    cdc::Session session;
    FS_TRY_STATUS(session.open(table.server));
    FS_TRY(const std::optional<cdc::ReplicationSlot> slot, cdc::findSlot(session, saved.slot));
    // A job that is still reading the slot would take the request as its own.
    if (slot && (!slot->reader.empty() || (!slot->isLost && slot->confirmed <= position.lsn)))
        return {};
    return position.lsn == 0 ? Status{} : cdc::requestCopy(session, saved.slot);
}

Result<std::vector<DatabasePosition>> savedDatabasePositions(const SavedJob& job,
                                                             const StreamSchema& schema)
{
    // Only the first partition reads databases.
    FS_TRY(const SavedPartition saved,
           SavedPartition::open(*job.disks.front(), job.folders.front()));
    return databasePositionsOf(schema, saved.position());
}

}  // namespace

void requestCopiesForRestore(const SavedJob& job, const std::vector<std::string>& sources)
{
    const Result<StreamSchema> schema = schemaOf(*job.disks.front(), job.folders.front());
    if (!schema.ok()) return;
    const auto positions = savedDatabasePositions(job, *schema);
    if (!positions.ok()) return;
    for (const DatabasePosition& one : *positions)
        static_cast<void>(requestCopyIfBehind(
            one, one.table < sources.size() ? sources[one.table] : sourceText(*schema, one.table)));
}

}  // namespace foreshard
