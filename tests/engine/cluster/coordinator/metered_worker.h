#pragma once
#include "engine/cluster/partition/coordinator/partition_machine.h"
#include "engine/cluster/partition/coordinator/worker_load.h"
#include "engine/cluster/partition/coordinator/worker_summary.h"

namespace foreshard::test {

// A worker that uses scripted shares of a processor.
struct MeteredWorker {
    ClusterSnapshot report(ClusterSnapshot engine)
    {
        const auto part = [](double share) {
            return std::chrono::duration_cast<Nanos>(share * Agent::kSummaryEvery);
        };
        usage.at = usage.at + Agent::kSummaryEvery;
        usage.processCpu += part(otherThreads + operatorCpu);
        usage.operatorCpu += part(operatorCpu);
        usage.operatorBusy += part(operatorCpu + waiting);
        engine.flow.lagMs = engine.flow.inputLagMs = lagMs;
        ClusterSnapshot summary = summarizeWorker(std::move(engine));
        load.complete(summary, usage);
        return summary;
    }

    double otherThreads = 0;
    double operatorCpu = 0;
    double waiting = 0;
    std::int64_t lagMs = 0;
    WorkerUsage usage = {};
    WorkerLoad load = {};
};

}  // namespace foreshard::test
