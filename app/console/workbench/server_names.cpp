#include "app/console/workbench/server_names.h"

#include "engine/common/model/connectors/registry.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/drivers/parameters.h"
#include "engine/connectors/drivers/sources.h"
#include "engine/connectors/postgres/table_address.h"
#include "engine/query/lookup/lookup_address.h"
#include "engine/query/pipeline/table/table_options.h"

namespace foreshard {
namespace {

std::string nameOfPostgres(PostgresSettings server)
{
    std::string name = "postgres ";
    for (const auto& [before, setting] : {std::pair{"", "host"},
                                          {":", "port"},
                                          {"/", "dbname"},
                                          {" at ", "hostaddr"},
                                          {" service ", "service"}})
        if (!server[setting].empty()) name.append(before) += server[setting];
    return name;
}

}  // namespace

std::vector<std::string> serversOfAddress(const std::string& uri)
{
    if (locationOfUri(uri) != ConnectorLocation::kServer) {
        if (uri.find(":s3://") == std::string::npos) return {};
    } else if (const Result<BrokerAddress> broker = parseBrokerAddress(uri); broker.ok()) {
        std::vector names{std::string(broker->connector->name) + ' ' + serverList(*broker)};
        if (broker->options.contains("registry")) names.push_back(broker->options.at("registry"));
        return names;
    } else if (Result<SinkUri> sink = parseSinkUri(uri); sink.ok()) {
        sink->parameters.erase("table");
        const auto server = parsePostgres(sink->target, joinedParameters(sink->parameters));
        return {nameOfPostgres(server.ok() ? *server : PostgresSettings())};
    } else if (const auto table = cdc::TableAddress::parse(uri); table.ok()) {
        return {nameOfPostgres(table->server)};
    }
    return {withoutSecrets(uri)};
}

std::vector<std::string> serversOfTable(const sql::Options& options)
{
    const auto lookup = sql::parseLookupAddress(options, {});
    if (lookup.ok() && lookup->kind == sql::LookupAddress::Kind::kPostgres)
        return {nameOfPostgres(lookup->connection)};
    const Result<NamedSource> source = sql::sourceOfTable(options);
    return source.ok() ? serversOfAddress(source->uri) : std::vector<std::string>();
}

}  // namespace foreshard
