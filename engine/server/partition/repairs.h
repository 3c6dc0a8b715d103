#pragma once
// The RepairDriver of one job on a machine, with the thread on which it blocks.
#include "engine/cluster/partition/coordinator/agent.h"
#include "engine/cluster/partition/repair/repair_driver.h"
#include "engine/server/machine/machine_setup.h"

namespace foreshard {

struct Repairs {
    // `agent` and `machine` outlive this object. Stop `strand` before destroying it.
    Repairs(const Env& env, Agent& agent, const MachineOptions& machine, const Roster& roster);

    StrandThread strand{"fs-repair"};
    RepairDriver driver;
};

}  // namespace foreshard
