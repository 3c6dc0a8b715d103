// The sink that discards all outputs. It is always available, and no stream owns it.
#include "engine/connectors/drivers/all_drivers.h"

namespace foreshard {

ConnectorDriver blackholeDriver()
{
    ConnectorDriver driver;
    driver.sink.test = [](Disk&, const SinkUri&, const OutputLayout&) {
        return Result<std::uint64_t>(0);
    };
    return driver;
}

}  // namespace foreshard
