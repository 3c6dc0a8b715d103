#pragma once
// The steps of `foreshard cluster init`, which `cluster up` takes too.
#include "app/host/engine_host.h"
#include "app/machine/machine_folder.h"

#include <functional>
#include <string>

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}

namespace foreshard {

struct InitFlags {
    MachineFolder folder;
    Machine machine;
    std::string roles;
    Roster roster;  // where things are
    std::string ack = "replicated";
    std::string sql;
    bool ignoreRefusals = false;
    std::function<std::string()> configFile;
};

struct FoundedCluster {
    Machine first;
    std::string token;
};

// The job of --config and --sql, for Roster::settings.
Result<Bytes> readJobSettings(const InitFlags& flags);
// Checks the job in `flags.roster.settings`, and completes that roster. Creates nothing.
Result<EngineHostOptions> planCluster(InitFlags& flags);
// Tries the servers, and creates the first machine. REQUIRES: planCluster() returned `engine`.
Result<FoundedCluster> foundCluster(InitFlags& flags, const EngineHostOptions& engine);

// `up` and `down`.
void addLocalClusterCommands(CLI::App& cluster, const std::function<std::string()>& configFile,
                             int& exitCode);

}  // namespace foreshard
