#include "engine/query/sql/catalog.h"

#include "engine/connectors/format/nearest_name.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/query/sql/binding/bind_call.h"

namespace foreshard::sql::planner {

Result<CatalogEntry*> Catalog::find(const std::string& name, TextPosition at)
{
    for (auto entry = entries.rbegin(); entry != entries.rend(); ++entry)
        if (sameName(entry->name, name)) return &*entry;
    std::vector<std::string> names;
    names.reserve(entries.size());
    for (const CatalogEntry& entry : entries)
        names.push_back(entry.name);
    return withState(SqlState::kUndefinedTable,
                     invalidAt(at, "unknown table '" + name + "': "
                                       + (names.empty() ? "declare it with CREATE TABLE"
                                                        : "the job " + nameAdvice(name, names))));
}

std::string Catalog::zoneOfTables() const
{
    std::set<std::string> zones;
    for (const CatalogEntry& entry : entries)
        if (entry.table && !entry.table->timeZone().empty()) zones.insert(entry.table->timeZone());
    return zones.size() == 1 ? *zones.begin() : "";
}

Result<Relation> Catalog::read(CatalogEntry& entry, TextPosition at)
{
    if (entry.rows.node == nullptr) {
        if (entry.table->isDatabase())
            return refusedAt(at, "reading the database table '" + entry.name + "' as a stream",
                             "put it on the right of a JOIN, as a lookup table, or read the "
                             "changes of a PostgreSQL table with connector = 'postgres-cdc'");
        FS_TRY(entry.rows, entry.table->scan(*this));
    }
    Relation rows;
    for (const NamedColumn& column : entry.rows.columns)
        rows.columns.push_back(
            {column.name, graph.addColumn({column.name, graph.field(column.id).type}), entry.name});
    FS_TRY(rows.node, convert(entry.rows, rows.ids(), at));
    return rows;
}

Result<Node*> Catalog::convert(const Relation& rows, const ColumnList& ids, TextPosition at)
{
    FS_TRY_STATUS(graph.checkSize(at));
    Definitions values;
    for (std::size_t i = 0; i < ids.size(); ++i) {
        const ColumnId from = rows.columns[i].id;
        FS_TRY(values[ids[i]],
               bindAssignment(*this, at, graph.column(from), graph.field(ids[i]).type));
        if (arrivals.contains(from)) arrivals.insert(ids[i]);
    }
    return graph.add(ProjectNode{std::move(values), true}, {rows.node}, at);
}

}  // namespace foreshard::sql::planner
