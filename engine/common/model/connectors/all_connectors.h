#pragma once
// The functions that registry.cpp lists. Each is defined in NAME_connector.cpp.
#include "engine/common/model/connectors/connector.h"

namespace foreshard {

Connector blackholeConnector();
Connector fileConnector();
Connector stdinConnector();
Connector sqliteConnector();
Connector postgresConnector();
Connector postgresCdcConnector();
Connector kafkaConnector();
Connector natsConnector();
Connector zmqConnector();
Connector synthConnector();

}  // namespace foreshard
