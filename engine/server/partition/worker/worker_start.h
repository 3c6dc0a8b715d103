#pragma once
// Runs a WorkerCore on a worker's main thread, and lets the other threads reach the core.
#include "engine/cluster/worker/worker_core.h"
#include "engine/common/env/env.h"

#include <condition_variable>
#include <functional>
#include <mutex>

namespace foreshard {

class WorkerStart {
public:
    struct Actions {
        // Gets the newest row, and every later one. Any thread.
        std::function<void(const PartitionAssignment&)> assign;
        std::function<Status(WorkerStep)> execute;
        std::function<bool()> awaitsRepair;
        std::function<void()> reportReady;
        std::function<void(const std::string&)> warn;
    };

    WorkerStart(std::string machine, const Strand& clock) : core_(std::move(machine)), clock_(clock)
    {
    }

    // Blocks while the worker is a guest, and returns once the engine runs. Call once.
    Status run(const Actions& actions);

    // These are for any thread. See WorkerCore.
    bool assign(const PartitionAssignment& row);
    void shardsArrived();
    WorkerCore state() const;

private:
    mutable std::mutex mutex_;
    std::condition_variable changed_;
    WorkerCore core_;
    const Strand& clock_;
    std::function<void(const PartitionAssignment&)> onRow_;
};

}  // namespace foreshard
