#pragma once
// Connects engine/cluster/partition/producers to the sockets of a machine, and to a worker.
#include "engine/cluster/partition/producers/producer_route.h"
#include "engine/server/partition/worker/worker_service.h"

namespace foreshard {

// The side of a machine, which must live as long as the process.
class ProducerRelay {
public:
    // Null unless the machine is an edge and the job has a zmq: source. Borrows `machine`, `wires`
    // and `services`.
    static Result<std::unique_ptr<ProducerRelay>> open(const MachineOptions& machine,
                                                       const Membership& here,
                                                       const RunWords& words, ZmqNetwork& wires,
                                                       ServiceNetwork& services);
    ProducerRelay(const MachineOptions& machine, std::uint32_t partitions, ZmqNetwork& wires,
                  ServiceNetwork& services)
        : machine_(machine), wires_(wires), forwarder_(wires, services, partitions)
    {
    }

    // Whether another generation of the job has the same endpoint.
    bool serves(const RunWords& words) const;
    void setPartitions(std::uint32_t partitions) { forwarder_.setPartitions(partitions); }

private:
    Status start(const std::string& ofSource);
    Status listen(const std::string& endpoint);
    void listenLater(const std::string& endpoint);

    const MachineOptions& machine_;
    ZmqNetwork& wires_;
    std::string ofSource_;
    ProducerForwarder forwarder_;
    StrandThread strand_{"fs-producers"};
};

// The side of a worker.
std::unique_ptr<WorkerService> makeProducerService(const WorkerPort& port);

}  // namespace foreshard
