#include "engine/connectors/drivers/driver.h"

#include "engine/connectors/drivers/all_drivers.h"

#include <map>

namespace foreshard {

const ConnectorDriver& driverOf(const Connector& connector)
{
    static const std::map<std::string_view, ConnectorDriver> kDrivers = {
        {"blackhole", blackholeDriver()}, {"file", fileDriver()},
        {"stdin", stdinDriver()},         {"sqlite", sqliteDriver()},
        {"postgres", postgresDriver()},   {"kafka", kafkaDriver()},
        {"nats", natsDriver()},           {"zmq", zmqDriver()},
        {"synth", synthDriver()},         {"postgres-cdc", postgresCdcDriver()},
        {"parquet", parquetDriver()},     {"parquet+s3", parquetDriver()},
    };
    const auto found = kDrivers.find(connector.name);
    FS_CHECK(found != kDrivers.end());
    return found->second;
}

}  // namespace foreshard
