// Kafka topics as a source and as a sink.
#include "engine/common/model/connectors/all_connectors.h"
#include "engine/common/model/connectors/shared_options.h"

namespace foreshard {
namespace {

std::string kafkaTopicOfTable(TableOptionReader& table)
{
    std::string uri = brokerUriOfTable(table, "kafka:" + table.need("brokers"), "topic");
    table.choose("key.format", {"json"}, "json");
    return uri;
}

}  // namespace

Connector kafkaConnector()
{
    Connector connector = brokerConnector("Kafka", "kafka", "kafka:");
    connector.flinkName = "upsert-kafka";
    connector.sqlOrder = 2;
    connector.secrets = {"sasl.password",
                         "sasl.oauthbearer.config",
                         "sasl.oauthbearer.client.secret",
                         "ssl.key.password",
                         "ssl.key.pem",
                         "ssl.keystore.password",
                         "basic.auth.user.info",
                         "bearer.auth.token"};
    connector.login = {"sasl.username", "sasl.password"};
    // The client ignores a login unless the protocol uses SASL.
    connector.login.defaults = {{"security.protocol", "sasl_ssl"}, {"sasl.mechanism", "PLAIN"}};

    BrokerTraits& broker = connector.broker.emplace();
    broker.keyField = "_key";
    broker.partitioner = "murmur2";
    broker.replicaScheme = "kafka";
    broker.sourceDefaults.emplace_back("isolation.level", "read_committed");
    broker.previewSettings.emplace_back("allow.auto.create.topics", "false");

    SourceDescriptor& source = *connector.source;
    source.usage = "kafka:BROKERS/TOPIC";
    source.mixesPartitions = true;
    source.options.push_back({"group", "reports"});
    source.options.push_back({"partitions", "12&partitioned-by=id"});
    source.uriOfTable = [](TableOptionReader& table) {
        std::string uri = kafkaTopicOfTable(table);
        moveBrokerSourceOptions(table, uri);
        return uri;
    };
    source.forms.front().targetTitle = translatable("Topic");

    SinkDescriptor& sink = *connector.sink;
    sink.usage = "kafka:BROKERS/TOPIC";
    sink.options.push_back({"partitioner", "consistent_random"});
    sink.options.push_back({"timestamp-format", "sql"});
    sink.uriOfTable = [](TableOptionReader& table) {
        std::string uri = kafkaTopicOfTable(table);
        table.choose("format", {"json"}, "json");
        return uri;
    };
    sink.forms.front().targetTitle = translatable("Topic");
    return connector;
}

}  // namespace foreshard
