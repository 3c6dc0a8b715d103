#pragma once
// `foreshard ctl job`: manages a cluster's job over a client connection, as the console does.
#include "engine/common/model/message.h"

#include <functional>

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}

namespace foreshard {

// The parsed options of `ctl`.
struct CtlConnection {
    std::function<Result<Message>(const Command&)> ask;
    bool json = false;
    bool dryRun = false;
};

void addCtlJobCommands(CLI::App& ctl, const std::function<CtlConnection()>& connection,
                       int& exitCode);

}  // namespace foreshard
