#pragma once
// WorkerNodes joins the nodes of a partition, as seen from one of its workers. A guest's node
// serves the owner's engine. The owner's engine has this object as its Network, and so reaches all
// nodes under their usual names. A guest can become the owner, but never the reverse. Any thread
// may call. Destroy it on the strand of its seat, or after that has stopped.
#include "engine/cluster/nodes/guest_link.h"
#include "engine/cluster/nodes/guest_requests.h"
#include "engine/cluster/nodes/owner_nodes.h"

#include <mutex>

namespace foreshard {

class WorkerNodes final : public Network {
public:
    explicit WorkerNodes(WorkerSeat seat);

    NodeDoor nodeDoor();
    void assign(const PartitionAssignment& row);
    // After WorkerSeat::onShardsArrived, when the buffer boxes have caught up.
    void reportReady();

    // To become the owner: own() before the engine starts, and lead() afterwards.
    void own(Term term, ControlOptions& control) { owner_.configure(term, control); }
    NodeSupervisor& supervisor() { return owner_; }
    void lead(PartitionEngine engine);
    // These two require lead(); see GuestRequests.
    void submit(const std::string& client, const SharedBytes& command);
    void observe(const ClusterSnapshot& status);

    Status open(const std::string& name, Strand& strand, Handler handler) override
    {
        return seat_.env.network.open(name, strand, std::move(handler));
    }
    void close(const std::string& name) override { seat_.env.network.close(name); }
    void send(const std::string& from, const std::string& to, SharedBytes message) override;

private:
    void post(Strand::Task task) const { seat_.env.strand.post(lifetime_.guard(std::move(task))); }
    void fromNodeService(const ServicePeer& from, const SharedBytes& bytes);
    void fromCoordination(const ServicePeer& from, const SharedBytes& bytes);

    WorkerSeat seat_;
    GuestLink guest_{seat_};
    OwnerNodes owner_{seat_};
    std::mutex mutex_;  // guards row_ and the creation of requests_
    PartitionAssignment row_;
    std::optional<GuestRequests> requests_;
    std::vector<std::shared_ptr<void>> listeners_;
    Lifetime lifetime_;
};

}  // namespace foreshard
