// Standard input. Its test reads nothing, because the job would lose those rows.
#include "engine/connectors/drivers/all_drivers.h"

namespace foreshard {

ConnectorDriver stdinDriver()
{
    ConnectorDriver driver;
    driver.source.test = [](const std::string&) { return Result<SourceSample>(SourceSample{}); };
    return driver;
}

}  // namespace foreshard
