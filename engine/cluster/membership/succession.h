#pragma once
// Decides whether an operator may make a cluster's leader step down. Pure.
#include "engine/common/model/cluster.h"

namespace foreshard {

// Whether `member` can take over. Without a member: whether any machine can, with the leader dead.
Status checkSuccession(const Roster& roster, const std::vector<MachineSnapshot>& machines,
                       std::optional<std::uint32_t> member);

}  // namespace foreshard
