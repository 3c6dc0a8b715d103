#pragma once
// `foreshard ctl job`: manages a cluster's job over a client connection, as the console does.
#include "app/cli/ctl_client.h"

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}

namespace foreshard {

// Where `ctl` parses its options to.
struct CtlConnection {
    const std::string& endpoint;
    const WireSecurity& security;
    const bool& json;
    const bool& dryRun;
    const std::string& job;

    Result<Message> ask(Command command) const
    {
        command.job = job;
        return askEngine(endpoint, security, command);
    }
};

void addCtlJobCommands(CLI::App& ctl, const CtlConnection& connection, int& exitCode);

}  // namespace foreshard
