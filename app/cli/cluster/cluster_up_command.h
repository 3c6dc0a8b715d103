#pragma once
// The steps of `foreshard start`, which `restore` takes too.
#include "app/cli/cluster/cluster_command.h"
#include "app/cli/origin.h"

namespace foreshard {

struct UpFlags {
    InitFlags job;  // its roster has only what the command line gives
    std::string data = kDefaultClusterFolder;
    std::uint32_t machines = 0;  // 0: not given
    std::string natsServer;
    std::string pgListen;
    std::string httpListen;
    std::uint32_t timeout = 60;
    bool keepsFailing = false;
    // May refuse a new cluster once it is planned, before anything is created.
    std::function<Status(const InitFlags&, const EngineHostOptions&)> examine;
};

// Creates or resumes the cluster, and prints the next commands.
Status clusterUp(UpFlags& flags);
// Plans a new cluster, which includes UpFlags::examine, and creates nothing.
Status previewLocalCluster(UpFlags& flags);

}  // namespace foreshard
