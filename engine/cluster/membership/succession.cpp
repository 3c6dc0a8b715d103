#include "engine/cluster/membership/succession.h"

#include "engine/cluster/membership/roster_core.h"
#include "engine/common/model/status/machine_silence.h"

namespace foreshard {

Status checkSuccession(const Roster& roster, const std::vector<MachineSnapshot>& machines,
                       std::optional<std::uint32_t> member)
{
    std::size_t voters = 0;
    bool found = false;
    for (const MachineSnapshot& seen : machines) {
        const Machine* const machine = machineNamed(roster, seen.name);
        const bool reachable = seen.lastHeardMs >= 0 && seen.lastHeardMs <= kMachineSilentAfterMs;
        if (machine == nullptr || !reachable || seen.leads || seen.leaving) continue;
        if (machine->is(MachineRole::kControl)) ++voters;
        if (mayLead(roster, *machine) && (!member || *member == machine->member.value))
            found = true;
    }
    if (!found)
        return Error{
            Errc::kInvalid,
            "the next leader must be a reachable machine with the role control: start or add one"};
    if (!member && roster.etcd.empty() && voters <= countOf(roster, MachineRole::kControl) / 2)
        return Error{Errc::kBusy,
                     "without the leader there would be no quorum: start or add control machines"};
    return {};
}

}  // namespace foreshard
