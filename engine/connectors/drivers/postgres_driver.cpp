// PostgreSQL, through libpq.
#include "engine/connectors/drivers/all_drivers.h"
#include "engine/connectors/drivers/connection_tests.h"
#include "engine/connectors/drivers/databases.h"
#include "engine/connectors/drivers/parameters.h"
#include "engine/connectors/format/source_uri.h"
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

Result<std::string> storePostgresSecrets(const std::string& uri, const StoreSecret& store)
{
    FS_TRY(const SinkUri sink, parseSinkUri(uri));
    FS_TRY(PostgresSettings settings, postgresSettingsOf(sink));
    if (settings.contains("sslpassword"))
        return Error{Errc::kInvalid,
                     "sslpassword cannot be stored: put it in a PostgreSQL service file"};
    const auto password = settings.extract("password");
    if (!password) return uri;
    FS_TRY(settings["passfile"], store(passwordFileOf(password.mapped())));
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

}  // namespace

ConnectorDriver postgresDriver()
{
    ConnectorDriver driver;
    driver.sink.test = testStore;
    driver.sink.resolve = resolvePostgres;
    driver.sink.makeStore = makePostgresStore;
    driver.storeSecrets = storePostgresSecrets;
    return driver;
}

}  // namespace foreshard
