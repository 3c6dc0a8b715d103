#pragma once
// OwnerNodes gives the engine of a partition its nodes: the worker's own and those of its guests.
// NodeSupervisor and NodeProvider are for the control strand. The rest is for the strand of the
// seat, unless it says otherwise.
#include "engine/cluster/membership/node_seats.h"
#include "engine/cluster/membership/warden_core.h"
#include "engine/cluster/nodes/worker_seat.h"
#include "engine/control/pool/node_provider.h"

#include <mutex>

namespace foreshard {

class OwnerNodes final : public NodeSupervisor, public NodeProvider {
public:
    explicit OwnerNodes(const WorkerSeat& seat);

    // Any thread may call these five.
    void assign(const PartitionAssignment& row);
    // Before the engine starts. `term`: higher than that of every earlier engine of the partition.
    void configure(Term term, ControlOptions& control);
    bool owns() const { return term_ != 0; }
    void toNode(Carried carried);
    void fromOwnNode(Carried carried) const;

    void lead(PartitionEngine engine);
    void take(const ServicePeer& from, MachineBody body);

    void restart(NodeId node) override;
    std::uint32_t newestIncarnation(NodeId node) const override
    {
        return seats_.newestIncarnation(node);
    }
    NodePulse pulse(NodeId node) const override;
    void drill(DrillKind kind, std::uint32_t member, const StandStill& still) override;

    PoolMembers members(Instant now) const override;
    std::uint32_t scaleMax() const override { return 0; }
    std::optional<Status> outcome() const override { return Status{}; }
    void scale(Instant /*now*/, std::uint32_t /*count*/) override {}

private:
    NodeLife ownLife() const { return {term_, seats_.newestIncarnation(seat_.self.node)}; }
    void adopt(const PartitionAssignment& row);
    void reportGone(NodeId node) const;
    void onHello(const PartitionGuest& guest, const Hello& hello);
    bool hasCountedMarks(NodeId node, const Hello& hello);
    void fromGuest(const PartitionGuest& guest, Carried carried);
    void toEngine(Carried carried) const;
    void toGuest(const PartitionGuest& guest, MachineBody body) const;

    const WorkerSeat& seat_;
    std::atomic<Term> term_{0};
    std::atomic<bool> leads_{false};
    NodeSeats seats_;
    WardenCore warden_;
    std::optional<PartitionEngine> engine_;
    std::vector<PartitionGuest> guests_;
    std::map<NodeId, std::uint64_t> counted_;  // the process whose marks control has counted
    struct {
        mutable std::mutex mutex;
        PartitionAssignment row;
        std::map<NodeId, Instant> heardAt;
    } shared_;
    Lifetime lifetime_;
};

}  // namespace foreshard
