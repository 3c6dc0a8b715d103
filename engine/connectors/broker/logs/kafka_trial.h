#pragma once
// Finds out whether Kafka accepts the topics of a new cluster. Blocks for a few seconds.
#include "engine/connectors/broker/broker_address.h"

namespace foreshard {

// Creates, writes, reads and deletes a temporary log. Otherwise as tryJetStream().
Result<std::uint32_t> tryKafkaLog(const BrokerAddress& address, const std::string& cluster);

}  // namespace foreshard
