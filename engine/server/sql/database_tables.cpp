#include "engine/server/sql/database_tables.h"

#include "engine/connectors/format/database_changes.h"
#include "engine/connectors/postgres/table_address.h"
#include "engine/connectors/postgres/table_queries.h"
#include "engine/query/pipeline/change_rows.h"
#include "engine/query/pipeline/table/table_options.h"

#include <algorithm>

namespace foreshard {

Result<std::string> describeDatabaseTable(const std::string& name, const sql::Options& options,
                                          const sql::Plan* stored)
{
    for (std::size_t i = 0; stored != nullptr && i < stored->sources.size(); ++i) {
        std::string columns = catalogColumnsOf(stored->sources[i]);
        if (stored->sources[i].name == name && !columns.empty()) return columns;
    }
    FS_TRY(const NamedSource source, sql::sourceOfTable(options));
    FS_TRY(const cdc::DatabaseTable table, cdc::describeTableAt(source.uri));
    return table.definition();
}

std::string catalogColumnsOf(const sql::SourceTable& table)
{
    const auto found = table.options.find(kCatalogColumnsOption);
    return found == table.options.end() ? "" : found->second;
}

bool differsOnlyByCatalog(const sql::Plan& stored, const sql::Plan& wanted)
{
    // No copy repairs a bad change of another changelog, or of an insert-only table.
    const auto keepsBadChanges = [](const sql::SourceTable& table) {
        return table.rules && (!readsDatabaseLog(table.options) || table.rules->isInsertOnly);
    };
    return stored.text == wanted.text && std::ranges::none_of(wanted.sources, keepsBadChanges)
           && !std::ranges::equal(stored.sources, wanted.sources, {}, catalogColumnsOf,
                                  catalogColumnsOf);
}

std::string withUsedColumns(const std::string& uri, const sql::SourceTable& table)
{
    if (!readsDatabaseLog(table.options)) return uri;
    cdc::TableUse use{.definition = catalogColumnsOf(table)};
    if (table.options.contains(kDeclaredColumnsOption))
        use.declared = table.options.at(kDeclaredColumnsOption);
    const sql::Fields columns = sql::declaredColumns(table);
    for (std::size_t i = 0; i < columns.size(); ++i)
        if (std::ranges::count(table.metadata, i) == 0) use.columns.push_back(columns[i].name);
    for (const std::size_t i : table.primaryKey)
        use.key.push_back(columns[i].name);
    return cdc::withTableUse(table.rules && table.rules->hasClock ? cdc::withClock(uri) : uri, use);
}

}  // namespace foreshard
