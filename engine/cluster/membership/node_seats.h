#pragma once
// NodeSeats tracks the lives of nodes that run in other processes. It cannot start one: it decides
// which life each is to be in, and the node learns that from the answer to its next Hello. A life
// belongs to one process, so a worker that was started again gets the next. The first three methods
// and isTroubled() are for the control strand, the rest for one other strand.
#include "engine/control/control_options.h"
#include "engine/common/model/cluster.h"

#include <atomic>
#include <cstdint>
#include <vector>

namespace foreshard {

class NodeSeats {
public:
    explicit NodeSeats(std::size_t nodes) : seats_(nodes) {}

    void restart(NodeId node) { ++seats_.at(node.value).incarnation; }
    std::uint32_t newestIncarnation(NodeId node) const { return seats_.at(node.value).incarnation; }
    NodePulse pulse(NodeId node) const;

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

    // The node has recently reported that it cannot use the repository.
    void noteTrouble(NodeId node, Instant now);
    bool isTroubled(NodeId node) const { return seats_.at(node.value).troubled; }

private:
    struct Seat {
        std::atomic<std::uint32_t> incarnation{1};
        std::atomic<std::uint64_t> beat{0};
        std::atomic<bool> behind{false};
        std::atomic<bool> troubled{false};
        Instant troubledAt;
        std::uint32_t given = 0;
        std::uint64_t process = 0;  // that it was given to
        Instant heard;
        Instant frozenUntil;
    };

    std::vector<Seat> seats_;
};

}  // namespace foreshard
