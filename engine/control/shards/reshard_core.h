#pragma once
// ReshardCore splits and merges shards. Each is one change of the shard map; what it asks of the
// shards' states is done by their owners where the slots change (node/shard_seam.h). This part says
// what the change is, tells an owner as soon as it can go on, and ends a shard whose state another
// one has safely. Whatever dies on the way, the log says how far it has come. Pure.
#include "engine/common/base/time.h"
#include "engine/control/shards/ownership_core.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/effects.h"
#include "engine/common/model/command.h"

#include <cstdint>
#include <map>
#include <set>

namespace foreshard {

class ReshardCore {
public:
    ReshardCore(const ControlView& view, OwnershipCore& ownership)
        : view_(view), ownership_(ownership)
    {
    }

    // The change that the command asks for; an error says why it cannot be.
    Result<AssignmentEntry> split(const SplitCommand& split) const;
    Result<AssignmentEntry> merge(const MergeCommand& merge) const;
    // The shard that ends is to move to the other's node first: there its state is taken over in
    // memory, and no record waits for a disk.
    bool areApart(const MergeCommand& merge) const;

    // A checkpoint of the shard is listed: it may be born with that, or ready to be taken over.
    void listed(Instant now, ShardId shard, Effects& effects);
    void step(Instant now, Effects& effects);
    // Outcome of an append with a ticket of this part.
    void committed(Instant now, std::uint64_t number, const Status& status, Effects& effects);

private:
    Status mayChange(ShardId shard) const;
    bool mayReturn(const ShardAssignment& shard) const;
    // That it takes another checkpoint, when it has one behind its seam.
    void askForSecond(const ShardAssignment& shard, Effects& effects) const;
    // The entry, if it may follow the shard map as it is now.
    Result<AssignmentEntry> checked(AssignmentEntry entry) const;
    bool hasPutOut(ShardId shard) const;
    void end(const ShardAssignment& shard, Effects& effects);

    const ControlView& view_;
    OwnershipCore& ownership_;
    std::map<std::uint64_t, ShardId> ending_;
    std::uint64_t nextTicket_ = 1;
    Instant lastAsked_;
};

}  // namespace foreshard
