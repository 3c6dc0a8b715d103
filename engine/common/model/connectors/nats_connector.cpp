// NATS JetStream: a stream as a source, and a subject as a sink.
#include "engine/common/model/connectors/all_connectors.h"
#include "engine/common/model/connectors/shared_options.h"

namespace foreshard {

Connector natsConnector()
{
    Connector connector = brokerConnector("NATS JetStream", "nats", "nats:");
    connector.sqlOrder = 3;
    connector.secrets = {"auth.password", "auth.token", "basic.auth.user.info",
                         "bearer.auth.token"};
    connector.login = {"auth.user", "auth.password", "auth.token"};

    BrokerTraits& broker = connector.broker.emplace();
    broker.serversAreUrls = true;
    broker.dividedByRanges = true;
    broker.consumerHoldsPosition = true;
    broker.firstOffset = 1;
    broker.keyField = "_subject";
    broker.partitioner = "nats";
    broker.replicaScheme = "jetstream";

    SourceDescriptor& source = *connector.source;
    source.usage = "nats:URL/STREAM";
    source.options.push_back({"consumer", "reports"});
    source.options.push_back({"subject", "orders.new"});
    source.options.push_back({"whole-writes", "true"});
    source.uriOfTable = [](TableOptionReader& table) {
        std::string uri = brokerUriOfTable(table, "nats:" + table.need("url"), "stream");
        moveBrokerSourceOptions(table, uri);
        return uri;
    };
    source.forms.front().targetTitle = translatable("Stream");

    SinkDescriptor& sink = *connector.sink;
    sink.usage = "nats:URL/SUBJECT";
    sink.targetPerPartition = true;
    sink.options.push_back({"on-doubt", "repeat"});
    sink.uriOfTable = [](TableOptionReader& table) {
        std::string uri = brokerUriOfTable(table, "nats:" + table.need("url"), "subject");
        table.choose("format", {"json"}, "json");
        return uri;
    };
    sink.forms.front().targetTitle = translatable("Subject");
    return connector;
}

}  // namespace foreshard
