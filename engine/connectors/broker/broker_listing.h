#pragma once
// Lists what a broker offers to read. The calls block for seconds and change nothing. Any thread.
#include "engine/connectors/broker/broker_address.h"

namespace foreshard {

// REQUIRES, of both: `address` is from withSettingsFile().
Result<std::vector<std::string>> listKafkaTopics(const BrokerAddress& address);
Result<std::vector<std::string>> listNatsStreams(const BrokerAddress& address);

}  // namespace foreshard
