#pragma once
// WorkerMeter reads the CPU clocks of a worker process for WorkerLoad.
#include "app/host/engine_host.h"
#include "engine/cluster/partition/coordinator/worker_load.h"
#include "engine/common/base/check.h"

#include <ctime>
#include <pthread.h>

namespace foreshard {

class WorkerMeter {
public:
    // Borrows the strand of `node`, which runs the operators.
    Status watch(Env& node)
    {
        operators_ = &node.strand;
        return EngineHost::runOn(node, [this] {
            FS_CHECK(::pthread_getcpuclockid(::pthread_self(), &operatorClock_) == 0);
            return Status{};
        });
    }

    // REQUIRES: watch() has returned. One thread.
    void complete(ClusterSnapshot& summary)
    {
        load_.complete(summary, {operators_->now(), timeOn(CLOCK_PROCESS_CPUTIME_ID),
                                 timeOn(operatorClock_), operators_->used()});
    }

private:
    static Nanos timeOn(clockid_t clock)
    {
        timespec used{};
        if (::clock_gettime(clock, &used) != 0) return Nanos{0};
        return std::chrono::seconds{used.tv_sec} + Nanos{used.tv_nsec};
    }

    const Strand* operators_ = nullptr;
    clockid_t operatorClock_{};
    WorkerLoad load_;
};

}  // namespace foreshard
