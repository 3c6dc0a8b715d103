#pragma once
// NodeSeats is the leader's supervisor of nodes that are processes of their own. It cannot start
// one: it decides which life each is to be in, and the node's machine learns that from the answer
// to its next Hello. A life is of one process, so a machine that was started again gets the next.
// NodeSupervisor is for control's strand, the rest for that of the door.
#include "engine/control/control_options.h"
#include "engine/common/model/cluster.h"

#include <atomic>
#include <cstdint>
#include <functional>
#include <vector>

namespace foreshard {

class NodeSeats final : public NodeSupervisor {
public:
    using Drill = std::function<void(DrillKind, const StandStill&)>;

    // `drill`: on control's strand.
    NodeSeats(std::size_t nodes, Drill drill) : seats_(nodes), drill_(std::move(drill)) {}

    void restart(NodeId node) override { ++seats_.at(node.value).incarnation; }
    std::uint32_t newestIncarnation(NodeId node) const override
    {
        return seats_.at(node.value).incarnation;
    }
    NodePulse pulse(NodeId node) const override;
    void drill(DrillKind kind, std::uint32_t, const StandStill& still) override
    {
        drill_(kind, still);
    }

    bool has(NodeId node) const { return node.value < seats_.size(); }
    // Gives the incarnation that the node is to be in.
    std::uint32_t seat(NodeId node, std::uint64_t process);
    // The one that was given last, unless control has ended it; else 0.
    std::uint32_t living(NodeId node) const;
    // Of the life in force.
    void heard(NodeId node, const Hello& hello, Instant now);
    void tick(Instant now);
    // For a drill: nothing that it says is heard until then.
    void freeze(NodeId node, Instant until) { seats_.at(node.value).frozenUntil = until; }
    bool isFrozen(NodeId node, Instant now) const
    {
        return now < seats_.at(node.value).frozenUntil;
    }

    // A stopping machine is leaving, and waits until control dismisses its node. Any thread.
    void setLeaving(NodeId node, bool leaving);
    bool isLeaving(NodeId node) const { return seats_.at(node.value).exit != Exit::kStaying; }
    void dismiss(NodeId node);
    bool isDismissed(NodeId node) const { return seats_.at(node.value).exit == Exit::kDismissed; }
    // The node has recently reported that it cannot use the repository.
    void noteTrouble(NodeId node, Instant now);
    bool isTroubled(NodeId node) const { return seats_.at(node.value).troubled; }
    // Only a running engine moves shards.
    void setCanDrain(bool can) { canDrain_ = can; }
    bool canDrain() const { return canDrain_; }

private:
    enum class Exit : std::uint8_t {
        kStaying,
        kLeaving,
        kDismissed
    };
    struct Seat {
        std::atomic<std::uint32_t> incarnation{1};
        std::atomic<std::uint64_t> beat{0};
        std::atomic<bool> behind{false};
        std::atomic<Exit> exit{Exit::kStaying};
        std::atomic<bool> troubled{false};
        Instant troubledAt;
        std::uint32_t given = 0;
        std::uint64_t process = 0;  // that it was given to
        Instant heard;
        Instant frozenUntil;
    };

    std::vector<Seat> seats_;
    Drill drill_;
    std::atomic<bool> canDrain_{false};
};

}  // namespace foreshard
