#pragma once
// `foreshard ctl job`: manages a cluster's job over a client connection, as the console does.
#include "app/cli/origin.h"

namespace foreshard {

// Where `ctl` parses its options to.
struct CtlConnection {
    const Origin& origin;
    const bool& json;
    const bool& dryRun;
    const std::string& job;

    Result<Message> ask(Command command) const
    {
        command.job = job;
        return askOrigin(origin, command);
    }
};

void addCtlJobCommands(CLI::App& ctl, const CtlConnection& connection, int& exitCode);

}  // namespace foreshard
