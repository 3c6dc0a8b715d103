#pragma once
// Runs the partition's SavepointWorker within a worker process.
#include "app/partition/worker_service.h"
#include "engine/cluster/partition/savepoint/savepoint_worker.h"

namespace foreshard {

class SavepointService final : public WorkerService {
public:
    explicit SavepointService(const WorkerPort& port) : services_(port.services), log_(port.log) {}

    Status complete(Env& control, EngineOptions& options) override
    {
        options.edge.pause = std::make_shared<SourcePause>();
        return EngineHost::runOn(control, [&] {
            worker_.emplace(control.strand, services_, log_.member(), options.edge.pause,
                            log_.claimNumber());
            return Status{};
        });
    }

private:
    ServiceNetwork& services_;
    PartitionLog& log_;
    std::optional<SavepointWorker> worker_;
};

}  // namespace foreshard
