#include "engine/cluster/membership/format_policy.h"

#include "engine/common/base/error_catalog.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::int64_t kRecentMs = 500;  // five Hellos

constexpr char kConvertAdvice[] =
    "stop every machine of the cluster, install this version on all of them, and start them again";

bool readsNewestFormat(const Machine& machine, const std::vector<MachineSnapshot>& machines)
{
    const auto seen = std::ranges::find(machines, machine.name, &MachineSnapshot::name);
    return seen != machines.end() && seen->dataFormat >= kDataFormat && seen->lastHeardMs >= 0
           && seen->lastHeardMs < kRecentMs;
}

}  // namespace

Status checkIsConverted(const Roster& roster)
{
    if (!awaitsConversion(roster)) return {};
    return errorOf(ErrorReason::kUpgradePending);
}

std::string conversionWarning(const Roster& roster, const std::vector<MachineSnapshot>& machines)
{
    FS_CHECK(awaitsConversion(roster));
    if (roster.dataFormat == kDataFormat)
        return "the job is being converted to one partition: see the log of the last leader";
    std::string names;
    for (const Machine& machine : roster.machines)
        if (!readsNewestFormat(machine, machines))
            names += (names.empty() ? "" : ", ") + machine.name;
    if (names.empty()) return {};
    return "the job is paused: data format " + std::to_string(formatMeant(roster.dataFormat))
           + " is converted once every machine runs this version: upgrade and start " + names
           + ", or remove lost machines with `foreshard cluster leave`";
}

std::optional<Roster> withUpgradedFormat(const Roster& roster,
                                         const std::vector<MachineSnapshot>& machines)
{
    const auto readsIt = [&machines](const Machine& one) {
        return readsNewestFormat(one, machines);
    };
    if (roster.dataFormat >= kDataFormat || !std::ranges::all_of(roster.machines, readsIt))
        return std::nullopt;
    Roster next = roster;
    next.dataFormat = kDataFormat;
    ++next.version;
    return next;
}

Status checkReadsFormat(const Roster& roster, const std::string& machine, std::uint32_t stated)
{
    const std::uint32_t oldest = isUndivided(roster) ? kDataFormat : kPreviousDataFormat;
    if (stated >= std::max(roster.dataFormat, oldest)) return {};
    const std::string refusal =
        machine + " cannot take part in the cluster: its program reads data formats up to "
        + std::to_string(formatMeant(stated));
    if (awaitsConversion(roster))
        return Error{Errc::kUnsupported, refusal + ", which is too old to run beside this version"}
            .withAdvice(kConvertAdvice);
    return Error{Errc::kUnsupported,
                 refusal + ", and the cluster writes format " + std::to_string(roster.dataFormat)}
        .withAdvice("upgrade foreshard on that machine");
}

Error olderLeaderError(const Roster& roster, const std::string& leader)
{
    FS_CHECK(awaitsConversion(roster));
    if (roster.dataFormat >= kPreviousDataFormat)
        return Error{Errc::kUnsupported,
                     leader + " leads the cluster with an older program: a cluster without "
                              "partitions has no rolling upgrade"}
            .withAdvice(kConvertAdvice);
    return Error{Errc::kUnsupported,
                 leader + " leads the cluster with an older program: a rolling upgrade needs data "
                     + "format " + std::to_string(kPreviousDataFormat) + ", and the cluster writes "
                     + std::to_string(formatMeant(roster.dataFormat))}
        .withAdvice(kConvertAdvice);
}

}  // namespace foreshard
