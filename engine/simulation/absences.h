#pragma once
// Machines that are switched off, for long or for good, drawn from a seed of their own. One node
// always comes back; all may be off at once. Pure.
#include "engine/common/base/ids.h"
#include "engine/common/base/time.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace foreshard::sim {

struct Absence {
    NodeId node;
    Nanos at{0};                // from the start of the run
    std::optional<Nanos> span;  // none: for good
};

// `duration`: of the time with faults.
std::vector<Absence> drawAbsences(std::uint64_t seed, Nanos duration, std::uint32_t nodes);

bool isAbsent(const std::vector<Absence>& absences, NodeId node, Nanos at);

}  // namespace foreshard::sim
