#pragma once
// Creates the stream or topic of a log. An existing one is no error. Any thread.
#include "engine/connectors/broker/kafka/kafka_client.h"
#include "engine/connectors/broker/nats/jetstream_api.h"

namespace foreshard {

jetstream::StreamSpec logStreamOf(const BrokerAddress& address, const std::string& cluster,
                                  const std::string& name);
std::string logTopicOf(const BrokerAddress& address, const std::string& cluster,
                       const std::string& name);

// Errors are as those of jetstream::creationError().
Status createLogStream(const BrokerAddress& address, jsCtx* context,
                       const jetstream::StreamSpec& spec, ElectionWatch& elections);
Status createLogTopic(const BrokerAddress& address, KafkaClient& client, const std::string& name);

}  // namespace foreshard
