#pragma once
// Translates a client's task for the planner (docs/jobs/changing-a-job.md). Calls block.
#include "app/cli/cluster/cluster_command.h"
#include "engine/server/deploy/task_messages.h"

namespace foreshard {

struct JobDeployment {
    MachineFolder folder;
    Membership here;
    TaskRequest request;
    std::function<void(const std::string&)> say;
    std::function<bool()> isCancelled;

    // Changes nothing.
    Result<JobChangePlan> plan() const;
    // By the command's method. Returns at the switch.
    Status apply() const;
    Status deleteExpiredGeneration() const;
};

}  // namespace foreshard
