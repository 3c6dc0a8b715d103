#pragma once
// A BrokerLog in a Kafka topic (FORMAT.md).
#include "engine/broker/broker_address.h"
#include "engine/env/broker_log.h"

namespace foreshard {

Result<std::shared_ptr<BrokerLogs>> kafkaLogs(BrokerAddress address, std::string cluster);

}  // namespace foreshard
