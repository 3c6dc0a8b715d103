#include "app/machine/machine_pool.h"

#include "app/host/program_paths.h"
#include "app/machine/elastic_machine.h"
#include "engine/cluster/membership/roster_core.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::int64_t kRunningWithinMs = 500;
// Without another request in this time, `cluster leave` has given up and the node stays.
constexpr Nanos kDepartureLasts = 5s;

}  // namespace

MachinePool::MachinePool(Leader leader, ProvisionerSpec spec, const ControlOptions& control)
    : leader_(std::move(leader)),
      spec_(std::move(spec)),
      provisioner_({spec_, leader_.folder.provisioner(), commandLineProgram(), leader_.self.place,
                    control.provisionDelay, control.provisionTimeout,
                    [folder = leader_.folder] { return provisionerTokenFile(folder); }})
{
    leader_.control.post([this] {
        leader_.keeper.setNodeRules(
            {[this](const Machine& machine) { return drain(machine); },
             [this](const Machine& machine) { return ordinal(machine).has_value(); }});
    });
}

std::optional<std::uint32_t> MachinePool::ordinal(const Machine& machine) const
{
    if (machine.roles != bitOf(MachineRole::kNode)) return std::nullopt;
    return ordinalOf(spec_, machine.name);
}

PoolMembers MachinePool::members(Instant now) const
{
    PoolMembers members;
    const std::vector<MachineSnapshot>& heard = leader_.keeper.machines();
    for (const Machine& machine : leader_.keeper.roster().machines) {
        if (!machine.is(MachineRole::kNode)) continue;
        PoolMember& member = members[machine.node];
        member.place = machine.place;
        member.ordinal = ordinal(machine);
        const auto seen = std::ranges::find(heard, machine.name, &MachineSnapshot::name);
        member.running =
            seen != heard.end() && seen->lastHeardMs >= 0 && seen->lastHeardMs < kRunningWithinMs;
        member.troubled = leader_.seats.isTroubled(machine.node);
        const auto departure = departures_.find(machine.key);
        member.leaving = leader_.seats.isLeaving(machine.node)
                         || (departure != departures_.end() && now < departure->second.until);
    }
    return members;
}

std::uint32_t MachinePool::scaleMax() const
{
    auto room = static_cast<std::uint32_t>(kMachinesMax);
    for (const Machine& machine : leader_.keeper.roster().machines)
        if (!ordinal(machine)) --room;
    return room;
}

bool MachinePool::drain(const Machine& machine)
{
    if (!leader_.seats.canDrain() || leader_.seats.isDismissed(machine.node)) return true;
    const Instant now = leader_.control.now();
    std::erase_if(departures_, [now](const auto& one) { return one.second.until <= now; });
    Departure& departure = departures_[machine.key];
    departure.until = now + kDepartureLasts;
    return departure.dismissed;
}

void MachinePool::dismiss(NodeId node)
{
    leader_.seats.dismiss(node);
    const Machine* const machine = machineOfNode(leader_.keeper.roster(), node);
    if (machine != nullptr && departures_.contains(machine->key))
        departures_.at(machine->key).dismissed = true;
}

void MachinePool::remove(NodeId node)
{
    if (const Machine* const machine = machineOfNode(leader_.keeper.roster(), node))
        leader_.keeper.ask({}, leader_.self.key, {0, LeaveAsked{machine->name}});
}

}  // namespace foreshard
