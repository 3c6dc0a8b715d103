#pragma once
// How records flow from the source to the sink. Rates and shares cover the last few seconds.
#include "engine/common/model/load.h"

#include <cstdint>

namespace foreshard {

struct FlowSnapshot {
    bool measured = false;  // false: the engine neither measures this nor answers TailCommand
    double readPerSecond = 0;
    double writtenPerSecond = 0;         // rows that the sink has made durable
    std::int64_t lagMs = 0;              // the age of the oldest record that the sink lacks
    std::uint64_t unreadRecords = 0;     // an estimate of what waits at the source
    std::uint64_t unappliedRecords = 0;  // in the buffer boxes
    Ppm sourceBlocked = 0;               // share of the time in which reading waited for the nodes
    std::uint32_t shardsBlocked = 0;     // waiting for the sink
    std::int64_t inputLagMs = 0;         // the age of the oldest record that is not applied
    std::int64_t sinkLagMs = 0;          // how long the oldest unconfirmed output has waited
};

}  // namespace foreshard
