#pragma once
// The functions that registry.cpp lists. Each is defined in NAME_connector.cpp.
#include "engine/common/model/connectors/registry.h"

namespace foreshard {

Connector blackholeConnector();
Connector fileConnector();
Connector parquetConnector();
Connector s3ParquetConnector();
Connector stdinConnector();
Connector sqliteConnector();
Connector postgresConnector();
Connector postgresCdcConnector();
Connector kafkaConnector();
Connector natsConnector();
Connector zmqConnector();
Connector synthConnector();

// For the connector `file`.
std::string parquetUriOfTable(TableOptionReader& table, const std::string& path,
                              ConnectorRole role);

}  // namespace foreshard
