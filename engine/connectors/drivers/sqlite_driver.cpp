// SQLite files.
#include "engine/connectors/drivers/all_drivers.h"
#include "engine/connectors/drivers/connection_tests.h"
#include "engine/connectors/drivers/databases.h"
#include "engine/connectors/sink/real/sqlite_connection.h"

#include <filesystem>

namespace foreshard {
namespace {

std::string sqliteTableOf(const SinkUri& uri) { return uri.parameter("table", "results"); }

// A writing connection would create the file, or switch the user's database to WAL mode.
Result<std::unique_ptr<Store>> readOnlySqlite(Disk& disk, const SinkUri& uri,
                                              const OutputLayout& layout)
{
    if (!disk.open(uri.target, OpenMode::kRead).ok()) return std::unique_ptr<Store>();
    // A reader looks for the WAL next to the path, so the path must not be a link.
    std::error_code error;
    std::string file = std::filesystem::canonical(uri.target, error).string();
    if (error) file = uri.target;
    return databaseStore(sqliteConnection(file, SqliteAccess::kRead), uri, sqliteTableOf(uri),
                         layout, uri.writerSuffix());
}

Result<std::uint64_t> testSqlite(Disk& disk, const SinkUri& uri, const OutputLayout& layout)
{
    FS_TRY(const auto store, readOnlySqlite(disk, uri, layout));
    return store ? ownerOfStore(*store) : std::uint64_t{0};
}

}  // namespace

ConnectorDriver sqliteDriver()
{
    ConnectorDriver driver;
    driver.sink.test = testSqlite;
    driver.catalog = sqliteCatalog();
    driver.sink.makeReadOnlyStore = readOnlySqlite;
    driver.sink.resolve = [](const SinkUri& uri) -> Result<std::string> {
        FS_TRY(const std::string table, resolveTable(uri, sqliteTableOf(uri)));
        return uri.uri + table;
    };
    driver.sink.makeStore = [](const SinkUri& uri, const OutputLayout& layout,
                               const std::string& writer) {
        return databaseStore(sqliteConnection(uri.target), uri, sqliteTableOf(uri), layout, writer);
    };
    return driver;
}

}  // namespace foreshard
