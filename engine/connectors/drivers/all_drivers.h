#pragma once
// The functions that driver.cpp lists. Each is defined in NAME_driver.cpp.
#include "engine/connectors/drivers/driver.h"

namespace foreshard {

ConnectorDriver blackholeDriver();
ConnectorDriver fileDriver();
ConnectorDriver parquetDriver();
ConnectorDriver stdinDriver();
ConnectorDriver sqliteDriver();
ConnectorDriver postgresDriver();
ConnectorDriver postgresCdcDriver();
ConnectorDriver kafkaDriver();
ConnectorDriver natsDriver();
ConnectorDriver zmqDriver();
ConnectorDriver synthDriver();

}  // namespace foreshard
