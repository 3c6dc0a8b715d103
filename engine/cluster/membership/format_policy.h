#pragma once
// Decides in which data format a cluster writes, and which machines it refuses because of it. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/cluster.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

// The first format with columnar frames.
inline constexpr std::uint32_t kColumnFormat = 3;

// Programs of format 2 leave the `dataFormat` of their messages and rosters at 0.
constexpr std::uint32_t formatMeant(std::uint32_t stated) { return stated == 0 ? 2 : stated; }

enum class Awaited : std::uint8_t {
    kAll,
    kEdges  // and a majority of the control machines; the others are refused until they are
            // upgraded
};

// The next version of the roster, with this program's format, if the roster has an older one and
// each awaited machine has just reported that it reads the new one. An earlier report does not
// count: a machine that is down may return with another program.
std::optional<Roster> withUpgradedFormat(const Roster& roster,
                                         const std::vector<MachineSnapshot>& machines,
                                         Awaited awaited = Awaited::kAll);

// kUnsupported: `machine`, which reads formats up to `stated`, cannot take part in the cluster.
Status checkReadsFormat(const Roster& roster, const std::string& machine, std::uint32_t stated);

}  // namespace foreshard
