#include "engine/common/model/connectors/shared_options.h"

namespace foreshard {

std::string textFormatOfTable(TableOptionReader& table, const std::string& fallback,
                              bool jsonDocuments)
{
    std::string format =
        table.choose("format", {"csv", "json", "jsonl", "lines", "debezium-json"}, fallback);
    if (!format.ends_with("json")) return format;
    return jsonDocuments ? "json" : "jsonl";
}

Connector brokerConnector(const char* title, const char* scheme, std::string_view prefix)
{
    Connector connector{.name = scheme, .location = ConnectorLocation::kServer};
    const char* servers = translatable("servers, as host:port");

    SourceDescriptor& source = connector.source.emplace();
    source.prefixes = {prefix};
    source.options = {{"format", "lines"},
                      {"columns", "a,b&format=csv"},
                      {"keep", "_timestamp"},
                      {"start", "latest"},
                      {"on-loss", "skip"},
                      {"refresh", "500"},
                      {"settings", "client.properties"},
                      {"registry", "http://127.0.0.1:8081"},
                      {"reader-schema", "writer&registry=http://127.0.0.1:8081"},
                      {"replay", "false"},
                      {"partitioned-by", "id"},
                      {"partitioner", "crc32&partitioned-by=id"}};
    source.forms = {{title, scheme, servers, "", "start=latest&format=json"}};

    SinkDescriptor& sink = connector.sink.emplace();
    sink.kind = SinkKind::kBroker;
    sink.prefixes = {prefix};
    sink.options = {{"settings", "client.properties"}, {"on-refused", "skip"}};
    sink.forms = {{title, scheme, servers, "", "mode=immediate"}};
    return connector;
}

std::string brokerUriOfTable(TableOptionReader& table, std::string servers, const char* target)
{
    std::string uri = std::move(servers) + '/' + encodedOption(table.need(target));
    table.moveLoginTo(uri);
    table.moveTo(uri, {"settings"});
    table.movePropertiesTo(uri);
    return uri;
}

void moveBrokerSourceOptions(TableOptionReader& table, std::string& uri)
{
    const std::string format = table.choose("format",
                                            {"json", "csv", "avro", "protobuf", "lines", "bytes",
                                             "debezium-json", "debezium-avro", "debezium-protobuf"},
                                            "json");
    appendOption(uri, "format", format.substr(format.find('-') + 1));
    const std::string start = table.take("start");
    appendOption(uri, "start", start.substr(0, start.rfind("-offset")));
    if (format == "csv") appendOption(uri, "columns", table.need("columns"));
    table.skip("columns");
    // Errors list these options first, in this order.
    table.moveTo(uri, {"registry", "keep", "on-loss", "refresh", "partitioned-by", "partitioner"});
}

SinkDescriptor databaseSinkDescriptor()
{
    SinkDescriptor sink;
    sink.kind = SinkKind::kDatabase;
    sink.options = {
        {"table", "totals"}, {"form", "log"}, {"existing-rows", "keep"}, {"on-refused", "skip"}};
    return sink;
}

std::string databaseOfTable(TableOptionReader& table, const char* place)
{
    std::string uri = table.need(place);
    if (uri.starts_with("jdbc:")) uri.erase(0, uri.find(':') + 1);
    appendOption(uri, "table", table.take("table", table.tableName()));
    table.moveTo(uri, {"form"});
    return uri;
}

}  // namespace foreshard
