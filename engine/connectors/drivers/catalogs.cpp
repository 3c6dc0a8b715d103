#include "engine/connectors/drivers/catalogs.h"

#include "engine/common/model/job/sql_lexer.h"
#include "engine/connectors/broker/broker_listing.h"
#include "engine/connectors/drivers/driver.h"
#include "engine/connectors/drivers/parameters.h"
#include "engine/connectors/postgres/table_queries.h"
#include "engine/connectors/sink/real/sqlite_connection.h"

#include <algorithm>

namespace foreshard {
namespace {

using CatalogNames = std::vector<std::string>;

template <auto List>
Result<CatalogNames> listBroker(const std::string& uri)
{
    FS_TRY(const BrokerAddress given, parseBrokerAddress(uri));
    FS_TRY(const BrokerAddress address, withSettingsFile(given));
    return List(address);
}

Result<ListedTable> brokerTable(const std::string& uri, const char* serversOption,
                                const std::pair<std::string, std::string>& target, TableRole role)
{
    FS_TRY(const BrokerAddress address, parseBrokerAddress(uri));
    ListedTable table;
    table.options.emplace_back("connector", address.connector->name);
    table.options.emplace_back(serversOption, serverList(address));
    table.options.push_back(target);
    if (role == TableRole::kSource)
        table.options.insert(table.options.end(), address.options.begin(), address.options.end());
    if (!address.settingsFile.empty()) table.options.emplace_back("settings", address.settingsFile);
    for (const auto& [name, value] : address.settings)
        table.options.emplace_back("properties." + name, value);
    return table;
}

Result<PostgresSettings> catalogServerOf(const std::string& uri)
{
    FS_TRY(SinkUri sink, parseSinkUri(uri));
    sink.parameters.erase("table");
    return parsePostgres(sink.target, joinedParameters(sink.parameters));
}

Result<CatalogNames> listPostgres(const std::string& uri)
{
    FS_TRY(const PostgresSettings server, catalogServerOf(uri));
    cdc::Session session;
    FS_TRY_STATUS(session.open(server));
    return cdc::listTables(session);
}

std::string urlOfServer(PostgresSettings server)
{
    PostgresSettings place;
    for (const char* name : {"service", "host", "port", "dbname", "user"})
        place.insert(server.extract(name));
    std::string url = publicConninfo(place);
    for (const auto& [name, value] : server)
        appendParameter(url, name, value);
    return url;
}

Result<ListedTable> postgresTable(const std::string& uri, const std::string& name, TableRole role)
{
    FS_TRY(const PostgresSettings server, catalogServerOf(uri));
    const bool streams = role == TableRole::kSource;
    ListedTable table{{{"connector", streams ? "postgres-cdc" : "postgres"},
                       {"url", urlOfServer(server)},
                       {"table", name}}};
    if (role == TableRole::kSink) return table;
    cdc::Session session;
    FS_TRY_STATUS(session.open(server));
    if (streams) FS_TRY_STATUS(cdc::checkServer(session));
    FS_TRY(cdc::DatabaseTable found,
           streams ? cdc::describeTable(session, name) : cdc::describeColumns(session, name));
    if (streams) std::erase_if(found.columns, std::mem_fn(&cdc::TableColumn::isGenerated));
    table.columns = found.elements();
    return table;
}

// `rows` is a query with one column, `line`.
Result<CatalogNames> askSqlite(const std::string& uri, const std::string& rows)
{
    FS_TRY(const SinkUri sink, parseSinkUri(uri));
    const auto connection = sqliteConnection(sink.target, SqliteAccess::kRead);
    FS_TRY_STATUS(connection->connect());
    FS_TRY(const std::string all,
           connection->run({"SELECT group_concat(line, char(30)) FROM (" + rows + ')'}));
    const std::vector<std::string_view> lines = splitAt(all, '\x1E');
    return all.empty() ? CatalogNames() : CatalogNames(lines.begin(), lines.end());
}

Result<CatalogNames> listSqlite(const std::string& uri)
{
    return askSqlite(uri,
                     "SELECT name AS line FROM sqlite_master WHERE type IN ('table', 'view') "
                     "AND name NOT GLOB 'sqlite_*'");
}

Result<ListedTable> sqliteTable(const std::string& uri, const std::string& name, TableRole role)
{
    FS_TRY(const SinkUri sink, parseSinkUri(uri));
    ListedTable table{{{"connector", "sqlite"}, {"path", sink.target}, {"table", name}}};
    if (role == TableRole::kSink) return table;
    const std::string columns = R"(SELECT printf('"%w" ', name) || CASE
        WHEN type LIKE '%INT%' THEN 'BIGINT' WHEN type LIKE 'BOOL%' THEN 'BOOLEAN'
        WHEN type LIKE 'REAL' OR type LIKE 'FLOAT%' OR type LIKE 'DOUBLE%' THEN 'DOUBLE'
        WHEN type LIKE 'DECIMAL%' OR type LIKE 'NUMERIC%' THEN 'NUMERIC'
        WHEN type LIKE 'DATETIME%' OR type LIKE 'TIMESTAMP%' THEN 'TIMESTAMPTZ'
        WHEN type LIKE 'DATE' THEN 'DATE' ELSE 'TEXT' END AS line FROM pragma_table_info)";
    FS_TRY(table.columns, askSqlite(uri, columns + '(' + inQuotes(name, '\'') + ')'));
    if (table.columns.empty())
        return Error{Errc::kNotFound, "the database has no such table: refresh the list"};
    return table;
}

}  // namespace

CatalogFunctions kafkaCatalog()
{
    const auto describe = [](const std::string& uri, const std::string& name, TableRole role) {
        return brokerTable(uri, "brokers", {"topic", name}, role);
    };
    return {listBroker<listKafkaTopics>, describe, {TableRole::kSource, TableRole::kSink}};
}

CatalogFunctions natsCatalog()
{
    const auto describe = [](const std::string& uri, const std::string& name, TableRole role) {
        return brokerTable(uri, "url", {role == TableRole::kSink ? "subject" : "stream", name},
                           role);
    };
    return {listBroker<listNatsStreams>, describe, {TableRole::kSource, TableRole::kSink}};
}

CatalogFunctions postgresCatalog()
{
    return {
        listPostgres, postgresTable, {TableRole::kSource, TableRole::kLookup, TableRole::kSink}};
}

CatalogFunctions sqliteCatalog()
{
    return {listSqlite, sqliteTable, {TableRole::kLookup, TableRole::kSink}};
}

const CatalogFunctions* catalogOf(const std::string& uri)
{
    const Connector* connector = connectorOf(uri, ConnectorRole::kSink);
    const bool lists = connector != nullptr && driverOf(*connector).catalog.list != nullptr;
    return lists ? &driverOf(*connector).catalog : nullptr;
}

}  // namespace foreshard
