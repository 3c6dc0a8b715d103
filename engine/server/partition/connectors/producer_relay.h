#pragma once
// Connects engine/cluster/partition/producers to the sockets of a machine, and to a worker.
#include "engine/server/partition/worker_service.h"

namespace foreshard {

// The side of a machine, which must live as long as the process. Null unless the machine is an edge
// and the job has a zmq: source. Borrows `machine`, `wires` and `services`.
Result<std::shared_ptr<void>> openProducerRelay(const MachineOptions& machine,
                                                const Membership& here, const RunWords& words,
                                                ZmqNetwork& wires, ServiceNetwork& services);

// The side of a worker.
std::unique_ptr<WorkerService> makeProducerService(const WorkerPort& port);

}  // namespace foreshard
