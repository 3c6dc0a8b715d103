#pragma once
// What sources reach beyond one file of the Disk. The program opens these doors; a simulation has
// none.
#include "engine/source/source.h"

#include <functional>
#include <memory>

namespace foreshard {

// As the arguments of openSource().
struct SourceRequest {
    const StreamSchema& schema;
    const SourcePosition& resumeAt;
    double ratePerSecond = 0;
    bool finishAtEnd = false;
    SourceHelp help;
};

struct SourceDoors {
    // kafka: and nats:.
    std::function<Result<std::unique_ptr<Source>>(const SourceRequest&)> openBroker;
};

}  // namespace foreshard
