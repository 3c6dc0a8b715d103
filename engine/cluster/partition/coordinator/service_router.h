#pragma once
// ServiceRouter carries the messages of services between one machine, its workers and the other
// machines. Lives on the machine's strand.
#include "engine/cluster/membership/machine_door.h"
#include "engine/cluster/partition/coordinator/agent.h"
#include "engine/cluster/partition/coordinator/service_network.h"

namespace foreshard {

class ServiceRouter {
public:
    // `network` carries the messages of this job. `door` has the membership list.
    ServiceRouter(Strand& strand, Network& network, const MachineDoor& door, std::string machine,
                  const Agent& agent, PartitionWorkers& workers);
    ~ServiceRouter();
    ServiceRouter(const ServiceRouter&) = delete;
    ServiceRouter& operator=(const ServiceRouter&) = delete;

    Status start();
    // Of the machine itself.
    ServiceNetwork& services() { return services_; }
    // `partition`: of the sending worker, or kNoPartition.
    void route(std::uint32_t partition, Routed routed);

private:
    void take(const std::string& sender, const SharedBytes& bytes);
    void deliver(Routed routed);

    Strand& strand_;
    Network& network_;
    const MachineDoor& door_;
    std::string machine_;
    const Agent& agent_;
    PartitionWorkers& workers_;
    ServiceNetwork services_;
    Lifetime lifetime_;
};

}  // namespace foreshard
