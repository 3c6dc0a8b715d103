#pragma once
// The addresses of --replica and --checkpoints, whose options shape the streams and topics that the
// engine creates (docs/appendix/broker.md). Pure.
#include "engine/connectors/broker/broker_address.h"

namespace foreshard {

struct StreamSettings {
    std::string prefix;          // empty: the default
    int replicas = 0;            // 0: up to 3
    std::int64_t bytesMax = 0;   // of each stream; 0: no limit
    BrokerSettings topicConfig;  // an empty value leaves the setting to the brokers

    // How a subject or topic begins.
    std::string prefixOr(const std::string& usual) const { return prefix.empty() ? usual : prefix; }
    // How the name of a stream begins, which cannot contain a dot.
    std::string streamPrefixOr(const std::string& usual) const;
};

// Parses jetstream:SERVERS[?...] or kafka:SERVERS[?...]. Returns `malformed` for another form, and
// kInvalid for a wrong option.
Result<BrokerAddress> parseInternalAddress(std::string_view uri, const Error& malformed);
// REQUIRES: `address` is from parseInternalAddress().
StreamSettings streamSettingsOf(const BrokerAddress& address);

}  // namespace foreshard
