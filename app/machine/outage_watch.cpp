#include "app/machine/outage_watch.h"

#include "engine/cluster/membership/roster_core.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr Nanos kOutageFrom = 10s;
constexpr Nanos kHandOnAgain = 500ms;

const Machine* nodeBehind(const Roster& roster, const MachineSnapshot& seen)
{
    const Machine* machine = machineNamed(roster, seen.name);
    return machine != nullptr && machine->is(MachineRole::kNode) ? machine : nullptr;
}

}  // namespace

void OutageWatch::leaderHeard(Instant now)
{
    leaderHeard_ = now;
    waitsSince_ = Instant{};
}

OutageWatch::Step OutageWatch::next(Instant now)
{
    const Instant heard = leaderHeard_;
    if (heard != Instant{} && now - heard < kOutageFrom) return Step::kLead;
    const Instant since = waitsSince_;
    if (since == Instant{}) {
        waitsSince_ = now;
        return Step::kBeginToWait;
    }
    if (now - since >= kLateComers) return Step::kLead;
    if (now - handedOn_ < kHandOnAgain) return Step::kWait;
    handedOn_ = now;
    return Step::kHandOn;
}

bool allNodesHeard(const Roster& roster, const std::vector<MachineSnapshot>& machines)
{
    return std::ranges::none_of(machines, [&roster](const MachineSnapshot& seen) {
        return seen.lastHeardMs < 0 && nodeBehind(roster, seen) != nullptr;
    });
}

std::vector<NodeId> nodesSilentFor(Nanos span, const Roster& roster,
                                   const std::vector<MachineSnapshot>& machines)
{
    std::vector<NodeId> silent;
    for (const MachineSnapshot& seen : machines) {
        const Machine* machine = nodeBehind(roster, seen);
        if (machine != nullptr && std::chrono::milliseconds(seen.lastHeardMs) > span)
            silent.push_back(machine->node);
    }
    return silent;
}

}  // namespace foreshard
