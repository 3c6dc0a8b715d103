#include "engine/server/pgwire/table_reader.h"

#include "engine/server/pgwire/system_tables.h"

namespace foreshard::pg {

Result<sql::RowPages> TableReader::read(const sql::Output& table, bool isView,
                                        const sql::WantedKeys& keys)
{
    hasRead_ = true;
    // As in PostgreSQL, the settings belong to no snapshot.
    if (!settings_.readsRepeatably() || (!isView && table.name == "pg_settings"))
        return isView ? store_.read(table, keys, mayWait_)
                      : readSystemTable(table, store_, settings_, mayWait_);
    if (!snapshots_.contains(table.name)) {
        auto held = std::make_unique<Held>(memory_);
        FS_TRY(held->rows, snapshotOf(table, isView));
        FS_TRY_STATUS(held->reservation.reserve(sizeOf(held->rows({})))
                          .during("keep " + table.name + " for REPEATABLE READ"));
        snapshots_[table.name] = std::move(held);
    }
    return snapshots_.at(table.name)->rows(keys);
}

Result<ViewSnapshot> TableReader::snapshotOf(const sql::Output& table, bool isView)
{
    if (isView) return store_.snapshot(table, mayWait_);
    FS_TRY(sql::RowPages rows, readSystemTable(table, store_, settings_, mayWait_));
    return ViewSnapshot([rows = std::move(rows)](const sql::WantedKeys&) { return rows; });
}

void TableReader::endTransaction()
{
    snapshots_.clear();
    hasRead_ = false;
}

}  // namespace foreshard::pg
