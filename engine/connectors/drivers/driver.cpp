#include "engine/connectors/drivers/driver.h"

#include <map>

namespace foreshard {

// Each is defined in NAME_driver.cpp.
ConnectorDriver blackholeDriver();
ConnectorDriver fileDriver();
ConnectorDriver stdinDriver();
ConnectorDriver sqliteDriver();
ConnectorDriver postgresDriver();
ConnectorDriver kafkaDriver();
ConnectorDriver natsDriver();
ConnectorDriver zmqDriver();
ConnectorDriver synthDriver();

const ConnectorDriver& driverOf(const Connector& connector)
{
    static const std::map<std::string_view, ConnectorDriver> kDrivers = {
        {"blackhole", blackholeDriver()}, {"file", fileDriver()},         {"stdin", stdinDriver()},
        {"sqlite", sqliteDriver()},       {"postgres", postgresDriver()}, {"kafka", kafkaDriver()},
        {"nats", natsDriver()},           {"zmq", zmqDriver()},           {"synth", synthDriver()},
    };
    const auto found = kDrivers.find(connector.name);
    FS_CHECK(found != kDrivers.end());
    return found->second;
}

}  // namespace foreshard
