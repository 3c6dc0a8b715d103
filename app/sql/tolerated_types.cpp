#include "app/sql/tolerated_types.h"

#include "engine/connectors/format/database_changes.h"
#include "engine/connectors/postgres/column_types.h"
#include "engine/connectors/postgres/database_table.h"
#include "engine/query/pipeline/scalar/foreign_types.h"

#include <algorithm>

namespace foreshard {

sql::SourceTable withToleratedTypes(sql::SourceTable table, sql::SqlDialect dialect,
                                    const std::vector<sql::DataType>& orderedEnums)
{
    const auto definition = table.options.find(kCatalogColumnsOption);
    if (definition == table.options.end()) return table;
    for (const sql::Field& column : table.columns) {
        const std::string label = cdc::sqlQuoted(column.name, '"') + ' ';
        const auto replace = [&](const std::string& inferred, const char* tolerated) {
            const std::size_t at = definition->second.find(label + inferred);
            if (at != std::string::npos)
                definition->second.replace(at + label.size(), inferred.size(), tolerated);
        };
        const sql::DataType type = sql::innermostOf(column.type);
        if (sql::foreignKindOf(type) == sql::ForeignKind::kOpenEnum
            && std::ranges::count(orderedEnums, type) == 0)
            replace(sql::foreignTypeText(type), cdc::kAnyEnum);
        if (dialect != sql::SqlDialect::kDefault) continue;
        replace("REAL", "DOUBLE");
        replace("INTEGER", "BIGINT");
    }
    return table;
}

}  // namespace foreshard
