#pragma once
// The coordinator's service that records the cluster's past: milestones and counters in the control
// log, and the entries and samples of all partitions in the leader's history file.
#include "engine/cluster/partition/coordinator/coordinator_service.h"

namespace foreshard {

// Both are empty if no history is kept.
struct HistoryOutlet {
    std::function<void(HistoryEntry)> record = {};
    std::function<void(ClusterSnapshot)> sample = {};
};

// A recorder's milestones and counters, by their keys in the control log.
using RecorderBooks = std::map<std::string, Bytes>;

// Must be the last service, because it reads what the others add to the status.
std::unique_ptr<CoordinatorService> makeClusterRecorder(HistoryOutlet outlet,
                                                        const CoordinatorPort& port);
// The same for a job of the catalog. The control log has no room for the books of all jobs, so
// `books` carries them from one coordinator to the next.
std::unique_ptr<CoordinatorService> makeJobRecorder(const std::shared_ptr<RecorderBooks>& books,
                                                    const CoordinatorPort& port);

}  // namespace foreshard
