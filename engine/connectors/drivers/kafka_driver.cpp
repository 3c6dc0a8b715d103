// Kafka, through librdkafka.
#include "engine/connectors/broker/broker_sizes.h"
#include "engine/connectors/broker/broker_source.h"
#include "engine/connectors/broker/feed.h"
#include "engine/connectors/broker/kafka/kafka_settings.h"
#include "engine/connectors/drivers/all_drivers.h"
#include "engine/connectors/drivers/brokers.h"
#include "engine/connectors/sink/real/kafka_store.h"

namespace foreshard {
namespace {

Result<std::unique_ptr<Store>> makeKafkaStore(const SinkUri& uri, const OutputLayout& layout,
                                              const std::string& writer)
{
    FS_TRY(BrokerAddress address, brokerOfSink(uri));
    // An address has it among its options, because a source gives the name another meaning.
    if (auto partitioner = address.options.extract("partitioner"))
        address.settings["partitioner"] = partitioner.mapped();
    return kafkaStore(std::move(address), layout, writer);
}

// So that a job is refused before it is deployed. The client also checks a settings file.
Status checkSettingsOf(const std::string& uri)
{
    FS_TRY(const BrokerAddress address, parseBrokerAddress(uri));
    return checkKafkaSettings(address.settings);
}

}  // namespace

ConnectorDriver kafkaDriver()
{
    ConnectorDriver driver = commonBrokerDriver();
    driver.source.open = [](const std::string& uri, const SourceRequest& request) {
        return openBrokerSource(uri, request, {makeKafkaFeed});
    };
    driver.source.replay = [](const std::string& uri, const SourceRequest& request,
                              std::vector<InputTrace> traces) {
        return openBrokerReplay(uri, request, std::move(traces), {makeKafkaFeed});
    };
    driver.source.check = [](const std::string& uri) -> Status {
        FS_TRY_STATUS(commonBrokerDriver().source.check(uri));
        return checkSettingsOf(uri);
    };
    driver.sink.resolve = [](const SinkUri& uri) -> Result<std::string> {
        FS_TRY(std::string name, commonBrokerDriver().sink.resolve(uri));
        BrokerSettings settings;
        for (const auto& [key, value] : uri.parameters)
            if (key.contains('.')) settings[key] = percentDecoded(value);
        FS_TRY_STATUS(checkKafkaSettings(settings));
        return name;
    };
    driver.source.measure = bytesOfKafkaTopics;
    driver.sink.makeStore = makeKafkaStore;
    driver.catalog = kafkaCatalog();
    return driver;
}

}  // namespace foreshard
