#pragma once
// A BrokerLog in a Kafka topic (FORMAT.md).
#include "engine/common/env/broker_log.h"
#include "engine/connectors/broker/broker_address.h"

namespace foreshard {

Result<std::shared_ptr<BrokerLogs>> kafkaLogs(BrokerAddress address, std::string cluster);

}  // namespace foreshard
