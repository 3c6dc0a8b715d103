#pragma once
// Runs the partition's SavepointWorker within a worker process.
#include "engine/cluster/partition/savepoint/savepoint_worker.h"
#include "engine/server/partition/worker/worker_service.h"

namespace foreshard {

class SavepointService final : public WorkerService {
public:
    explicit SavepointService(WorkerPort port) : port_(std::move(port)) {}

    Status complete(Env& control, EngineOptions& options) override
    {
        options.edge.pause = std::make_shared<SourcePause>();
        return EngineHost::runOn(control, [&] {
            worker_.emplace(control.strand, port_.services, port_.log, options.edge.pause,
                            port_.claim);
            return Status{};
        });
    }

private:
    WorkerPort port_;
    std::optional<SavepointWorker> worker_;
};

}  // namespace foreshard
