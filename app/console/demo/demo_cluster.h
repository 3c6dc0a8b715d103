#pragma once
// DemoCluster runs the demo's job on machines that are processes on this computer. It starts the
// first one, and autoscaling starts the others. All end with this object or with its process. The
// job has one partition, so each further machine is a guest that adds one node of capacity.
#include "engine/server/provision/child_process.h"
#include "engine/server/services/reserved_port.h"

namespace foreshard {

class DemoCluster {
public:
    // Does not wait. The first machine's data directory is `folder`/m0.
    static Result<std::unique_ptr<DemoCluster>> start(const std::string& folder,
                                                      const std::string& sql);

    // Continues the start. Returns an error once the cluster has ended.
    Status poll();

private:
    std::string data_;
    ReservedPort port_;
    std::unique_ptr<ChildProcess> process_;
    bool serves_ = false;
};

}  // namespace foreshard
