#pragma once
// Starts and stops a partitioned cluster whose processes all run on this computer. The caller
// checks the job and creates the first machine, so this library knows no job and no command line.
#include "engine/server/local_cluster/local_broker.h"

namespace foreshard {

struct NewLocalCluster {
    std::uint32_t machines = 0;
    ReservedPort firstPort;
    std::optional<NewLocalBroker> broker;
    // `cluster init` for machine 0 at `firstPort`. The broker is running by then.
    std::function<Status()> createFirstMachine;
};

// Creates the cluster if `fresh` is not null, starts what is not running, and returns when every
// partition runs. After a failure, the processes that it has started are stopped again. Changes the
// working directory. Returns the directory of a running machine. REQUIRES: LocalFolder::lock().
Result<MachineFolder> startLocalCluster(const LocalFolder& folder, const NewLocalCluster* fresh,
                                        const std::string& natsServer,
                                        const LocalControls& controls);

// Stops the machines, and then the broker that they write to. Returns how many processes were
// running. REQUIRES: LocalFolder::lock().
Result<std::size_t> stopLocalCluster(const LocalFolder& folder, const LocalControls& controls);

}  // namespace foreshard
