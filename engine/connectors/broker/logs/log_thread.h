#pragma once
// The thread of a real BrokerLog, started by its first task.
#include "engine/common/env/broker_log.h"
#include "engine/common/env/real/strand_thread.h"

#include <optional>

namespace foreshard {

// Must be the last member of its log, so that running work ends before the others are destroyed.
class LogThread {
public:
    ~LogThread() { closing_ = true; }

    void run(BrokerLog& log, std::function<Disk::Then(BrokerLog&)> work, Strand& strand)
    {
        if (!thread_) thread_.emplace("fs-broker-log");
        thread_->post([this, &log, work = std::move(work), &strand] {
            if (closing_) return;
            if (Disk::Then then = work(log); then && !closing_) strand.post(std::move(then));
        });
    }

private:
    std::atomic<bool> closing_{false};
    std::optional<StrandThread> thread_;
};

}  // namespace foreshard
