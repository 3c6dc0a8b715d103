#pragma once
// WorkerLoad turns the load of a worker's shards into the load of its partition, by adding the time
// that the rest of the worker uses. Pure: the worker reads the clocks.
#include "engine/common/model/status/snapshot.h"

#include <deque>
#include <optional>

namespace foreshard {

// Since the worker started.
struct WorkerUsage {
    Instant at;
    Nanos processCpu{0};    // all threads
    Nanos operatorCpu{0};   // the operator thread
    Nanos operatorBusy{0};  // the same divided by `share`, plus the time that operators waited
    double share = 1;       // of one processor, that the machine's quota allows
};

class WorkerLoad {
public:
    // Corrects the load and the forecast of `summary`, which comes from summarizeWorker().
    void complete(ClusterSnapshot& summary, const WorkerUsage& usage);

private:
    struct Sample {
        WorkerUsage usage;
        double offered = 0;  // the shards' load times its duration, in seconds
    };

    void addSample(const WorkerUsage& usage, Ppm shardsLoad);
    void trackWarmUp(const PartitionSnapshot& row, Instant now);

    std::deque<Sample> window_;
    std::optional<Instant> runningSince_;
    Instant lastLagging_;
    bool isWarm_ = false;
};

// The worker has just started or restored, or is still catching up from that, so its load does not
// show what the partition usually needs. False for a summary that WorkerLoad has not completed.
bool isWarmingUp(const ClusterSnapshot& summary);

}  // namespace foreshard
