#pragma once
// Translates a client's task for the planner (docs/jobs/changing-a-job.md). Calls block.
#include "engine/server/deploy/task_messages.h"
#include "engine/server/generation/cluster_change.h"

namespace foreshard {

struct JobDeployment {
    ChangeHost host;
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
