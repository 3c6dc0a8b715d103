#pragma once
// Where a partition's use of storage levels off, apart from its state. Pure.
#include "engine/common/model/cluster.h"
#include "engine/server/host/engine_host.h"

namespace foreshard {

// Of the input that checkpoints cover; 0: no size limit.
struct StorageBounds {
    std::uint64_t diskBytes = 0;  // in the buffer boxes
    std::uint64_t logBytes = 0;   // in the broker
    bool isLimitedByAge = false;

    // By default the buffer boxes are a cache, unless they may have the only copy of the input.
    static StorageBounds of(const EdgeOptions& edge, const Roster& roster);
    // One line.
    std::string describe() const;
};

}  // namespace foreshard
