#pragma once
// What a kafka: or nats: URI says, taken apart, for sources and sinks alike. Any thread. No error
// from here quotes the URI or the value of a setting: either may hold a password.
#include "engine/common/base/result.h"
#include "engine/common/model/connectors/connector.h"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace foreshard {

using BrokerSettings = std::map<std::string, std::string>;

struct BrokerAddress {
    const Connector* connector = nullptr;
    std::vector<std::string> servers;  // HOST[:PORT]
    std::string target;                // topics, stream or subject
    // Parameters without a dot in their name: for the source or sink, which refuses unknown ones.
    std::map<std::string, std::string> options;
    // Parameters with a dot: for the client library. Secret, all of them.
    BrokerSettings settings;
    std::string settingsFile;  // the parameter `settings`

    // REQUIRES: the address is from parseBrokerAddress().
    const BrokerTraits& traits() const { return *connector->broker; }
};

bool isBrokerUri(std::string_view uri);
// Such a setting is for the schema registry, not for the broker's client.
inline bool isRegistrySetting(std::string_view name)
{
    return name.starts_with("basic.auth.") || name.starts_with("bearer.auth.")
           || name.starts_with("schema.registry.");
}

// kafka:HOST[:PORT][,HOST...]/TARGET[?NAME=VALUE&...], and the same with nats:, whose servers may
// be URLs: nats://, tls://, with USER:PASSWORD@ or TOKEN@, which become settings. %XX stands for a
// byte in target, values and passwords. Opens nothing. kInvalid: not understood.
Result<BrokerAddress> parseBrokerAddress(std::string_view uri);

// Adds the lines NAME=VALUE of the settings file, if there is one; those of the URI count more.
// Empty lines and those that begin with # are left out. kNotFound, kInvalid.
Result<BrokerAddress> withSettingsFile(BrokerAddress address);

// "a:9092,b:9092".
std::string serverList(const BrokerAddress& address);
// The URI without any setting: fit to be shown and stored.
std::string publicUri(const BrokerAddress& address);

// "a,b" -> "a", "b"; "" -> "".
std::vector<std::string_view> splitAt(std::string_view text, char separator);

}  // namespace foreshard
