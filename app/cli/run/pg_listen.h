#pragma once
// The options of --pg-listen, and its server for an engine in this process.
#include "engine/server/host/engine_host.h"
#include "engine/server/pgwire/server.h"

#include <CLI/CLI.hpp>

namespace foreshard {

void addPgOptions(CLI::App& command, pg::ServerOptions& options);

struct ServedEngine {
    std::unique_ptr<EngineHost> host;
    std::shared_ptr<void> server = {};  // reset it before the host is closed
};
// As EngineHost::start(). An unusable address or login fails before the data directory is opened.
Result<ServedEngine> startServedEngine(EngineHostOptions options, const pg::ServerOptions& serving);

}  // namespace foreshard
