#pragma once
// What NodePool needs from its surroundings: the members, and a way to change their number.
// Provisioned nodes have ordinals, like the pods of a StatefulSet: a scale of N means that the
// ordinals 0 to N - 1 run. Such a request is idempotent, so a new leader simply repeats it.
#include "engine/common/base/ids.h"
#include "engine/common/base/result.h"
#include "engine/common/base/time.h"
#include "engine/common/model/status/machine_snapshot.h"

#include <cstdint>
#include <map>
#include <optional>

namespace foreshard {

struct PoolMember {
    NodePlace place;
    std::optional<std::uint32_t> ordinal;  // none: started by the operator, and never released
    bool running = false;
    bool leaving = false;   // asks to be drained
    bool troubled = false;  // cannot use the checkpoint repository
    bool reserved = false;  // the pool moves no shard there; commands may
};
using PoolMembers = std::map<NodeId, PoolMember>;

// Called on the control strand. No call blocks.
class NodeProvider {
public:
    virtual ~NodeProvider() = default;

    virtual PoolMembers members(Instant now) const = 0;
    // The highest possible scale.
    virtual std::uint32_t scaleMax() const = 0;
    // The outcome of the newest scale(); none while it is in progress. A success may turn into a
    // failure later.
    virtual std::optional<Status> outcome() const = 0;

    virtual void scale(Instant now, std::uint32_t count) = 0;
    // A leaving member need not wait any longer. Repeated while it is leaving.
    virtual void dismiss(NodeId) {}
    // Removes a stopped member. Repeated until it is gone.
    virtual void remove(NodeId) {}
};

}  // namespace foreshard
