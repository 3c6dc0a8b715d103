#pragma once
// TaskRunner runs the leader's tasks on an edge, each as a `foreshard cluster task` process with
// the credentials and working directory of `serve`. Lives as long as the process.
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/model/scaling/partition_table.h"
#include "engine/server/deploy/task_folder.h"
#include "engine/server/machine/machine_folder.h"
#include "engine/server/provision/child_process.h"

namespace foreshard {

class TaskRunner {
public:
    using Reply = std::function<void(ServicePeer to, SharedBytes report)>;

    // Unless `isAllowed`, every task is refused.
    explicit TaskRunner(bool isAllowed) : isAllowed_(isAllowed) {}

    // Takes a message of kJobOrderService for the job in `folder`. `reply` runs on another thread.
    void take(const MachineFolder& folder, const Reply& reply, const ServicePeer& from,
              const SharedBytes& message);

private:
    Status start(const MachineFolder& folder, const TaskFolder& task, const Bytes& request);

    bool isAllowed_;
    std::vector<std::unique_ptr<ChildProcess>> children_;
    StrandThread strand_{"fs-tasks"};
};

}  // namespace foreshard
