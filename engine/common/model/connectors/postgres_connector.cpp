// PostgreSQL tables as a sink.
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

}  // namespace foreshard
