#pragma once
// GuestLink connects the node of a guest with the engine of the partition's owner. It says Hello
// ten times a second, and learns from the replies which life the node is to be in. Lives on the
// strand of its seat.
#include "engine/cluster/membership/edge_clock.h"
#include "engine/cluster/nodes/worker_seat.h"

namespace foreshard {

class GuestLink {
public:
    explicit GuestLink(const WorkerSeat& seat);

    void assign(const PartitionAssignment& row);
    void take(const ServicePeer& from, MachineBody body);
    void take(const ServicePeer& from, const HandOver& drained) const;
    void fromNode(Carried carried) const;
    // Tells the coordinator that this worker can take over.
    void reportReady() const;
    // See NodeOptions; any thread.
    const std::atomic<std::int64_t>& edgeAhead() const { return edgeAhead_; }

private:
    bool isGuest() const { return row_.guest(seat_.self.name) != nullptr; }
    void tick();
    void sayHello();
    void onWelcome(const Welcome& welcome);
    void toOwner(MachineBody body) const;

    const WorkerSeat& seat_;
    PartitionAssignment row_;
    Hello hello_;  // the next one
    Term term_ = 0;
    EdgeClock clock_;
    std::atomic<std::int64_t> edgeAhead_{0};
    bool ticks_ = false;
    Lifetime lifetime_;
};

}  // namespace foreshard
