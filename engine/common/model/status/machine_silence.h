#pragma once
// When a machine of a cluster counts as not heard, for all who show it.
#include "engine/common/model/status/machine_snapshot.h"

#include <cstdint>

namespace foreshard {

inline constexpr std::int64_t kMachineSilentAfterMs = 2'000;

// `uptimeSeconds`: of the leader, which has heard nobody when it begins.
inline bool isSilent(const MachineSnapshot& machine, double uptimeSeconds)
{
    if (machine.leads) return false;
    if (machine.lastHeardMs < 0) return uptimeSeconds * 1000 > kMachineSilentAfterMs;
    return machine.lastHeardMs > kMachineSilentAfterMs;
}

}  // namespace foreshard
