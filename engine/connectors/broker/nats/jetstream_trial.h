#pragma once
// Finds out whether JetStream accepts the streams of a new cluster. Blocks for a few seconds.
#include "engine/connectors/broker/broker_address.h"

namespace foreshard {

struct StreamTrial {
    std::string name;  // of a temporary stream
    std::string subject;
    std::uint64_t streams = 1;  // that the cluster will create
};

// Creates, writes and deletes the stream, and returns its number of replicas. An error has the code
// kInvalid or the reason kBrokerRefused unless waiting may cure it.
// REQUIRES: `address` is from parseInternalAddress() and withSettingsFile().
Result<std::uint32_t> tryJetStream(const BrokerAddress& address, const StreamTrial& trial);

}  // namespace foreshard
