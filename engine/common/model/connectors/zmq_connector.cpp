// ZeroMQ: producers as a source, and `foreshard sink` as a sink.
#include "engine/common/model/connectors/all_connectors.h"
#include "engine/common/model/connectors/shared_options.h"

namespace foreshard {

Connector zmqConnector()
{
    Connector connector{.name = "zmq", .sqlOrder = 4, .location = ConnectorLocation::kEndpoint};
    const char* endpoint = translatable("endpoint, as ipc:///path");

    SourceDescriptor& source = connector.source.emplace();
    source.kind = SourceKind::kPushed;
    source.prefixes = {"zmq:"};
    source.usage = "zmq:ENDPOINT (producers push)";
    source.options = {{"format", "lines"}};
    source.uriOfTable = [](TableOptionReader& table) {
        const std::string format = textFormatOfTable(table, "json");
        return "zmq:" + table.need("endpoint") + "?format=" + format;
    };
    source.forms = {{"ZeroMQ", "zmq", endpoint, "", "format=lines"}};

    SinkDescriptor& sink = connector.sink.emplace();
    sink.kind = SinkKind::kZmq;
    sink.prefixes = {"zmq:"};
    sink.usage = "zmq:ENDPOINT";
    sink.uriOfTable = [](TableOptionReader& table) { return "zmq:" + table.need("endpoint"); };
    sink.forms = {{"ZeroMQ", "zmq", endpoint, "", "mode=immediate"}};
    return connector;
}

}  // namespace foreshard
