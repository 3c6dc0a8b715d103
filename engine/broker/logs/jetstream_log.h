#pragma once
// A BrokerLog in a JetStream stream (FORMAT.md).
#include "engine/broker/broker_address.h"
#include "engine/env/broker_log.h"

namespace foreshard {

std::shared_ptr<BrokerLogs> jetStreamLogs(BrokerAddress address, std::string cluster);

}  // namespace foreshard
