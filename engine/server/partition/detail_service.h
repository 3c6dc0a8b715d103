#pragma once
// Answers the coordinator's requests for the details of a partition (partition_details.h), and
// feeds the cluster's history (history_feed.h).
#include "engine/server/partition/worker/worker_service.h"

namespace foreshard {

std::unique_ptr<WorkerService> makeDetailService(const WorkerPort& port);

}  // namespace foreshard
