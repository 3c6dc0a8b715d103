#include "engine/connectors/drivers/databases.h"

#include "engine/connectors/drivers/parameters.h"

namespace foreshard {

Result<std::string> resolveTable(const SinkUri& uri, const std::string& table)
{
    if (!isSinkName(table))
        return invalidSinkOption("table=", "a name of lower-case letters, digits and _");
    const std::string form = uri.parameter("form", "results");
    if (form != "results" && form != "log") return invalidSinkOption("form=", "results or log");
    return "?table=" + table + (form == "log" ? "&form=log" : "");
}

Result<std::unique_ptr<Store>> databaseStore(std::unique_ptr<SqlConnection> connection,
                                             const SinkUri& uri, const std::string& table,
                                             const OutputLayout& layout, const std::string& writer)
{
    FS_TRY(SqlTables tables,
           SqlTables::of(layout, table, !holdsResults(uri), connection->dialect()));
    const std::string firstName = uri.firstStream != 0 ? table : "";
    return {std::make_unique<SqlStore>(std::move(connection), table + writer, std::move(tables),
                                       firstName)};
}

}  // namespace foreshard
