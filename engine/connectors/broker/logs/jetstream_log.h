#pragma once
// A BrokerLog in a JetStream stream (FORMAT.md).
#include "engine/common/env/broker_log.h"
#include "engine/connectors/broker/broker_address.h"

namespace foreshard {

std::shared_ptr<BrokerLogs> jetStreamLogs(BrokerAddress address, std::string cluster);

}  // namespace foreshard
