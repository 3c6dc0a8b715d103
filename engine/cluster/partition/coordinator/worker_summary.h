#pragma once
// What a worker reports, and how the reports add up to the cluster's status. A summary is a
// snapshot without its long lists and with one entry in `partitions`, so encode() and decode()
// carry it between processes. Pure.
#include "engine/common/model/status/snapshot.h"

namespace foreshard {

// The first of the summary's nodes is the worker's process, and the others are the guests. The load
// in the partition's entry is that of the shards on the node `home`.
ClusterSnapshot summarizeWorker(ClusterSnapshot engine, NodeId home = {});
// For a worker whose engine has not started. `problem`: the error that the worker is retrying, such
// as an unreachable broker; empty while the worker makes progress.
ClusterSnapshot startingSummary(const std::string& problem = {});

// Keeps the counters of a worker that has stopped, and clears its rates and problems.
void markStopped(ClusterSnapshot& summary);
// Adds the counters that restart with each worker.
void addCounters(ClusterSnapshot& total, const ClusterSnapshot& one);
// Each table's time is the least of the partitions where it is active, or else the highest. Empty
// until every partition has reported its times.
std::vector<TableTime> mergeTableTimes(const std::vector<const ClusterSnapshot*>& summaries);
// Counters and rates are sums. Latencies, lag in time and watermarks are the worst partition's.
ClusterSnapshot mergeSummaries(const std::vector<const ClusterSnapshot*>& summaries);

}  // namespace foreshard
