#pragma once
// NodePool brings nodes into and out of service while the engine runs. It fills a new node and
// drains a leaving one by live moves, and asks the provisioner for the wanted count. The pool is
// level-triggered and stores nothing: a new control needs only the members, the shard map and
// another call of want(). Pure. All times are real, not those of the capacity clock.
#include "engine/common/base/time.h"
#include "engine/control/control_options.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/effects.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace foreshard {

class LoadTracker;
class OwnershipCore;
class Planner;

struct PoolStatus {
    std::uint32_t live = 0;      // up, and neither draining nor cordoned
    std::uint32_t starting = 0;  // ordered, and not up yet
    std::uint32_t draining = 0;
    // From a request to the node's first live shard: the median of the last five. None until this
    // control has measured one.
    std::optional<Nanos> lead;
    std::uint64_t leadsMeasured = 0;
    std::string problem;  // empty: none
};

class NodePool {
public:
    struct Parts {
        NodeTable& nodes;
        OwnershipCore& ownership;
        const Planner& planner;
        const LoadTracker& loads;
        const NodeSupervisor& supervisor;
    };

    NodePool(const ControlView& view, Parts parts, const ControlOptions& options);
    ~NodePool();

    // The total, including nodes that the operator started. 0, the initial value: the
    // provisioner is left alone. May be called with every tick.
    void want(std::uint32_t nodes);
    void tick(Instant now, Effects& effects);
    // The outcome of an append with a ticket of this part.
    void committed(const Status& status, Effects& effects);
    // As of the last tick.
    const PoolStatus& status() const;

private:
    class State;
    std::unique_ptr<State> state_;
};

}  // namespace foreshard
