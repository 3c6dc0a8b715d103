#pragma once
// What the drivers of message brokers share.
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/drivers/driver.h"

namespace foreshard {

// Has every function except source.open, source.replay and sink.makeStore.
ConnectorDriver commonBrokerDriver();

// The address of a sink, including the settings from its settings file.
Result<BrokerAddress> brokerOfSink(const SinkUri& uri);

}  // namespace foreshard
