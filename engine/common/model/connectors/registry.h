#pragma once
// The descriptors of all connectors. They live as long as the process. Pure; any thread.
#include "engine/common/model/connectors/connector.h"

namespace foreshard {

enum class ConnectorRole : std::uint8_t {
    kSource,
    kSink
};

const std::vector<Connector>& allConnectors();

// Null if the connector does not have this role.
const ConnectorSide* sideOf(const Connector& connector, ConnectorRole role);

// By the prefix of an address; null if no connector has that prefix.
const Connector* connectorOf(std::string_view uri, ConnectorRole role);
const Connector* connectorOf(std::string_view uri);
// Null unless `uri` is the address of a message broker.
const BrokerTraits* brokerTraitsOf(std::string_view uri);
// kNone for an unknown prefix.
ConnectorLocation locationOfUri(std::string_view uri);

// By a name that SQL accepts; null if there is none.
const Connector* connectorNamed(std::string_view name);
std::vector<std::string> sqlConnectorNames(ConnectorRole role);

// "use csv:FILE, ... or zmq:ENDPOINT".
std::string connectorUsage(ConnectorRole role);

}  // namespace foreshard
