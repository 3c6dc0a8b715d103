// NATS JetStream, through the NATS C client.
#include "engine/connectors/broker/broker_sizes.h"
#include "engine/connectors/broker/broker_source.h"
#include "engine/connectors/broker/feed.h"
#include "engine/connectors/drivers/all_drivers.h"
#include "engine/connectors/drivers/brokers.h"
#include "engine/connectors/sink/real/nats_store.h"

namespace foreshard {
namespace {

Result<std::unique_ptr<Store>> makeNatsStore(const SinkUri& uri, const OutputLayout& /*layout*/,
                                             const std::string& /*writer*/)
{
    FS_TRY(BrokerAddress address, brokerOfSink(uri));
    return natsStore(std::move(address));
}

}  // namespace

ConnectorDriver natsDriver()
{
    ConnectorDriver driver = commonBrokerDriver();
    driver.source.open = [](const std::string& uri, const SourceRequest& request) {
        return openBrokerSource(uri, request, {makeNatsFeed});
    };
    driver.source.replay = [](const std::string& uri, const SourceRequest& request,
                              std::vector<InputTrace> traces) {
        return openBrokerReplay(uri, request, std::move(traces), {makeNatsFeed});
    };
    driver.source.measure = bytesOfNatsStreams;
    driver.sink.makeStore = makeNatsStore;
    driver.catalog = natsCatalog();
    return driver;
}

}  // namespace foreshard
