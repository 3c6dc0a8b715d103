#pragma once
// Decides in which data format a cluster writes, and which machines it refuses because of it. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/cluster.h"
#include "engine/common/model/data_directory.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

// Programs of format 2 leave the `dataFormat` of their messages and rosters at 0.
constexpr std::uint32_t formatMeant(std::uint32_t stated) { return stated == 0 ? 2 : stated; }

// A rolling upgrade starts from the previous format only. A cluster of an older one runs no job
// until all its machines have started with this program, and its leader has switched the format.
inline constexpr std::uint32_t kPreviousDataFormat = kDataFormat - 1;
// Earlier releases had clusters without partitions (engine/server/conversion/FORMAT.md).
inline bool isUndivided(const Roster& roster) { return roster.partitions == 0; }
inline bool awaitsConversion(const Roster& roster)
{
    return roster.dataFormat < kPreviousDataFormat || isUndivided(roster);
}

// kUpgradePending if the cluster awaits its conversion.
Status checkIsConverted(const Roster& roster);

// Says which machines the conversion waits for; empty: none.
std::string conversionWarning(const Roster& roster, const std::vector<MachineSnapshot>& machines);

// The next version of the roster, with this program's format, if the roster has an older one and
// each machine has just reported that it reads the new one. An earlier report does not
// count: a machine that is down may return with another program.
std::optional<Roster> withUpgradedFormat(const Roster& roster,
                                         const std::vector<MachineSnapshot>& machines);

// kUnsupported: `machine`, which reads formats up to `stated`, cannot take part in the cluster.
Status checkReadsFormat(const Roster& roster, const std::string& machine, std::uint32_t stated);

// kUnsupported: `leader` runs the job of a cluster that awaits its conversion, which only an older
// program does.
Error olderLeaderError(const Roster& roster, const std::string& leader);

}  // namespace foreshard
