// PostgreSQL, through libpq.
#include "engine/connectors/drivers/all_drivers.h"
#include "engine/connectors/drivers/connection_tests.h"
#include "engine/connectors/drivers/databases.h"
#include "engine/connectors/drivers/parameters.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/connectors/postgres/postgres_source.h"
#include "engine/connectors/postgres/publication.h"
#include "engine/connectors/postgres/table_address.h"
#include "engine/connectors/postgres/table_queries.h"
#include "engine/connectors/sink/real/postgres_connection.h"

namespace foreshard {
namespace {

// Every parameter that the connector does not declare is for libpq.
Result<PostgresSettings> postgresSettingsOf(const SinkUri& uri)
{
    std::map<std::string, std::string> parameters = uri.parameters;
    for (const ConnectorOption& option : uri.connector().sink->options)
        parameters.erase(option.name);
    return parsePostgres(uri.target, joinedParameters(parameters));
}

Result<std::string> resolvePostgres(const SinkUri& uri)
{
    FS_TRY(const std::string table, resolveTable(uri, uri.parameter("table")));
    FS_TRY(const PostgresSettings settings, postgresSettingsOf(uri));
    return "postgres:" + publicConninfo(settings) + table;
}

Result<std::unique_ptr<Store>> makePostgresStore(const SinkUri& uri, const OutputLayout& layout,
                                                 const std::string& writer)
{
    FS_TRY(PostgresSettings settings, postgresSettingsOf(uri));
    return databaseStore(postgresConnection(std::move(settings)), uri, uri.parameter("table"),
                         layout, writer);
}

std::string passwordFileOf(const std::string& password)
{
    std::string line = "*:*:*:*:";
    for (const char c : password)
        line.append(c == '\\' || c == ':' ? "\\" : "").push_back(c);
    return line + '\n';
}

// False: there is no password.
Result<bool> movePasswordToFile(PostgresSettings& settings, const StoreSecret& store)
{
    if (settings.contains("sslpassword"))
        return Error{Errc::kInvalid,
                     "sslpassword cannot be stored: put it in a PostgreSQL service file"};
    const auto password = settings.extract("password");
    if (!password) return false;
    FS_TRY(settings["passfile"], store(passwordFileOf(password.mapped())));
    return true;
}

Result<std::string> storePostgresSecrets(const std::string& uri, const StoreSecret& store)
{
    FS_TRY(const SinkUri sink, parseSinkUri(uri));
    FS_TRY(PostgresSettings settings, postgresSettingsOf(sink));
    FS_TRY(const bool isMoved, movePasswordToFile(settings, store));
    if (!isMoved) return uri;
    PostgresSettings server;
    for (const char* name : {"service", "host", "port", "dbname"})
        server.insert(settings.extract(name));
    for (const auto& [name, value] : sink.parameters)
        if (sink.connector().sink->hasOption(name)) settings[name] = percentDecoded(value);
    if (sink.mode != SinkMode::kCommitted) settings["mode"] = nameOf(sink.mode);
    std::string visible = "postgres:" + publicConninfo(server);
    for (const auto& [name, value] : settings)
        appendParameter(visible, name, value);
    if (!sink.output.empty()) visible += "&view=" + sink.output;
    return visible;
}

Result<std::string> storeCdcSecrets(const std::string& uri, const StoreSecret& store)
{
    FS_TRY(cdc::TableAddress address, cdc::TableAddress::parse(uri));
    FS_TRY(const bool isMoved, movePasswordToFile(address.server, store));
    if (!isMoved) return uri;
    std::string visible = address.publicName();
    address.server.insert({{"slot", address.options.slot},
                           {"publication", address.options.publication},
                           {"on-loss", address.options.onLoss}});
    for (const auto& [name, value] : address.server)
        if (!value.empty()) appendParameter(visible, name, value);
    return visible;
}

// The server may have a new address. Another server would lack the job's slot.
bool isSameCdcTable(const std::string& stored, const std::string& wanted)
{
    const auto before = cdc::TableAddress::parse(stored);
    const auto now = cdc::TableAddress::parse(wanted);
    return before.ok() && now.ok() && before->table == now->table;
}

}  // namespace

ConnectorDriver postgresDriver()
{
    ConnectorDriver driver;
    driver.sink.test = testStore;
    driver.sink.resolve = resolvePostgres;
    driver.sink.makeStore = makePostgresStore;
    driver.catalog = postgresCatalog();
    driver.storeSecrets = storePostgresSecrets;
    return driver;
}

ConnectorDriver postgresCdcDriver()
{
    ConnectorDriver driver;
    driver.source.test = [](const std::string& uri) -> Result<SourceSample> {
        FS_TRY(const cdc::DatabaseTable table, cdc::describeTableAt(uri));
        FS_TRY(const cdc::TableAddress address, cdc::TableAddress::parse(uri));
        if (address.options.publication.empty()) return SourceSample{};
        cdc::Session session;
        FS_TRY_STATUS(session.open(address.server));
        FS_TRY_STATUS(cdc::checkPublished(session, address.options.publication, table));
        return SourceSample{};
    };
    driver.source.check = [](const std::string& uri) -> Status {
        FS_TRY_STATUS(cdc::TableAddress::parse(uri));
        return {};
    };
    driver.source.publicName = [](const std::string& uri) -> Result<std::string> {
        FS_TRY(const cdc::TableAddress address, cdc::TableAddress::parse(uri));
        return address.publicName();
    };
    driver.source.previewUri = [](const std::string& uri) -> Result<std::string> {
        return cdc::asPreview(uri);
    };
    driver.source.measure = cdc::bytesOfTableAt;
    driver.source.isSameInput = isSameCdcTable;
    driver.source.open = cdc::openPostgresSource;
    driver.storeSecrets = storeCdcSecrets;
    return driver;
}

}  // namespace foreshard
