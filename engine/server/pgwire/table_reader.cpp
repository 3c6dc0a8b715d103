#include "engine/server/pgwire/table_reader.h"

#include "engine/query/pipeline/failure.h"
#include "engine/server/pgwire/catalog/system_tables.h"

namespace foreshard::pg {

Result<sql::RowPages> TableReader::read(const TableOrigin& table, const Catalog& catalog,
                                        const sql::WantedKeys& keys)
{
    hasRead_ = true;
    FS_TRY(sql::RowPages rows, rowsOf(table, catalog, keys));
    const auto [skipped, late] = table.isView ? store_.omittedRows(table.stored) : OmittedRows{};
    if (skipped > 0) notices_.insert(sql::skippedRowsText("view " + table.name, skipped));
    if (late > 0)
        notices_.insert("view " + table.name + " has dropped " + std::to_string(late)
                        + (late == 1 ? " late row" : " late rows")
                        + ": the watermark had already passed");
    return rows;
}

Result<sql::RowPages> TableReader::rowsOf(const TableOrigin& table, const Catalog& catalog,
                                          const sql::WantedKeys& keys)
{
    // As in PostgreSQL, the settings belong to no snapshot.
    if (!settings_.readsRepeatably() || (!table.isView && table.name == "pg_settings"))
        return table.isView ? store_.read(table.stored, keys, mayWait_)
                            : readSystemTable(table.stored, catalog, store_, settings_, mayWait_);
    // A table of pg_catalog has a further column in a query that uses tableoid.
    const std::pair name(table.isView ? 0 : table.stored.columns.size(), table.stored.name);
    if (!snapshots_.contains(name)) {
        auto held = std::make_unique<Held>(memory_);
        FS_TRY(held->rows, snapshotOf(table, catalog));
        FS_TRY_STATUS(held->reservation.reserve(sizeOf(held->rows({})))
                          .during("keep " + table.name + " for REPEATABLE READ"));
        snapshots_[name] = std::move(held);
    }
    return snapshots_.at(name)->rows(keys);
}

Result<ViewSnapshot> TableReader::snapshotOf(const TableOrigin& table, const Catalog& catalog)
{
    if (table.isView) return store_.snapshot(table.stored, mayWait_);
    FS_TRY(sql::RowPages rows, readSystemTable(table.stored, catalog, store_, settings_, mayWait_));
    return ViewSnapshot([rows = std::move(rows)](const sql::WantedKeys&) { return rows; });
}

void TableReader::endTransaction()
{
    snapshots_.clear();
    hasRead_ = false;
}

}  // namespace foreshard::pg
