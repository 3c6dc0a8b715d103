#pragma once
// DrainWatch decides, while an engine is to end, whether it still gets any further. Pure.
#include "engine/common/base/ids.h"
#include "engine/common/base/time.h"

#include <cstdint>

namespace foreshard {

class DrainWatch {
public:
    static constexpr Nanos kPatience = 4s;  // without any progress
    // Nothing is seen of a checkpoint while it is written: its disk may be as slow as this.
    static constexpr std::uint64_t kSavedBytesPerSecond = 10U << 20U;
    // Without getting further than ever before, once shards have had so many new owners: nodes that
    // die again and again get further after every start, but only up to the same place.
    static constexpr Nanos kPatienceInAll = 60s;
    static constexpr int kNewOwnersMax = 5;

    struct Sight {
        FrameNo done = 0;                  // frames applied and saved, over all shards
        std::uint64_t outputsPending = 0;  // that no sink has confirmed
        std::uint64_t epochs = 0;          // their sum: it grows with every new owner
        bool busy = false;                 // a node with frames to apply does not come to more
        std::uint64_t unsavedBytes = 0;  // what the shards without their last checkpoint may write
    };

    // recordPatience: how long one record may take; a busy node may be at it.
    explicit DrainWatch(Nanos recordPatience);
    // To be called again and again; `ran`: how long the caller ran since the last call. True:
    // nothing has got any further for too long.
    bool isStuck(const Sight& sight, Nanos ran);
    // How long nothing has got any further.
    Nanos still() const { return still_; }

private:
    Nanos recordPatience_;
    Sight best_;  // the furthest since a shard last had a new owner
    Sight most_;  // the furthest ever
    bool seen_ = false;
    Nanos still_{0};
    Nanos inAll_{0};
    int newOwners_ = 0;
};

}  // namespace foreshard
