#pragma once
// Objects as messages of one JetStream stream (FORMAT.md). Internal to this folder.
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/repository/object_store.h"

#include <string>

namespace foreshard {

// `cluster`: in hex. kInvalid: a setting; kNotFound: the settings file.
Result<MakeStore> jetStreamStore(BrokerAddress address, const std::string& cluster);
// As tryJetStream().
Status tryJetStreamStore(BrokerAddress address, const std::string& cluster, std::uint64_t streams);
// Blocks. A missing stream is no error.
Status deleteJetStreamStore(BrokerAddress address, const std::string& cluster);

}  // namespace foreshard
