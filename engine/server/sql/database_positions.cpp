#include "engine/server/sql/database_positions.h"

#include "engine/common/model/job/job.h"
#include "engine/connectors/format/database_changes.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/postgres/replication_slots.h"
#include "engine/connectors/postgres/table_address.h"
#include "engine/connectors/source/row_origins.h"
#include "engine/connectors/source/source_cursors.h"

#include <algorithm>
#include <set>

namespace foreshard {

Result<std::vector<DatabasePosition>> databasePositionsOf(const StreamSchema& schema,
                                                          const SourcePosition& position)
{
    std::vector<DatabasePosition> found;
    std::vector<SourceCursor> cursors = {{position}};
    if (schema.sources.size() > 1) {
        if (!isInterleaved(position.cursor)) return found;
        FS_TRY(cursors, readSourceCursors(position.cursor, schema.sources.size()));
    }
    for (std::size_t i = 0; i < cursors.size(); ++i) {
        const SourcePosition& own = cursors[i].position;
        if (!sourceText(schema, i).starts_with(kDatabaseLogPrefix) || own.cursor.empty()) continue;
        cdc::StreamPosition stream;
        FS_TRY_STATUS(stream.addTable(withoutRowOrigins(own.cursor)));
        found.push_back({i, stream.slot, own});
    }
    return found;
}

Result<std::vector<LeftSlot>> findLeftSlots(
    const StreamSchema& schema, const SourcePosition& position,
    const std::vector<std::optional<std::size_t>>& keptTables)
{
    FS_TRY(const auto tables, databasePositionsOf(schema, position));
    std::set<std::string> handled;
    for (const DatabasePosition& one : tables)
        if (std::ranges::count(keptTables, std::optional(one.table)) > 0) handled.insert(one.slot);
    std::vector<LeftSlot> slots;
    for (const DatabasePosition& one : tables) {
        if (!handled.insert(one.slot).second) continue;
        const std::string& source = sourceText(schema, one.table);
        FS_TRY(const auto address, cdc::TableAddress::parse(source));
        slots.push_back({one.slot, source, cdc::slotCommand("drop", address.server, one.slot)});
    }
    return slots;
}

}  // namespace foreshard
