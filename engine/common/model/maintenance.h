#pragma once
// Whether a machine of a cluster can stop, and the steps that prepare it. Pure.
#include "engine/common/model/command.h"
#include "engine/common/model/status/snapshot.h"

#include <optional>

namespace foreshard {

enum class StopSafety : std::uint8_t {
    kUnsafe,
    kAfterHandOver,  // the others can take its leadership and its work
    kReady           // it has neither
};

struct StopVerdict {
    StopSafety safety = StopSafety::kUnsafe;
    std::string text;
    // With kAfterHandOver, what to send now. Nothing: wait for a later status.
    std::optional<CommandBody> step = {};
};

// kUnsafe for an unknown machine.
StopVerdict stopVerdictOf(const ClusterSnapshot& status, const std::string& machine);

}  // namespace foreshard
