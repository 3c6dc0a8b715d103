#pragma once
// Which librdkafka settings a job may choose, and how they combine with those of the machine and of
// Foreshard. A job's settings may come from SQL, so none of them can run a command or load a
// library. Errors never contain a value.
#include "engine/connectors/broker/broker_address.h"

namespace foreshard {

// Names a file with this machine's own settings, which may be any.
inline constexpr const char* kKafkaSettingsVariable = "FORESHARD_KAFKA_SETTINGS";

// kInvalid: a setting is not listed, or its value is unsafe. Pure.
Status checkKafkaSettings(const BrokerSettings& settings);

// The job's settings take precedence over the machine's, and those over `usual`. kInvalid: as
// above, or any spelling of a `fixed` setting has another value. Reads the machine's file.
Result<BrokerSettings> combineKafkaSettings(const BrokerSettings& job, const BrokerSettings& usual,
                                            const BrokerSettings& fixed);

}  // namespace foreshard
