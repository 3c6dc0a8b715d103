#pragma once
// What a job spends its time on. The names appear in JSON and metrics, so they never change.
#include "engine/common/base/names.h"

#include <cstdint>

namespace foreshard {

enum class WorkKind : std::uint8_t {
    kUnknown = 0,  // reported by another version
    kSource,
    kParsing,
    kFunctions,
    kOperators,
    kLookups,
    kShuffle,  // routing, and the exchange of rows between stages and partitions
    kSpill,
    kLogging,  // buffer boxes, partition logs and checkpoints
    kSinks,
    kControl,
    kProcessor  // a thread was ready to run, and waited for a processor
};
template <>
inline constexpr std::array kNames<WorkKind> = {"unknown",   "source",  "parsing", "functions",
                                                "operators", "lookups", "shuffle", "spill",
                                                "logging",   "sinks",   "control", "processor"};

}  // namespace foreshard
