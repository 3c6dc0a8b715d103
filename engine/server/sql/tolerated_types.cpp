#include "engine/server/sql/tolerated_types.h"

#include "engine/common/model/job/sql_lexer.h"
#include "engine/connectors/format/database_changes.h"
#include "engine/connectors/postgres/column_types.h"
#include "engine/connectors/postgres/database_table.h"
#include "engine/query/pipeline/scalar/foreign_types.h"

#include <algorithm>

namespace foreshard {
namespace {

// Also of unused columns, because the reader copies a table whose definition changes.
void replaceColumnTypes(std::string& definition, BytesView inferred, BytesView tolerated)
{
    char quote = 0;
    for (std::size_t at = 0; at < definition.size(); ++at) {
        const char c = definition[at];
        if (quote != 0)
            quote = c == quote ? '\0' : quote;
        else if (c == '"' || c == '\'')
            quote = c;
        else if (BytesView(definition).substr(at).starts_with(inferred))
            definition.replace(at, inferred.size(), tolerated);
    }
}

}  // namespace

sql::SourceTable withToleratedTypes(sql::SourceTable table, sql::SqlDialect dialect,
                                    const std::vector<sql::DataType>& orderedEnums)
{
    const auto definition = table.options.find(kCatalogColumnsOption);
    if (definition == table.options.end()) return table;
    for (const sql::Field& column : table.columns) {
        const sql::DataType type = sql::innermostOf(column.type);
        if (sql::foreignKindOf(type) != sql::ForeignKind::kOpenEnum
            || std::ranges::count(orderedEnums, type) > 0)
            continue;
        const std::string label = inQuotes(column.name, '"') + ' ';
        const std::string inferred = label + sql::foreignTypeText(type);
        if (const std::size_t at = definition->second.find(inferred); at != std::string::npos)
            definition->second.replace(at, inferred.size(), label + cdc::kAnyEnum);
    }
    if (dialect == sql::SqlDialect::kFlink) {
        replaceColumnTypes(definition->second, " REAL", " DOUBLE");
        replaceColumnTypes(definition->second, " INTEGER", " BIGINT");
    }
    return table;
}

}  // namespace foreshard
