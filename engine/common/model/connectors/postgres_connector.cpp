// PostgreSQL tables as a sink, and their changes as a source. These are two connectors, because
// a join with a `postgres` table is a lookup.
#include "engine/common/model/connectors/all_connectors.h"
#include "engine/common/model/connectors/shared_options.h"

namespace foreshard {
namespace {

std::string postgresSinkOfTable(TableOptionReader& table)
{
    std::string uri = databaseOfTable(table, "url");
    table.moveLoginTo(uri);
    return uri.starts_with("postgres:") || uri.starts_with("postgresql:") ? uri : "postgres:" + uri;
}

std::string postgresSourceOfTable(TableOptionReader& table)
{
    std::string uri = table.need("url");
    if (uri.starts_with("jdbc:")) uri.erase(0, uri.find(':') + 1);
    table.moveLoginTo(uri);
    return "postgres-cdc:" + uri;
}

}  // namespace

Connector postgresConnector()
{
    Connector connector{.name = "postgres", .sqlOrder = 7, .location = ConnectorLocation::kServer};
    connector.secrets = {"password", "sslpassword"};
    connector.login = {"user", "password"};

    SinkDescriptor& sink = connector.sink.emplace(databaseSinkDescriptor());
    sink.options.push_back({"progress-schema", "jobs"});
    sink.prefixes = {"postgres:", "postgresql:"};
    sink.usage = "postgres:CONNINFO?table=T";
    sink.uriOfTable = postgresSinkOfTable;
    sink.forms = {{"PostgreSQL", "postgres", "host=\u2026 port=5432 dbname=\u2026",
                   translatable("Table"), "sslmode=require"}};
    return connector;
}

Connector postgresCdcConnector()
{
    Connector connector = postgresConnector();
    connector.name = "postgres-cdc";
    connector.sink.reset();

    SourceDescriptor& source = connector.source.emplace();
    source.prefixes = {"postgres-cdc:"};
    source.usage = "postgres-cdc:CONNINFO?table=T";
    source.options = {
        {"table", "orders"}, {"slot", "reports"}, {"publication", "shop"}, {"on-loss", "copy"}};
    source.uriOfTable = postgresSourceOfTable;
    return connector;
}

}  // namespace foreshard
