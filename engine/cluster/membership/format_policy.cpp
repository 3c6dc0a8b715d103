#include "engine/cluster/membership/format_policy.h"

#include "engine/common/model/data_directory.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::int64_t kRecentMs = 500;  // five Hellos

}  // namespace

std::optional<Roster> withUpgradedFormat(const Roster& roster,
                                         const std::vector<MachineSnapshot>& machines,
                                         Awaited awaited)
{
    const auto readsIt = [&machines](const Machine& machine) {
        const auto seen = std::ranges::find(machines, machine.name, &MachineSnapshot::name);
        return seen != machines.end() && seen->dataFormat >= kDataFormat && seen->lastHeardMs >= 0
               && seen->lastHeardMs < kRecentMs;
    };
    if (roster.dataFormat >= kDataFormat) return std::nullopt;
    int margin = 0;  // of the upgraded voters over the others
    for (const Machine& machine : roster.machines) {
        const bool reads = readsIt(machine);
        if (!reads && (awaited == Awaited::kAll || machine.is(MachineRole::kEdge)))
            return std::nullopt;
        if (machine.is(MachineRole::kControl)) margin += reads ? 1 : -1;
    }
    if (margin <= 0 && roster.etcd.empty()) return std::nullopt;
    Roster next = roster;
    next.dataFormat = kDataFormat;
    ++next.version;
    return next;
}

Status checkReadsFormat(const Roster& roster, const std::string& machine, std::uint32_t stated)
{
    if (formatMeant(stated) >= formatMeant(roster.dataFormat)) return {};
    return Error{Errc::kUnsupported,
                 machine + " cannot take part in the cluster: its program reads data formats up to "
                     + std::to_string(formatMeant(stated)) + ", and the cluster writes format "
                     + std::to_string(roster.dataFormat) + ": upgrade foreshard on that machine"};
}

}  // namespace foreshard
