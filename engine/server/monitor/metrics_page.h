#pragma once
// A snapshot in the text format of Prometheus. No series is of a shard or a key, and of the
// source's parts only those that lag most have one. Pure.
//
// What is counted since this start is a counter. What is counted over the whole stream is a gauge:
// it falls back to a checkpoint in a recovery, which Prometheus would take for a start from zero.
#include "engine/common/env/real/process_stats.h"
#include "engine/common/model/status/snapshot.h"

#include <span>
#include <string>

namespace foreshard {

struct ProcessFacts {
    std::string version;
    EngineState state = EngineState::kStarting;
    WallMillis startedMs = 0;
    WallMillis heartbeatMs = 0;  // when control and edge last answered
    ProcessStats stats = {};
};

// `snapshot` is empty while there is no control. The series of `jobs` have the label job_name.
std::string metricsPage(const ProcessFacts& process, const ClusterSnapshot& snapshot,
                        std::span<const ClusterSnapshot> jobs = {});
// Of a machine that does not lead its cluster, and so has no snapshot. Omits the state.
std::string followerMetricsPage(const ProcessFacts& process, bool hasLeader);

}  // namespace foreshard
