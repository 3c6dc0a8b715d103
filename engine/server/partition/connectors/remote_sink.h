#pragma once
// Connects the worker of a cluster's only partition to a zmq: sink. The sink knows every worker by
// the cluster's secret.
#include "engine/server/partition/worker/worker_service.h"

namespace foreshard {

std::unique_ptr<WorkerService> makeRemoteSinkService(const WorkerPort& port);

}  // namespace foreshard
