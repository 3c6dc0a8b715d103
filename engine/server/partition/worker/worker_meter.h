#pragma once
// WorkerMeter reads the CPU clocks of a worker process for WorkerLoad.
#include "engine/cluster/partition/coordinator/worker_load.h"
#include "engine/common/base/check.h"
#include "engine/common/env/real/quota_strand.h"

#include <ctime>
#include <future>
#include <pthread.h>

namespace foreshard {

class WorkerMeter {
public:
    // Borrows the strand that runs the operators, and waits for it.
    void watch(QuotaStrand& operators)
    {
        operators_ = &operators;
        std::promise<void> done;
        operators.post([this, &done] {
            FS_CHECK(::pthread_getcpuclockid(::pthread_self(), &operatorClock_) == 0);
            done.set_value();
        });
        done.get_future().wait();
    }

    // REQUIRES: watch() has returned. One thread.
    void complete(ClusterSnapshot& summary)
    {
        load_.complete(summary, {operators_->now(), timeOn(CLOCK_PROCESS_CPUTIME_ID),
                                 timeOn(operatorClock_), operators_->used(), operators_->share()});
    }

private:
    static Nanos timeOn(clockid_t clock)
    {
        timespec used{};
        if (::clock_gettime(clock, &used) != 0) return Nanos{0};
        return std::chrono::seconds{used.tv_sec} + Nanos{used.tv_nsec};
    }

    const QuotaStrand* operators_ = nullptr;
    clockid_t operatorClock_{};
    WorkerLoad load_;
};

}  // namespace foreshard
